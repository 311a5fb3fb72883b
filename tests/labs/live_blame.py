#!/usr/bin/env python3
"""Random live runs never blame a correct node."""
import argparse
import itertools
import json
import pathlib
import random
import re
import subprocess
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, ROOT, dlab, tally
from lab import Lab
from live_rules import correct_nodes, need_no_accusation, report_of


class RandomUser:
    """Picks requests from the menu, and faults from the lab's fault model."""

    def __init__(self, process, lab, rng):
        self.process, self.rng, self.typed = process, rng, []
        file = next(ROOT.glob(f"stages/*/{lab.id}/scenario-limits.json"), None)
        self.limits = json.loads(file.read_text()) if file else {}
        self.nodes = re.findall(r"^  (n\d+) +up", self.type("state"), re.M)
        self.may_lie = "lie needs" not in self.type("lie off")
        self.liar, self.has_sockets = rng.choice(self.nodes), lab.waits

    def type(self, *commands):
        """The complaint about an unknown command marks the end of the output."""
        self.typed += [command for command in commands if command != "help"]
        print(*commands, "end-of-output", sep="\n", file=self.process.stdin, flush=True)
        lines = []
        while "end-of-output" not in (line := self.process.stdout.readline()):
            assert line, "the run has ended\n" + "".join(lines[-9:]) + "\n".join(self.typed)
            lines.append(line)
        return "".join(lines)

    def request(self, menu):
        if self.has_sockets:
            return f"{self.rng.choice(self.nodes)} line {self.rng.random()}"
        node, request = self.rng.choice(menu).split(None, 1)
        node = self.rng.choice(self.nodes) if node != "all" and self.rng.random() < 0.6 else node
        return f"send {node} {request}"

    def fault(self):
        rng, node = self.rng, self.rng.choice(self.nodes)
        victim = rng.choice(self.nodes[self.limits.get("first_stays_up", False):])
        choices = ["heal", "start all", "resume all", f"fire {node}"]
        if not self.limits.get("reliable_links") and len(self.nodes) > 1:
            choices += [f"isolate {node}", f"halves {node}", f"cut {node} > nodes", "loss 30%", "reorder 30%",
                        f"latency {node} > * 150ms", f"late * > {node} 500ms"]
        allowed = {"kill": f"kill {victim}", "pause": f"pause {victim}", "duplicate": "duplicate 30%"}
        choices += [allowed[kind] for kind in self.limits.get("faults", []) if kind in allowed] * 2
        return rng.choice(choices + [f"lie {self.liar}"] * 2 * self.may_lie)

    def play(self):
        """Now and then, the last request is sent again to another node, as after "not the leader"."""
        rng, has_load = self.rng, not self.has_sockets
        for turn in range(12):
            menu = self.type("help").partition("Requests to try:\n")[2].splitlines()
            lines = [self.request(menu)]
            if turn == 10 and rng.random() < 0.3 and has_load:
                lines += ["go 20", f"send {rng.choice(self.nodes)} {lines[0].split(None, 2)[2]}"]
            if rng.random() < 0.6:
                lines.insert(rng.randrange(2), self.fault())
            if rng.random() < 0.2 and has_load:
                lines.append(rng.choice(["load on", "load off"]))
            self.type(*lines, f"go {rng.choice([1, 5, 30, 100, 300, 700])}")
        self.type("load off" if has_load else "", "heal", "start all", "resume all", "go 1s")
        menu = self.type("help").partition("Requests to try:\n")[2].splitlines()
        self.type(*(f"send {line.strip()}\ngo 50" for line in menu), "go 300")


def cluster_of(scenario):
    """The options of `dlab run`, and the commands that set the cluster up."""
    head = scenario.read_text().partition("\ncaption:")[0].splitlines()
    settings = dict(line.split(": ", 1) for line in head if re.match(r"\w+: ", line))
    options = ["--nodes", settings.get("nodes", "3"), *(["--set", settings["set"]] if "set" in settings else [])]
    options += ["--disk"] if settings.get("disk") == "yes" else []
    return options, [line for line in head if line and not re.match(r"#|\w+: ", line)]


def random_run(lab, scenario, command, seed, folder):
    """Returns the report."""
    options, setup = cluster_of(scenario)
    words = [str(word) for word in (DLAB, "run", lab.id, "--fabric", "sim", "--seed", seed, *options, "--", *command)]
    with subprocess.Popen(["timeout", "300", *words[:3], "--store", "run.db", *words[3:]], cwd=folder, encoding="utf-8",
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        user = RandomUser(process, lab, random.Random(f"{lab.id} {seed}"))
        user.type(*setup)
        user.play()
        process.communicate()
    need_no_accusation(folder / "run.db", "\n".join([" ".join(words), *user.typed]))
    return report_of(folder / "run.db")


def random_runs_accuse_nothing(lab, scenarios, seeds, folder):
    """The C reference is the cheapest node, so it takes every other turn."""
    reference, *others = correct_nodes(lab)
    commands = itertools.cycle(command for other in others for command in (reference, other))
    reports = [random_run(lab, scenarios[seed // 2 % len(scenarios)], command, seed, folder)
               for seed, command in zip(seeds, commands)]
    stopped = [check["stopped"] for report in reports for check in report["checks"] if "stopped" in check]
    excused = [report["violation"]["assumption"] for report in reports if "violation" in report]
    print(f"          {lab.id}: {len(reports)} runs; {len(stopped)} checks stopped {stopped[:2]}; "
          f"{len(excused)} beyond the fault model {excused[:1]}")
    assert all(report["checks"] for report in reports), "a run checks no rule"
    assert not [why for why in stopped if why.startswith(("the checker ", "its checker"))], stopped
    assert len(reports) < 20 or len(stopped) <= sum(len(report["checks"]) for report in reports) / 2


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=6, help="random runs of each lab")
    parser.add_argument("--seed", type=int, default=1, help="of the first random run")
    parser.add_argument("labs", nargs="*")
    options = parser.parse_args()
    seeds = range(options.seed, options.seed + options.runs)
    for row in json.loads(dlab("list", "--json").stdout)["labs"]:
        scenarios = sorted((ROOT / "tests/live" / row["id"]).glob("*.scenario"))
        if scenarios and row["id"] in (options.labs or [row["id"]]):
            with tempfile.TemporaryDirectory() as folder:
                tally.attempt(row["id"], random_runs_accuse_nothing, Lab(row), scenarios, seeds, pathlib.Path(folder))
    tally.finish()


if __name__ == "__main__":
    main()
