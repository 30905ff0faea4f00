# SPDX-License-Identifier: GPL-2.0
"""The scenarios, the figures that are derived from their samples, and the goal for each figure."""

from collections.abc import Callable
from typing import NamedTuple

from results import NotMeasured, Results, Series

WORSE = 1.05                    # a cost above this multiple of the baseline fails

# As the scripts in guest/ configure them.
RTT_MS = 1
ELECTION_MS = 1000
LEASE_MS = 5000
THIN_BYTES_PER_S = 10e6 / 8
FAR_RTT_S = 0.64
FAR_ELECTION_MS = 8000
FOLLOWER_RTT_MS = 20
THINNEST_BYTES_PER_S = 2e6 / 8
SMALL_VALUE_BYTES = 200
LARGE_VALUE_BYTES = 32768
LIBRARY_VALUE_BYTES = 1024
REDIS_VALUE_BYTES = 5000
FULL_WINDOW_VALUES = 256
STREAM_INPUTS = (5500, 55000)
NATS_WINDOWS = (256, 1024)

# Measured on commit 69345b33, which had fixed windows and batches of 256 KiB.
OLD_DISK_MB_PER_S = 11.3
OLD_CRASH_THIN = 1.29

NARROW_ZONES_PER_S = 7298       # of release 0.7.0
NETLINK_PER_S = 11700           # at an RTT of 20 ms, with one value in each slot

# The default repetitions for each system.  The order is that of a complete run: etcd's cluster is
# new for "memory", has seen no loss before "loss", and moves to ext4 for "slow-disk".  From
# "far" on, each scenario starts its own cluster.
SCENARIOS = {
    "memory": {"paxos": 3, "etcd": 1},
    "cost": {"paxos": 7, "etcd": 3},
    "raft": {"paxos": 3, "raft": 3},
    "batches": {"paxos": 3, "raft": 3},
    "library": {"paxos": 3},
    "machine": {"paxos": 3},
    "barriers": {"paxos": 3, "etcd": 3},
    "hogs": {"paxos": 3, "etcd": 2},
    "transfer": {"paxos": 7, "etcd": 5},
    "stop": {"paxos": 5, "etcd": 9},
    "crash": {"paxos": 15, "etcd": 7},
    "locks": {"paxos": 9, "etcd": 9},
    "slow-link": {"paxos": 3, "etcd": 3},
    "slow-sender": {"paxos": 3, "etcd": 3},
    "thin": {"paxos": 3, "etcd": 2},
    "thin-sender": {"paxos": 3, "etcd": 2},
    "thin-small": {"paxos": 3, "etcd": 2},
    "tcp": {"paxos": 3, "etcd": 2},
    "loss": {"paxos": 3, "etcd": 2},
    "tail": {"paxos": 3, "etcd": 2},
    "lan-loss": {"paxos": 3, "etcd": 2},
    "slow-disk": {"paxos": 7, "etcd": 3},
    "slow-leader": {"paxos": 3, "etcd": 2},
    "bad-link": {"paxos": 1, "etcd": 1},
    "far": {"paxos": 2, "etcd": 2},
    "far-tuned": {"etcd": 2},
    "far-library": {"paxos": 1},
    "far-redis": {"paxos": 1},
    "far-loss": {"paxos": 3, "etcd": 3},
    "route": {"paxos": 1, "etcd": 1},
    "crash-far": {"paxos": 3, "etcd": 2},
    "crash-thin": {"paxos": 3, "etcd": 2},
    "follower": {"paxos": 3, "etcd": 3},
    "paced": {"paxos": 3, "etcd": 3},
    "idle": {"paxos": 3, "etcd": 2},
    "start": {"paxos": 5, "etcd": 5},
    "files": {"paxos": 3, "etcd": 3},
    "files-cache": {"paxos": 3, "etcd": 3},
    "files-flush": {"paxos": 3, "etcd": 3},
    "files-dirty": {"paxos": 3, "etcd": 3},
    "files-read": {"paxos": 3},
    "disk-writes": {"paxos": 2, "etcd": 2},
    "disk-reads": {"paxos": 2},
    "read-beside": {"paxos": 2},
    "stream": {"paxos": 3},
    "stream-memory": {"paxos": 1},
    "stream-cost": {"paxos": 3, "nats": 3},
    "stream-far": {"paxos": 3, "nats": 3},
    "stream-disk": {"paxos": 3, "nats": 3},
    "stream-clients": {"paxos": 3},
    "print": {"paxos": 3},
    "busy": {"paxos": 3},
    "busy-large": {"paxos": 2},
    "busy-kinds": {"paxos": 1},
    "busy-basic": {"paxos": 2},
    "busy-members": {"paxos": 1},
    "trim": {"paxos": 1},
    "snapshot": {"paxos": 1, "etcd": 1},
    "restart": {"paxos": 1},
    "learners": {"paxos": 3},
    "readers": {"paxos": 3},
    "all-lossy": {"paxos": 1},
    "catch-up": {"paxos": 7},
    "sweep": {"paxos": 2},
    "depths": {"paxos": 1},
    "sizes": {"paxos": 5},
    "two": {"paxos": 3},
}
QUICK = {"quick": {"paxos": 1}}


