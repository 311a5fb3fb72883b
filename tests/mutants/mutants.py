#!/usr/bin/env python3
"""Mutation testing of the labs: disables each guard and call of a C reference in turn, and lists those no test needs.

  unreached  no test produces the situation that this line handles
  survived   a test produces it, but the node still passes without the line
  outdated   a recorded reason names a mutant that no longer exists, or that a test now kills
  error      dlab gave no verdict

It fails if it lists anything. tests/mutants/README.md says what to do with each line.
"""
import argparse
import collections
import concurrent.futures
import functools
import json
import os
import re
import sys
import tempfile
from pathlib import Path

from mutations import Mutant, build, find_mutants
from reasons import UNCAUGHT, read_reasons, write_reasons
from trials import NoVerdict, Run, Trials

ROOT = Path(__file__).resolve().parents[2]
BUILD = ROOT / os.environ.get("BUILD", "build")
FAILURES = ("survived", "unreached", "outdated", "error")


class Audit:
    def __init__(self, lab: str, options: argparse.Namespace):
        self.lab, self.options = lab, options
        self.source = options.solutions / lab / "c"
        self.mutants = find_mutants(self.source)
        self.reasons_file = options.reasons / f"{lab}.txt"
        self.reasons = read_reasons(self.reasons_file)
        self.killers_file = options.cache / f"{lab}.json"
        killers = json.loads(self.killers_file.read_text()) if self.killers_file.exists() else {}
        self.killers = {key: Run(*run) for key, run in killers.items()}
        self.counts: collections.Counter[str] = collections.Counter()

    def record(self, outcome: str, subject: object, detail: str = "") -> None:
        self.counts[outcome] += 1
        if outcome in FAILURES:
            tag = f"{subject.tag}  " if isinstance(subject, Mutant) else ""
            print(f"{outcome:9}  {tag}{subject}{detail and f'  ({detail})'}", flush=True)

    def explained(self, mutant: Mutant) -> str:
        return "uncaught" if self.reasons[mutant.key].startswith(UNCAUGHT) else "explained"

    def select(self) -> list[int]:
        """Counts the mutants that need no run, and returns the numbers of the others."""
        for key in sorted(self.reasons.keys() - {mutant.key for mutant in self.mutants}):
            self.record("outdated", key, "no such mutant")
        selected = []
        for number, mutant in enumerate(self.mutants):
            if not re.search(self.options.only, f"{mutant.tag}  {mutant}"):
                continue
            if mutant.key in self.reasons and not self.options.recheck:
                self.record(self.explained(mutant), mutant)
            elif self.options.resume and mutant.key in self.killers:
                self.record("killed", mutant)
            else:
                selected.append(number)
        return selected

    def outcome(self, trials: Trials, number: int, runs: list[Run]) -> tuple[str, str]:
        mutant = self.mutants[number]
        if runs and self.options.reach:
            return "reached", ""
        try:
            killer = trials.killer(number, runs, self.killers.get(mutant.key))
        except NoVerdict as error:
            return "error", str(error)
        if killer:
            self.killers[mutant.key] = killer
            return ("outdated", f"{killer.test} kills it") if mutant.key in self.reasons else ("killed", "")
        self.killers.pop(mutant.key, None)
        if mutant.key in self.reasons:
            return self.explained(mutant), ""
        storms = sum(run.seed > 0 for run in runs)
        return ("survived", f"{len(runs) - storms} tests, {storms} storms") if runs else ("unreached", "")

    def run(self) -> None:
        selected = self.select()
        if not selected:
            return
        with tempfile.TemporaryDirectory() as scratch, concurrent.futures.ThreadPoolExecutor(self.options.jobs) as pool:
            node = build(self.source, self.mutants, ROOT / "core/sdk/c", Path(scratch))
            trials = Trials(BUILD / "dlab", self.lab, node)
            reached = dict(zip(trials.runs, pool.map(trials.reached_by, trials.runs)))
            runs = ([run for run in reached if reached[run][number]] for number in selected)
            outcomes = pool.map(functools.partial(self.outcome, trials), selected, runs)
            try:
                for number, (outcome, detail) in zip(selected, outcomes):
                    self.record(outcome, self.mutants[number], detail)
                    self.save_killers()
            finally:
                pool.shutdown(cancel_futures=True)

    def save_killers(self) -> None:
        """Replaces the file atomically, so that --resume works however the pass ends."""
        self.killers_file.parent.mkdir(parents=True, exist_ok=True)
        unfinished = self.killers_file.with_suffix(".new")
        unfinished.write_text(json.dumps(self.killers.copy()))
        unfinished.replace(self.killers_file)

    def explain(self, explanations: list[list[str]]) -> None:
        for tags, reason in explanations:
            for tag in tags.split(","):
                keys = [mutant.key for mutant in self.mutants if mutant.tag == tag]
                if len(keys) != 1 or not reason.strip():
                    raise ValueError(f"{self.lab}: {tag} must name one mutant, and have a reason; nothing was recorded")
                self.reasons[keys[0]] = " ".join(reason.split())
        write_reasons(self.reasons_file, self.reasons, [mutant.key for mutant in self.mutants])


def summary(counts: collections.Counter[str]) -> str:
    names = ("killed", "reached", "explained", "uncaught", *FAILURES)
    return ", ".join(f"{counts[name]} {name}" for name in names if counts[name]) or "no mutants"


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("labs", nargs="*", metavar="LAB", help="by default, all")
    parser.add_argument("--only", default="", metavar="REGEX", help="select mutants by their line of the output")
    parser.add_argument("--reach", action="store_true", help="list only what is unreached, which takes seconds")
    parser.add_argument("--resume", action="store_true", help="skip the mutants that an earlier run killed")
    parser.add_argument("--recheck", action="store_true", help="also run the mutants that have a reason")
    parser.add_argument("--explain", nargs=2, action="append", metavar=("TAG,TAG", "REASON"),
                        help="record a reason for these mutants of one lab, and run nothing; can be repeated")
    parser.add_argument("-j", "--jobs", type=int, default=1)
    parser.add_argument("--solutions", type=Path, default=ROOT / "solutions", metavar="DIR", help="has LAB/c")
    parser.add_argument("--reasons", type=Path, default=Path(__file__).with_name("reasons"), metavar="DIR",
                        help="has LAB.txt")
    parser.add_argument("--cache", type=Path, default=BUILD / "mutants", metavar="DIR",
                        help="remembers which run killed each mutant")
    options = parser.parse_args()
    known = sorted(path.parent.name for path in options.solutions.glob("*/c"))
    if unknown := sorted(set(options.labs) - set(known)):
        parser.error(f"no C reference for {', '.join(unknown)}")
    if options.explain and len(options.labs) != 1:
        parser.error("--explain needs one lab")
    options.labs = options.labs or known
    return options


def main() -> int:
    options = parse_options()
    if options.explain:
        Audit(options.labs[0], options).explain(options.explain)
        return 0
    totals: collections.Counter[str] = collections.Counter()
    failed = 0
    for lab in options.labs:
        audit = Audit(lab, options)
        try:
            audit.run()
        except NoVerdict as error:
            audit.record("error", error)
        print(f"{lab}: {summary(audit.counts)}", flush=True)
        totals += audit.counts
        failed += any(audit.counts[outcome] for outcome in FAILURES)
    if len(options.labs) > 1:
        print(f"in all: {summary(totals)}")
    print(f"{len(options.labs) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (ValueError, re.error) as problem:
        sys.exit(f"mutants.py: {problem}")
