# SPDX-License-Identifier: GPL-2.0
"""The results as Markdown tables.  A figure that was not measured leaves its cell empty."""

from collections.abc import Callable, Container, Iterable

from goals import NATS_WINDOWS, QUICK, ROWS, SCENARIOS, STREAM_INPUTS, View, megabytes_per_s
from results import NotMeasured, Results, Series, number

DEPTHS = (1, 4, 16, 64, 256)
SIZES = (64, 1024, 4096, 32768)
SYSTEMS = {"paxos": "paxos.ko", "etcd": "etcd", "raft": "canonical/raft", "nats": "NATS"}


def table(header: list[str], rows: Iterable[list[str]]) -> str:
    lines = [f"| {' | '.join(row)} |" for row in (header, *rows)]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])


def cell(figure: Callable[..., Series | float], /, *arguments: object, **keywords: object) -> str:
    try:
        value = figure(*arguments, **keywords)
    except NotMeasured:
        return ""
    return str(value) if isinstance(value, Series) else number(value)


def figures(results: Results) -> str:
    rows = [[f"`{row.scenario}`", row.what, str(ours), str(row.value(results, "etcd") or "")]
            for row in ROWS if (ours := row.value(results, "paxos"))]
    return table(["Scenario", "Figure", "paxos.ko", "etcd"], rows)


def goals(results: Results, scenarios: Container[str]) -> str:
    """The figures beside their goals, as a run prints them."""
    rows = []
    for row in ROWS:
        ours, etcd = row.value(results, "paxos"), row.value(results, "etcd")
        if row.scenario in scenarios and (ours or etcd):
            rows.append([f"`{row.scenario}`", row.what, str(ours or ""), row.goal(),
                         row.verdict(ours.median) if ours else "", str(etcd or "")])
    return table(["Scenario", "Figure", "paxos.ko", "Goal", "", "etcd"], rows) if rows else ""


def loads(results: Results, scenarios: Container[str]) -> str:
    """The absolute figures behind the ratios, as a run prints them."""
    rows = []
    for scenario in filter(scenarios.__contains__, SCENARIOS):
        for system in SCENARIOS[scenario]:
            view = View(results, scenario, system)
            rows += [[f"`{scenario}`", case, SYSTEMS[system],
                      f"{sum(sample['count'] for sample in samples):,}",
                      *(str(view(case, figure)) for figure in ("per_s", "p50_ms", "p99_ms"))]
                     for case, samples in results.cases(scenario, system).items()
                     if "p99_ms" in samples[0] and case != "pause"]
    header = ["Scenario", "Case", "System", "Requests", "Per second", "p50, ms", "p99, ms"]
    return table(header, rows) if rows else ""


def cost(results: Results) -> str:
    ours, plain = View(results, "cost"), View(results, "raft")
    etcd, raft = View(results, "cost", "etcd"), View(results, "raft", "raft")
    lines: list[tuple[str, str, Callable[[int], Series]]] = [
        ("paxos.ko, kernel API", "yes", lambda d: ours.load("thread" if d == 1 else "api", d)),
        ("paxos.ko, `paxosctl bench`", "yes", lambda d: ours.load("netlink", d)),
        ("paxos.ko, `paxosctl bench` on a follower", "yes",
         lambda d: ours.load("netlink", d, by="follower")),
        ("paxos.ko, `loadgen`", "yes", lambda d: ours(f"loadgen, depth {d}", "each_us")),
        ("etcd, `loadgen`", "yes", lambda d: etcd(f"loadgen, depth {d}", "each_us")),
        ("paxos.ko, `paxosctl bench`", "no", lambda d: plain.load("netlink", d, setting="plain")),
        ("canonical/raft, one batch per call", "no", lambda d: raft(f"depth {d}", "each_us"))]
    return table(["Thousand instructions per commit", "Encrypted", "Depth 1", "Depth 64"],
                 ([name, key, cell(figure, 1), cell(figure, 64)] for name, key, figure in lines))


def bounds(results: Results) -> str:
    rows = []
    for name, scenario, nodes, setting in (("Three nodes", "cost", 3, "fast"),
                                           ("Five nodes", "depths", 5, "fast"),
                                           ("50 us links, 100 us disks (elapsed us)", "depths", 3, "slow")):
        view = View(results, scenario)
        rows.append([name, *(cell(view.part, part, nodes, setting)
                             for part in ("round", "quorum round", "write", "wake")),
                     cell(view.reference, nodes, setting), cell(view.lower_bound, nodes, setting),
                     cell(view.load, "netlink", 1, nodes=nodes, setting=setting)])
    return table(["Thousand instructions", "Round to all", "Round to a majority", "Write", "Wake-up",
                  "Reference cost", "Lower bound", "Netlink commit"], rows)


