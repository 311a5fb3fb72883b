"""Runs the mutants of one lab, each only in the runs that it would change."""
import json
import os
import subprocess
import tempfile
from pathlib import Path
from typing import Iterator, NamedTuple, Optional

from mutations import MAX_MUTANTS

STORMS = 100  # well below the default, so that a killed mutant is also caught in other designs
TIMEOUT_S = 600
SOCKETS_TIMEOUT_S = 60  # on sim; a server that spins on a closed socket can run there for minutes
ENVIRONMENT = {"DLAB_CONFIRM": "0", **os.environ}  # a mutant is expected to fail, so one run is enough


class Run(NamedTuple):
    test: str
    seed: int = 0  # of a randomized fault test; 0 runs any other test as `dlab test` does
    fabric: str = "sim"


class NoVerdict(Exception):
    """dlab crashed, hung or could not grade. That does not count as catching the mutant."""


def seed_ranges(seeds: list[int]) -> Iterator[tuple[int, int]]:
    """First seed and count. Starting dlab costs more than a run, so a range may include a gap of one seed."""
    first = 0
    for index, seed in enumerate(seeds):
        first = first or seed
        if index + 1 == len(seeds) or seeds[index + 1] > seed + 2:
            yield first, seed - first + 1
            first = 0


class Trials:
    def __init__(self, dlab: Path, lab: str, node: Path):
        self.dlab, self.lab, self.node = dlab, lab, node
        listing = subprocess.run([dlab, "list", lab, "--json"], capture_output=True, text=True, check=True).stdout
        row = json.loads(listing)["labs"][0]
        self.has_sockets = row["kind"] == "sockets"
        self.runs = []
        for test in (test["id"] for test in row["tests"] + row["optional_tests"]):
            is_randomized = test.endswith("storm") and not self.has_sockets
            self.runs += [Run(test, seed) for seed in range(1, STORMS + 1)] if is_randomized else [Run(test)]

    def first_failure(self, argument: object, tests: list[str], seed: int = 0, count: int = 1,
                      fabric: str = "sim") -> Optional[Run]:
        command = [str(self.dlab), "test", self.lab, *(word for test in tests for word in ("-t", test)),
                   *(["--seed", str(seed), "--seeds", str(count)] if seed else []),
                   "-x", "-j", "1", "--no-shrink", "--fabric", fabric, "--json", "-",
                   "--", str(self.node), str(argument)]
        timeout_s = SOCKETS_TIMEOUT_S if self.has_sockets and fabric == "sim" else TIMEOUT_S
        with tempfile.TemporaryDirectory() as scratch:
            try:
                result = subprocess.run(command, cwd=scratch, capture_output=True, timeout=timeout_s, env=ENVIRONMENT)
            except subprocess.TimeoutExpired:
                raise NoVerdict(f"no verdict after {timeout_s} s") from None
        if result.returncode == 0:
            return None
        for test in json.loads(result.stdout)["tests"] if result.returncode == 1 else []:
            for run in test["runs"]:
                if run["verdict"] == "failed":
                    return Run(test["id"], run["seed"] if seed else 0, fabric)
        raise NoVerdict(f"no verdict in {' '.join(tests)}, exit status {result.returncode}")

    def reached_by(self, run: Run) -> bytes:
        """One byte for each mutant: whether it would change this run of the reference."""
        with tempfile.NamedTemporaryFile() as counters:
            counters.truncate(MAX_MUTANTS)
            if self.first_failure(counters.name, [run.test], run.seed):
                raise NoVerdict(f"the unchanged reference fails {run.test} with seed {run.seed or 1}")
            return counters.read()

    def killer(self, mutant: int, runs: list[Run], likely: Optional[Run]) -> Optional[Run]:
        """One of `runs` that the mutant fails. `likely` is tried first."""
        if likely and Run(likely.test, likely.seed) in runs:
            if self.first_failure(mutant, [likely.test], likely.seed, fabric=likely.fabric):
                return likely
        directed = [run.test for run in runs if not run.seed]
        try:
            if directed and (failed := self.first_failure(mutant, directed)):
                return failed
        except NoVerdict:
            if not self.has_sockets:
                raise
            return self.first_failure(mutant, directed, fabric="proc")  # where learners run that lab
        for test in dict.fromkeys(run.test for run in runs if run.seed):
            for seed, count in seed_ranges([run.seed for run in runs if run.test == test]):
                if failed := self.first_failure(mutant, [test], seed, count):
                    return failed
        return None
