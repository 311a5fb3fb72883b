"""The recorded time of each suite, in tests/times.tsv. The runner starts the longest suites first."""
from typing import NamedTuple

from tiers import TESTS, TIERS

FILE = TESTS / "times.tsv"
HEADER = "suite\tCPU seconds\twall seconds"


class Time(NamedTuple):
    cpu: float
    wall: float


def read():
    rows = (line.split("\t") for line in FILE.read_text().splitlines()[1:])
    return {name: Time(float(cpu), float(wall)) for name, cpu, wall in rows}


def record(measured):
    """Replaces the times of these suites, and drops those of suites that are gone."""
    times = {**read(), **measured}
    names = sorted(times.keys() & {suite.name for tier in TIERS.values() for suite in tier()})
    rows = [f"{name}\t{times[name].cpu:.1f}\t{times[name].wall:.1f}" for name in names]
    FILE.write_text("\n".join([HEADER, *rows, ""]))


def longest_first(suites):
    """A suite without a record may be long, so it comes first."""
    times = read()
    return sorted(suites, key=lambda suite: -times[suite.name].wall if suite.name in times else -float("inf"))


def total(times):
    return Time(sum(time.cpu for time in times), sum(time.wall for time in times))