def depths(results: Results) -> str:
    view = View(results, "depths")
    return table(["Thousand instructions per commit, by depth", *map(str, DEPTHS)],
                 ([name, *(cell(view.load, "netlink", depth, nodes=nodes, setting=setting)
                           for depth in DEPTHS)]
                  for name, nodes, setting in (("Three nodes", 3, "fast"), ("Five nodes", 5, "fast"),
                                               ("50 us links, 100 us disks (elapsed us)", 3, "slow"))))


def sizes(results: Results) -> str:
    view = View(results, "sizes")
    return table(["Depth 16, by bytes per value", *map(str, SIZES)], [
        ["MB/s", *(cell(megabytes_per_s, view, size) for size in SIZES)],
        ["MB/s, unencrypted", *(cell(megabytes_per_s, view, size, "plain") for size in SIZES)],
        ["Datagrams per commit",
         *(cell(view.load, "netlink", 16, size, figure="datagrams") for size in SIZES)]])


def memory(results: Results) -> str:
    view = View(results, "memory")
    return table(["Journal, MiB", "Total, KiB", "Of that vmalloc", "Of that slab"],
                 [[cell(view, "idle", figure)
                   for figure in ("journal_mib", "kib", "vmalloc_kib", "slab_kib")]])


PRODUCERS = {"unordered": "Unordered `--lines` of 0.5.0", "ordered": "`--lines`",
             "client": "`--lines --client ID`"}


def stream_rates(results: Results) -> str:
    view = View(results, "stream")
    return table(["Lines per second", "Leader", "Leader, 2% loss", "Follower", "Follower, 2% loss"],
                 ([name, *(cell(view, f"{producer}, {node}, {loss}", "per_s")
                           for node in ("leader", "follower") for loss in ("0%", "2%"))]
                  for producer, name in PRODUCERS.items()))


def stream_memory(results: Results) -> str:
    view = View(results, "stream-memory")
    columns = [(owner, lines) for owner in ("producer", "module") for lines in STREAM_INPUTS]
    return table(["Peak memory, KiB", *(f"{owner.title()}, {lines:,} lines" for owner, lines in columns)],
                 ([PRODUCERS[producer], *(cell(view, f"{producer}, {lines} lines", f"{owner}_kib")
                                          for owner, lines in columns)]
                  for producer in ("ordered", "client")))


def stream_cost(results: Results) -> str:
    lines = [*((f"paxos.ko, {PRODUCERS[producer]}", "paxos", producer) for producer in ("ordered", "client")),
             *((f"NATS, {window:,} lines in flight", "nats", f"window {window}")
               for window in NATS_WINDOWS),
             *((f"NATS's client alone, {window:,} lines in flight", "nats",
                f"window {window}, client") for window in NATS_WINDOWS)]
    return table(["Thousand instructions per line", "Encrypted", "Unencrypted"],
                 ([name, *(cell(View(results, "stream-cost", system), f"{setting}, {case}", "each_us")
                           for setting in ("encrypted", "plain"))]
                  for name, system, case in lines))


def stream_far(results: Results) -> str:
    lines = (("paxos.ko, 80 ms", "paxos", "80 ms"), ("NATS, 80 ms", "nats", "80 ms"),
             ("paxos.ko, three zones", "paxos", "zones"))
    return table(["Lines per second", "Leader", "Follower"],
                 ([name, *(cell(View(results, "stream-far", system), f"{path}, {node}", "per_s")
                           for node in ("leader", "follower"))]
                  for name, system, path in lines))


def runs(results: Results) -> str:
    """Where the figures come from: one row for each version of a system."""
    rows: dict[tuple[str, str], list[str]] = {}
    for system, name in SYSTEMS.items():
        for scenario in SCENARIOS | QUICK:
            if run := results.runs.get(f"{scenario}/{system}"):
                rows.setdefault((name, run["version"]), []).append(
                    f"`{scenario}` ({run['repetitions']})")
    return table(["System", "Version", "Scenarios (repetitions)"],
                 ([*key, ", ".join(scenarios)] for key, scenarios in rows.items()))


TABLES: dict[str, Callable[[Results], str]] = {
    function.__name__: function
    for function in (figures, cost, bounds, depths, sizes, memory, stream_rates, stream_memory,
                     stream_cost, stream_far, runs)}