class View(NamedTuple):
    """The samples of one scenario on one system."""

    results: Results
    scenario: str
    system: str = "paxos"

    def __call__(self, case: str, figure: str) -> Series:
        return self.results.series(self.scenario, case, figure, self.system)

    def ratio(self, case: str, reference: str, figure: str = "per_s") -> Series:
        return self(case, figure) / self(reference, figure)

    def pooled_rate(self, case: str) -> float:
        """Unlike the median of short windows, this includes rare, long stalls."""
        return sum(self(case, "count").values) / sum(self(case, "seconds").values)

    def load(self, way: str, depth: int, size: int = 64, *, by: str = "leader", nodes: int = 3,
             setting: str = "fast", figure: str = "each_us") -> Series:
        return self(f"{way}, {by}, depth {depth}, {size} B, {nodes} nodes, {setting}", figure)

    def part(self, name: str, nodes: int = 3, setting: str = "fast") -> float:
        """The microseconds of one basic operation."""
        return self(f"{name}, {nodes} nodes, {setting}", "p50_us").median

    def _sum(self, kind: str, writes: int, nodes: int, setting: str) -> float:
        # The one CPU does the writes in turn, but waits for slow disks simultaneously.
        return (self.part(kind, nodes, setting) + self.part("wake", nodes, setting) +
                self.part("write", nodes, setting) * (1 if setting == "slow" else writes))

    def reference(self, nodes: int = 3, setting: str = "fast") -> float:
        """A round to all followers, a write on every node, and waking the caller."""
        return self._sum("round", nodes, nodes, setting)

    def lower_bound(self, nodes: int = 3, setting: str = "fast") -> float:
        """The same for a bare majority."""
        return self._sum("quorum round", nodes // 2 + 1, nodes, setting)


class Row(NamedTuple):
    scenario: str
    what: str
    figure: Callable[[View], Series]
    at_most: float | None = None
    at_least: float | None = None

    def value(self, results: Results, system: str) -> Series | None:
        try:
            return self.figure(View(results, self.scenario, system))
        except NotMeasured:
            return None

    def goal(self) -> str:
        if self.at_most is not None:
            return f"<= {self.at_most:g}"
        return "" if self.at_least is None else f">= {self.at_least:g}"

    def verdict(self, value: float) -> str:
        if self.at_most is not None:
            return "met" if value <= self.at_most else "missed"
        if self.at_least is not None:
            return "met" if value >= self.at_least else "missed"
        return ""


def slow_follower(scenario: str, what: str) -> list[Row]:
    return [Row(scenario, f"{what}: throughput / healthy",
                lambda v: v.ratio("slow", "healthy"), at_least=0.9),
            Row(scenario, f"{what}: p99 / healthy",
                lambda v: v.ratio("slow", "healthy", "p99_ms"), at_most=3)]


def thin_link(scenario: str, case: str, what: str) -> list[Row]:
    return [Row(scenario, f"{what}: goodput / link",
                lambda v: v(case, "per_s") / (THIN_BYTES_PER_S / LARGE_VALUE_BYTES), at_least=0.85),
            Row(scenario, f"{what}: packets dropped, %",
                lambda v: v(f"{case} packets", "dropped_percent"), at_most=5)]


def loss(percent: str, added_rtts: float) -> list[Row]:
    """The goal is in RTTs, so that it does not depend on the lossless latency."""
    def added(view: View) -> Series:
        lossless_us = view("0%", "each_us").median
        return view(percent, "each_us").map(lambda us: us - lossless_us) / (1000 * RTT_MS)

    return [Row("loss", f"Follower, depth 1: throughput at {percent} loss / lossless",
                lambda v: v.ratio(percent, "0%")),
            Row("loss", f"Mean time that {percent} loss adds to a write / RTT", added,
                at_most=added_rtts)]


def tail(kind: str) -> Row:
    return Row("tail", f"Follower, {kind}: p99.9 at 1% loss / RTT",
               lambda v: v(f"{kind} 1%", "p999_ms") / RTT_MS, at_most=21)


def megabytes_per_trip(view: View, case: str = "leader", size: int = LARGE_VALUE_BYTES) -> Series:
    return view(case, "per_s").map(lambda rate: rate * size * FAR_RTT_S / 1e6)


def etcd_beside(view: View, scenario: str) -> View:
    """The reference of a figure that only paxos.ko has."""
    if view.system != "paxos":
        raise NotMeasured(scenario)
    return View(view.results, scenario, "etcd")


def over_etcd(view: View, case: str, figure: str) -> Series:
    return view(case, figure) / etcd_beside(view, view.scenario)(case, figure)


def tuned(view: View) -> View:
    """TCP's settings do not affect paxos.ko, so its figures are those of "far"."""
    return view._replace(scenario="far") if view.system == "paxos" else view


def far_client(scenario: str, name: str, size: int, node: str) -> list[Row]:
    return [Row(scenario, f"MB per round trip, {name} on {'the' if node == 'leader' else 'a'} {node}",
                lambda v: megabytes_per_trip(v, node, size)),
            Row(scenario, "The same / etcd on its leader, with default TCP buffers",
                lambda v: (megabytes_per_trip(v, node, size) /
                           megabytes_per_trip(etcd_beside(v, "far"))), at_least=1.5)]


def large_megabytes_per_s(view: View) -> Series:
    return view("leader", "per_s") / (1e6 / LARGE_VALUE_BYTES)


def trips_until(view: View, commits: float) -> Series:
    """The round trip from which each had so many commits; 41 if the 40th had fewer."""
    firsts: list[float] = []
    for trip, count in zip(view("trips", "trip").values, view("trips", "commits").values):
        if trip == 1:
            firsts.append(1)
        if count < commits:
            firsts[-1] = trip + 1
    return Series(firsts)


def trips_until_half(view: View) -> Series:
    steady = view._replace(scenario="far")("leader", "per_s").median * FAR_RTT_S
    return trips_until(view, steady / 2)


def trips_until_half_window(view: View) -> Series:
    if view.system != "paxos":
        raise NotMeasured("etcd's window is smaller")
    return trips_until(view, FULL_WINDOW_VALUES / 2)


def slowest_restart(view: View, case: str, figure: str = "ms") -> Series:
    """The samples are the phases of a save cycle, and not repetitions."""
    return Series([max(zip(view(case, "ms").values, view(case, figure).values))[1]])


def idle_megabytes_per_s(view: View) -> Series:
    return Series([sum(view("idle", "bytes").values) / sum(view("idle", "us").values)])


def over_raft(view: View, depth: int) -> Series:
    theirs = View(view.results, "raft", "raft")(f"depth {depth}", "each_us")
    return theirs / view.load("netlink", depth, setting="plain")


def raft_batch(view: View) -> Series:
    if view.system != "paxos":
        raise NotMeasured("canonical/raft is compared only with paxos.ko")
    return view._replace(system="raft")("depth 256", "each_us")


def in_a_file(case: str, name: str) -> list[Row]:
    return [Row("files", f"Median commit on 2 ms disks, file on {name}, ms", lambda v: v(case, "p50_ms")),
            Row("files", "The same / on a device",
                lambda v: v.ratio(case, "device", "p50_ms"), at_most=1.15),
            Row("files", f"The same / etcd on {name}",
                lambda v: over_etcd(v, case, "p50_ms"), at_most=0.9),
            Row("files", f"The leader's disk writes per commit on {name}",
                lambda v: v(f"{case}, disk", "writes") / v(f"{case}, disk", "count"), at_most=1.1)]


def slow_flushes(scenario: str, what: str, over_device: float | None = None,
                 over_peer: float | None = None) -> list[Row]:
    rows = [Row(scenario, f"Median commit {what}, device, ms", lambda v: v("device", "p50_ms"))]
    for case, name in (("ext4", "ext4"), ("xfs", "XFS")):
        rows += [Row(scenario, f"The same, file on {name}, ms", lambda v, c=case: v(c, "p50_ms")),
                 Row(scenario, f"File on {name} / device",
                     lambda v, c=case: v.ratio(c, "device", "p50_ms"), at_most=over_device),
                 Row(scenario, f"File on {name} / etcd",
                     lambda v, c=case: over_etcd(v, c, "p50_ms"), at_most=over_peer)]
    return rows


def file_instructions(case: str, name: str) -> list[Row]:
    return [*instructions(case, f"file on {name}"),
            *(Row("paced", f"File on {name} / device, {what}",
                  lambda v, load=load: v.ratio(f"{case}, {load}", f"device, {load}", "each_us"),
                  at_most=goal)
              for load, what, goal in (("paced", "at 200 values a second", 1.35),
                                       ("depth 1", "without pauses", 1.5)))]


def instructions(case: str, name: str) -> list[Row]:
    return [Row("paced", f"Thousand instructions per commit at 200 values a second, {name}",
                lambda v: v(f"{case}, paced", "each_us")),
            Row("paced", f"The same without pauses, {name}", lambda v: v(f"{case}, depth 1", "each_us")),
            Row("paced", f"The same at depth 64, {name}", lambda v: v(f"{case}, depth 64", "each_us"))]


def stream_rates(producer: str, name: str) -> list[Row]:
    return [Row("stream", f"{name} on {'the' if node == 'leader' else 'a'} {node}{what}",
                lambda v, case=f"{producer}, {node}, {loss}",
                reference=f"unordered, {node}, {unordered_loss}": v.ratio(case, reference), at_least=goal)
            for node in ("leader", "follower")
            for what, loss, unordered_loss, goal in (
                (": rate / unordered", "0%", "0%", 0.95),
                (", 2% loss: rate / unordered with that loss", "2%", "2%", 0.85),
                (", 2% loss: rate / unordered without loss", "2%", "0%", 0.85))]


def stream_memory(producer: str, name: str) -> list[Row]:
    short, long = (f"{producer}, {lines} lines" for lines in STREAM_INPUTS)
    return [Row("stream-memory", f"{name}: peak memory of the {owner}, ten times the input / once",
                lambda v, owner=owner: v.ratio(long, short, f"{owner}_kib"), at_most=WORSE)
            for owner in ("producer", "module")]


def over_nats(view: View, case: str, setting: str) -> Series:
    """NATS is compared at the window that costs it less."""
    theirs = min(view._replace(system="nats")(f"{setting}, window {window}", "each_us").median
                 for window in NATS_WINDOWS)
    return view(case, "each_us") / theirs


def over_nats_rate(view: View, case: str) -> Series:
    return view(case, "per_s") / view._replace(system="nats")(case, "per_s")


def longest(view: View, *cases: str) -> Series:
    """The samples are different callers and hosts, and not only repetitions."""
    return Series([max(ms for case in cases for ms in view(case, "ms").values) / 1000])


def shares(view: View, case: str) -> Series:
    """A stream without any line counts as having one."""
    return Series([most / max(least, 1) for most, least in
                   zip(view(case, "most").values, view(case, "least").values)])


def busy(scenario: str, case: str, what: str) -> list[Row]:
    return [Row(scenario, f"{what}: lines per second", lambda v: v(case, "per_s")),
            Row(scenario, "Their best / worst stream", lambda v: shares(v, case)),
            Row(scenario, "Longest wait of a single value beside them, s",
                lambda v: longest(v, f"{case}, value"))]


def over_etcdctl(view: View, case: str) -> Series:
    return etcd_beside(view, "locks")(case, "ms") / view(case, "ms")


def library_cost(view: View, form: str) -> Series:
    return view.ratio(f"{form}, depth 1", "netlink, depth 1", "each_us")


def update_cost(view: View, case: str, reference: str) -> Series:
    return view.ratio(f"updates, {case}", f"proposals, {reference}", "each_us")


def megabytes_per_s(view: View, size: int, setting: str = "fast") -> Series:
    return view.load("netlink", 16, size, setting=setting).map(lambda us: size / us)


ROWS = [
    Row("files", "Median commit on 2 ms disks, device, ms", lambda v: v("device", "p50_ms")),
    *in_a_file("ext4", "ext4"),
    *in_a_file("xfs", "XFS"),
    *slow_flushes("files-cache", "with FUA and slow flushes", over_device=1.1),
    *slow_flushes("files-flush", "with slow flushes and no FUA", over_peer=0.9),
    *slow_flushes("files-dirty", "if only a dirty cache flushes slowly"),
    *(Row("files-read", what, lambda v, case=case: v(case, "ms"))
      for case, what in (("first read", "First read of 4,000 old slots from a file, ms"),
                         ("second read", "Second read, ms"),
                         ("restart", "Restart of a follower with 15,000 slots, ms"))),
    *instructions("device", "device (etcd: tmpfs)"),
    *file_instructions("ext4", "ext4"),
    *file_instructions("xfs", "XFS"),
    Row("paced", "Packets per commit at 200 values a second", lambda v: v("device, paced", "packets")),
    Row("idle", "Wake-ups of an idle node per second", lambda v: v("idle", "wakes"), at_most=70),
    Row("idle", "Its thousand instructions per second", lambda v: v("idle", "each_us"), at_most=1700),
    Row("idle", "Its packets per second", lambda v: v("idle", "packets")),
    Row("start", "First commit after all voters start / election timeout",
        lambda v: v("first commit", "ms") / ELECTION_MS, at_most=0.3),
    Row("stop", "Worst host's pause at a planned stop of the leader / RTT",
        lambda v: v("pause", "pause_ms") / RTT_MS, at_most=10),
    Row("transfer", "Worst host's pause at a leader transfer / RTT",
        lambda v: v("pause", "pause_ms") / RTT_MS, at_most=10),
    Row("crash", "Pause after a crash / election timeout",
        lambda v: v("pause", "pause_ms") / ELECTION_MS, at_most=1.15),
    Row("locks", "Hand-over after an exit, ms", lambda v: v("exit", "ms")),
    Row("locks", "The same without network delay, ms", lambda v: v("exit, no delay", "ms")),
    Row("locks", "Hand-over after `kill -9` of holder and wrapper, ms", lambda v: v("kill -9", "ms")),
    Row("locks", "Hand-over after a partition / lease",
        lambda v: v("partition", "ms") / LEASE_MS, at_most=2),
    Row("locks", "Commands that run after that hand-over",
        lambda v: v("partition", "both").map(lambda both: 1 + both), at_most=1),
    Row("locks", "Hand-over time of `etcdctl lock` / ours, exit",
        lambda v: over_etcdctl(v, "exit"), at_least=2),
    Row("locks", "The same without network delay", lambda v: over_etcdctl(v, "exit, no delay"), at_least=2),
    Row("locks", "The same, `kill -9`", lambda v: over_etcdctl(v, "kill -9"), at_least=100),
    *loss("1%", 0.236),
    *loss("5%", 1.42),
    tail("writes"),
    tail("reads"),
    Row("lan-loss", "Follower, RTT 0.1 ms and 1% loss: p99 / median",
        lambda v: v("1%", "p99_ms") / v("1%", "p50_ms"), at_most=4),
    Row("lan-loss", "That p99, ms", lambda v: v("1%", "p99_ms")),
    Row("follower", "Write on a follower / RTT",
        lambda v: v("writes", "p50_ms") / FOLLOWER_RTT_MS, at_most=1.1),
    Row("follower", "Linearizable read on a follower / RTT",
        lambda v: v("reads", "p50_ms") / FOLLOWER_RTT_MS, at_most=1.1),
    Row("far", "MB per round trip, netlink on the leader", megabytes_per_trip),
    Row("far", "The same / etcd with default TCP buffers",
        lambda v: megabytes_per_trip(v) / megabytes_per_trip(etcd_beside(v, "far")), at_least=2),
    Row("far", "CPU busy meanwhile, %", lambda v: v("leader", "busy_percent")),
    Row("far-tuned", "MB per round trip with TCP buffers of 32 MiB",
        lambda v: megabytes_per_trip(tuned(v))),
    Row("far-tuned", "The same / etcd",
        lambda v: megabytes_per_trip(tuned(v)) / megabytes_per_trip(etcd_beside(v, "far-tuned"))),
    Row("far-tuned", "CPU busy meanwhile, %", lambda v: tuned(v)("leader", "busy_percent")),
    *far_client("far-library", "libpaxos", LIBRARY_VALUE_BYTES, "leader"),
    *far_client("far-library", "libpaxos", LIBRARY_VALUE_BYTES, "follower"),
    *far_client("far-redis", "Redis", REDIS_VALUE_BYTES, "leader"),
    *far_client("far-redis", "Redis", REDIS_VALUE_BYTES, "follower"),
    Row("far-loss", "MB/s at an RTT of 80 ms and 0.1% loss", large_megabytes_per_s),
    Row("far-loss", "The same / etcd, all repetitions pooled",
        lambda v: Series([v.pooled_rate("leader") /
                          etcd_beside(v, "far-loss").pooled_rate("leader")]), at_least=1),
    Row("route", "Round trips until half of the rate of `far`, after the RTT rises tenfold",
        trips_until_half, at_most=20),
    Row("route", "The same until 4 MiB per round trip", trips_until_half_window),
    Row("crash-far", "Pause after a crash with a full window, long link / election timeout",
        lambda v: v("pause", "pause_ms") / FAR_ELECTION_MS),
    Row("crash-far", "The same / etcd", lambda v: over_etcd(v, "pause", "pause_ms"), at_most=1),
    Row("crash-thin", "Pause after such a crash at 10 Mbit/s / election timeout",
        lambda v: v("pause", "pause_ms") / ELECTION_MS, at_most=round(WORSE * OLD_CRASH_THIN, 2)),
    Row("disk-writes", "MB/s on disks that take 20 ms; paxos.ko has no key", large_megabytes_per_s,
        at_least=round(3.5 * OLD_DISK_MB_PER_S, 2)),
    *(Row("read-beside", f"Median read beside a follower's writes / alone: {name}, {node}",
          lambda v, case=f"{client}, {node}": v.ratio(case, f"{case}, alone", "p50_ms"), at_most=1.5)
      for client, name in (("paxos", "netlink"), ("kernel", "kernel API"), ("library", "libpaxos"),
                           ("redis", "Redis"))
      for node in ("leader", "follower")),
    Row("disk-reads", "Old slots per second, one reader", lambda v: v("one reader", "per_s")),
    Row("disk-reads", "Total rate of eight readers / one reader",
        lambda v: v.ratio("eight readers", "one reader"), at_least=0.9),
    Row("disk-reads", "Bytes that eight readers read from the disk per 1 KiB value",
        lambda v: v("eight readers", "bytes_per_slot")),
    *stream_rates("ordered", "Ordered stream"),
    *stream_rates("client", "Stream with `--client`"),
    *stream_memory("ordered", "Ordered stream"),
    *stream_memory("client", "Stream with `--client`"),
    Row("stream-cost", "Instructions per line of an ordered stream with a key / NATS with TLS",
        lambda v: over_nats(v, "encrypted, ordered", "encrypted"), at_most=0.333),
    Row("stream-cost", "The same / NATS without TLS",
        lambda v: over_nats(v, "encrypted, ordered", "plain"), at_most=0.333),
    Row("stream-cost", "The same without a key / NATS without TLS",
        lambda v: over_nats(v, "plain, ordered", "plain"), at_most=0.333),
    *(Row("stream-far", f"Lines per second at an RTT of 80 ms, {node} / NATS",
          lambda v, case=f"80 ms, {node}": over_nats_rate(v, case), at_least=2)
      for node in ("leader", "follower")),
    Row("stream-far", "Lines per second across three zones, leader / with a window of 256",
        lambda v: v("zones, leader", "per_s") / NARROW_ZONES_PER_S, at_least=4),
    Row("stream-disk", "Lines per second with writes of 8 ms at an RTT of 0.8 ms / NATS",
        lambda v: over_nats_rate(v, "disk 8 ms, RTT 0.8 ms"), at_least=2.5),
    Row("stream-disk", "Lines per second with writes of 16 ms, at an RTT of 1.6 ms / of 16 ms",
        lambda v: v.ratio("disk 16 ms, RTT 1.6 ms", "disk 16 ms, RTT 16 ms"), at_least=0.95),
    Row("stream-clients", "Instructions per line with `--client`, after 500 other ids / without it",
        lambda v: v.ratio("client", "ordered", "each_us"), at_most=1.05),
    Row("print", "Thousand instructions for `learn --raw` of a value of 200 bytes",
        lambda v: v("raw", "each_us")),
    Row("print", "Cost of `learn` as text / that", lambda v: v.ratio("text", "raw", "each_us"), at_most=2.7),
    Row("print", "Cost of `learn --json` / that", lambda v: v.ratio("json", "raw", "each_us"), at_most=3.5),
    Row("busy", "Longest wait of any member's value beside 12 streams, also after a transfer, s",
        lambda v: longest(v, "12 streams, value", "transferred, value"), at_most=0.5),
    Row("busy", "Lines per second of those streams", lambda v: v("12 streams", "per_s")),
    Row("busy", "The same / six streams", lambda v: v.ratio("12 streams", "6 streams"), at_least=0.9),
    Row("busy", "Their slots without a line, %", lambda v: v("12 streams", "wasted_percent"), at_most=0.99),
    Row("busy", "Their best / worst stream", lambda v: shares(v, "12 streams"), at_most=1.5),
    Row("busy-large", "Longest wait of a kernel caller or a single value beside 32 KiB streams on its host, s",
        lambda v: longest(v, "kernel_value", "single_value", "quiet_stream"), at_most=1),
    Row("busy-large", "The same for a change of the members, s",
        lambda v: longest(v, "member_change"), at_most=2),
    Row("busy-large", "Best / worst of three such streams, one on each host", lambda v: shares(v, "each host")),
    *busy("busy-kinds", "leader", "Three streams on each of five voters"),
    Row("busy-kinds", "The leader's share of those lines", lambda v: v("leader", "first_host")),
    *busy("busy-kinds", "learners", "Three streams on each of two followers and two learners"),
    *busy("busy-kinds", "key", "The 12 streams of `busy` with a key"),
    Row("busy-kinds", "Median commit of libpaxos beside 12 streams, busy follower, ms",
        lambda v: v("libpaxos", "p50_ms")),
    Row("busy-kinds", "Taking and releasing a lock beside 32 KiB streams, s", lambda v: longest(v, "lock")),
    *busy("busy-basic", "basic", "Mode basic, a stream on each of four voters"),
    Row("busy-members", "31 members, one stream on a learner: lines per second",
        lambda v: v("one", "per_s")),
    *busy("busy-members", "all", "A stream on each of the 31 members"),
    Row("trim", "Longest commit across an automatic trim, journal of 64 MiB, ms",
        lambda v: v("64 MiB", "max_ms"), at_most=50),
    Row("trim", "The same without a key", lambda v: v("64 MiB, no key", "max_ms"), at_most=50),
    Row("trim", "The same without a key, journal of 640 MiB",
        lambda v: v("640 MiB, no key", "max_ms"), at_most=50),
    Row("snapshot", "p99.9 across snapshots and trims (etcd: a compaction), ms",
        lambda v: v("leader", "p999_ms")),
    Row("snapshot", "The same / etcd", lambda v: over_etcd(v, "leader", "p999_ms"), at_most=0.5),
    Row("snapshot", "Longest commit of that load, ms", lambda v: v("leader", "max_ms")),
    Row("snapshot", "CPU busy meanwhile, %", lambda v: v("leader", "busy_percent")),
    Row("restart", "Slowest restart of a lone node and its program after 800 MB of values, s",
        lambda v: slowest_restart(v, "800 MB") / 1000, at_most=3),
    Row("restart", "The same / after 80 MB",
        lambda v: slowest_restart(v, "800 MB") / slowest_restart(v, "80 MB"), at_most=1.5),
    Row("restart", "Log that the node reads in that restart, MiB",
        lambda v: slowest_restart(v, "800 MB", "log_kib") / 1024),
    Row("restart", "Log that the program applies in that restart, MiB",
        lambda v: slowest_restart(v, "800 MB", "unsaved_kib") / 1024),
    Row("learners", "Median commit with 24 learners / without, leader at 50 Mbit/s",
        lambda v: v.ratio("24 learners", "alone", "p50_ms"), at_most=2),
    Row("learners", "Idle traffic of the 27 nodes, MB/s", idle_megabytes_per_s, at_most=0.4),
    Row("readers", "Median commit beside 63 idle groups with 1,000 waiting readers / alone",
        lambda v: v.ratio("1,000 readers", "alone", "p50_ms"), at_most=1.2),
    Row("readers", "The same on RAM disks",
        lambda v: v.ratio("1,000 readers, RAM", "alone, RAM", "p50_ms"), at_most=1.2),
    *slow_follower("slow-disk", "A follower with a slow disk"),
    *slow_follower("slow-link", "A follower on a slow link"),
    *slow_follower("slow-sender", "The same, queue on the sender"),
    Row("slow-leader", "Leader with a slow disk: throughput after 5 s / healthy",
        lambda v: v.ratio("slow", "healthy"), at_least=0.9),
    *(Row("bad-link", f"Leader with {fault}: throughput after 10 s / with that host off",
          lambda v, case=case: v.ratio(case, f"{case}, off"), at_least=0.9)
      for case, fault in (("loss", "30% loss"), ("delay", "300 ms of delay"), ("thin", "1 Mbit/s"),
                          ("size", "a size limit"))),
    Row("all-lossy", "Elections in 10 minutes with 5% loss on every link",
        lambda v: v("5%", "elections"), at_most=0),
    *thin_link("thin", "switch", "10 Mbit/s, short queue"),
    *thin_link("thin-sender", "sender", "The same, queue on the sender"),
    Row("thin-small", "2 Mbit/s, 200-byte values: goodput / link",
        lambda v: v("200 B", "per_s") / (THINNEST_BYTES_PER_S / SMALL_VALUE_BYTES), at_least=0.64),
    Row("tcp", "Share of the link left to a TCP flow",
        lambda v: v("TCP", "bytes_per_s") / THIN_BYTES_PER_S, at_least=0.35),
    Row("hogs", "Throughput beside 8 CPU hogs / alone",
        lambda v: v.ratio("8 hogs", "alone"), at_least=0.95),
    Row("catch-up", "Catch-up rate / highest commit rate, RTT 20 ms",
        lambda v: v.ratio("catch-up", "commits"), at_least=4),
    Row("barriers", "Barriers per second, follower / leader, no delay",
        lambda v: v.ratio("follower", "leader"), at_least=0.8),
    Row("memory", "Memory of an idle group on one node, MiB",
        lambda v: v("idle", "kib") / 1024),
    Row("cost", "Thousand instructions per commit, depth 1",
        lambda v: v.load("netlink", 1), at_most=100),
    Row("cost", "Thousand instructions per commit, depth 64",
        lambda v: v.load("netlink", 64), at_most=10.5),
    Row("cost", "The same with `loadgen` as the client, depth 1",
        lambda v: v("loadgen, depth 1", "each_us")),
    Row("cost", "The same with `loadgen` as the client, depth 64",
        lambda v: v("loadgen, depth 64", "each_us")),
    Row("raft", "Cost of canonical/raft / ours, unencrypted, depth 1",
        lambda v: over_raft(v, 1)),
    Row("raft", "Cost of batched canonical/raft / ours, unencrypted, depth 64",
        lambda v: over_raft(v, 64)),
    Row("batches", "Thousand instructions per 16-byte value at depth 256, unencrypted, netlink",
        lambda v: v("netlink", "each_us")),
    Row("batches", "Cost of batched canonical/raft / that",
        lambda v: raft_batch(v) / v("netlink", "each_us")),
    Row("batches", "Thousand instructions per such value with libpaxos on all hosts",
        lambda v: v("libpaxos", "each_us")),
    Row("batches", "Cost of batched canonical/raft / that",
        lambda v: raft_batch(v) / v("libpaxos", "each_us")),
    Row("library", "Cost of libpaxos / netlink, depth 1, blocking",
        lambda v: library_cost(v, "blocking"), at_most=1.1),
    Row("library", "The same in an event loop",
        lambda v: library_cost(v, "event loop"), at_most=1.1),
    Row("library", "The same, and both followers apply the values too",
        lambda v: library_cost(v, "event loop, three replicas")),
    Row("library", "Values per second with libpaxos, RTT 20 ms",
        lambda v: v("event loop, three replicas, RTT 20 ms", "per_s"), at_least=8 * NETLINK_PER_S),
    Row("library", "The same / netlink",
        lambda v: v.ratio("event loop, three replicas, RTT 20 ms", "netlink, RTT 20 ms")),
    Row("machine", "Cost of an update that a thread waits for / `paxos_propose()`, depth 1",
        lambda v: update_cost(v, "thread", "thread"), at_most=1.1),
    Row("machine", "The same, and both followers apply the updates too",
        lambda v: update_cost(v, "three machines", "thread")),
    Row("machine", "Cost of an update that a thread waits for / a proposal that a learner applies",
        lambda v: update_cost(v, "thread", "learner, thread"), at_most=1.1),
    Row("machine", "Cost of an update that `apply` submits / `paxos_propose()`",
        lambda v: update_cost(v, "callback", "thread"), at_most=1.1),
    Row("machine", "The same / a proposal that a learner submits",
        lambda v: update_cost(v, "callback", "learner, callback"), at_most=1.1),
    Row("machine", "The same / `paxos_propose_async()` from its own callback",
        lambda v: update_cost(v, "callback", "callback")),
    Row("machine", "Cost of an update and `paxos_machine_sync()` / `paxos_propose()`",
        lambda v: update_cost(v, "sync", "thread")),
    Row("machine", "Updates per second, RTT 20 ms",
        lambda v: v("updates, RTT 20 ms", "each_us").map(lambda us: 1e6 / us),
        at_least=10 * NETLINK_PER_S),
    Row("machine", "The same / kernel proposals",
        lambda v: update_cost(v, "RTT 20 ms", "RTT 20 ms").map(lambda cost: 1 / cost)),
    Row("depths", "Slow links and disks, depth 1: median / reference cost",
        lambda v: (v.load("thread", 1, setting="slow", figure="p50_us") /
                   v.reference(setting="slow")), at_most=1.15),
    Row("depths", "Cost with five nodes / three, depth 64",
        lambda v: v.load("netlink", 64, nodes=5) / v.load("netlink", 64), at_most=1.3),
    Row("depths", "Commits per journal write on the leader, depth 64",
        lambda v: v.load("netlink", 64, figure="leader_commits"), at_least=50),
    Row("depths", "Commits per journal write on a follower, depth 64",
        lambda v: v.load("netlink", 64, figure="follower_commits"), at_least=32),
    Row("sizes", "32 KiB values, depth 16, MB/s", lambda v: megabytes_per_s(v, 32768), at_least=23),
    Row("sizes", "The same, unencrypted",
        lambda v: megabytes_per_s(v, 32768, "plain"), at_least=100),
    Row("two", "Each of two groups on two CPUs / one group alone",
        lambda v: Series(v("first", "per_s").values + v("second", "per_s").values) /
        v("alone", "per_s"), at_least=0.95),
]

# Scenarios, and the loads in them that are compared with the baseline.
GUARDED = [
    (("quick", "cost"), [("thread", "leader", 1, 64, 3, "fast"),
                         ("netlink", "leader", 1, 64, 3, "fast"),
                         ("netlink", "follower", 1, 64, 3, "fast"),
                         ("api", "leader", 64, 64, 3, "fast"),
                         ("netlink", "leader", 64, 64, 3, "fast"),
                         ("netlink", "follower", 64, 64, 3, "fast")]),
    (("sizes",), [("netlink", "leader", 16, 1024, 3, "fast"),
                  ("netlink", "leader", 16, 32768, 3, "fast")]),
    (("depths",), [("netlink", "leader", 64, 64, 5, "fast"),
                   ("thread", "leader", 1, 64, 3, "slow")]),
]


def guarded_costs(results: Results, scenario: str) -> dict[str, Series]:
    """The costs that the baseline bounds, in multiples of the same run's reference cost."""
    view = View(results, scenario)
    return {f"{way}, {by}, depth {depth}, {size} B, {nodes} nodes, {setting}":
            view.load(way, depth, size, by=by, nodes=nodes, setting=setting) /
            view.reference(nodes, setting)
            for scenarios, loads in GUARDED if scenario in scenarios
            for way, by, depth, size, nodes, setting in loads}
