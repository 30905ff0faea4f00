# SPDX-License-Identifier: GPL-2.0
"""The samples of each scenario and system, and the JSON file that holds them."""

import json
import pathlib
import statistics
from collections.abc import Callable

from common import LabError

Sample = dict[str, float]

# The other systems' runs, which a change to this project does not affect.
PEERS = pathlib.Path(__file__).resolve().parent / "peers/results.json"


def sample_of(record: dict) -> Sample:
    """The figures of one line from the guest, whichever program measured them."""
    result = record["result"]
    if "latency_us" in result:          # paxosctl bench
        sample = {"each_us": 1e6 / result["throughput"], "p50_us": result["latency_us"]["p50"]}
    elif "each_ns" in result:           # paxos_bench.ko, probe and raft
        sample = {"each_us": result["each_ns"] / 1e3, "p50_us": result["p50_ns"] / 1e3,
                  "p50_ms": result["p50_ns"] / 1e6}
    else:
        sample = dict(result)
    if result.get("per_s"):
        sample["each_us"] = 1e6 / result["per_s"]
    if "dropped" in result:
        sample["dropped_percent"] = 100 * result["dropped"] / (result["dropped"] + result["forwarded"])
    if "stats" in record:
        stats, leader = record["stats"], record["leader"] - 1
        shared = [node["delivered"]["values"] / node["journal"]["writes"] for node in stats]
        sample["leader_commits"] = shared.pop(leader)
        sample["follower_commits"] = statistics.mean(shared)
        sample["datagrams"] = (sum(node["datagrams"]["sent"] for node in stats) /
                               stats[leader]["delivered"]["values"])
    return {name: round(value, 4) for name, value in sample.items()}


def number(value: float) -> str:
    """Three significant digits, without an exponent."""
    return f"{value:,.0f}" if abs(value) >= 99.95 else f"{value:.3g}"


class NotMeasured(Exception):
    """The results lack a figure."""


class Series:
    """One figure in each repetition.  Dividing by a series divides by its median."""

    def __init__(self, values: list[float]) -> None:
        self.values = values
        self.median = statistics.median(values)

    def map(self, function: Callable[[float], float]) -> "Series":
        return Series([function(value) for value in self.values])

    def __truediv__(self, divisor: "Series | float") -> "Series":
        by = divisor.median if isinstance(divisor, Series) else divisor
        return self.map(lambda value: value / by)

    def __str__(self) -> str:
        low, high = number(min(self.values)), number(max(self.values))
        return number(self.median) + (f" ({low} to {high})" if low != high else "")


class Results:
    """Runs by "SCENARIO/SYSTEM".  A run has its version, CPU time and samples by case."""

    def __init__(self, *files: pathlib.Path) -> None:
        """A run in a later file replaces the same run in an earlier one."""
        self.runs: dict[str, dict] = {}
        for file in files:
            try:
                self.runs |= json.loads(file.read_text())["runs"]
            except (OSError, ValueError, KeyError, TypeError) as error:
                raise LabError(f"{file} is not a results file: {error!r}") from error

    def save(self, file: pathlib.Path) -> None:
        temporary = file.with_suffix(".new")
        temporary.write_text(json.dumps({"runs": self.runs}, indent=1) + "\n")
        temporary.replace(file)

    def cases(self, scenario: str, system: str = "paxos") -> dict[str, list[Sample]]:
        return self.runs.get(f"{scenario}/{system}", {}).get("cases", {})

    def series(self, scenario: str, case: str, figure: str, system: str = "paxos") -> Series:
        samples = self.cases(scenario, system).get(case)
        if not samples:
            raise NotMeasured(f"{scenario}/{system}: {case}")
        return Series([sample[figure] for sample in samples])
