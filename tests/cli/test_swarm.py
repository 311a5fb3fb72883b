#!/usr/bin/env python3
"""Each seed of `storm` draws its own configuration, within the bounds of its lab."""
import collections
import json
import pathlib
import subprocess
import tempfile

from harness import DLAB, ROOT, tally

SEEDS = 40
BRANCH_EVERY = 7


def storms(lab, folder):
    """The events of each run of the C reference, without those that start from a directed test."""
    subprocess.run(["cc", "-I", ROOT / "core/sdk/c", "-o", "node", *(ROOT / "solutions" / lab / "c").glob("*.c"),
                    "-lpthread"], cwd=folder, check=True)
    subprocess.run([DLAB, "test", lab, "-t", "storm", "--seeds", str(SEEDS), "--keep", "--json", f"{lab}.json",
                    "--", "./node"], cwd=folder, check=True, capture_output=True)
    for path in pathlib.Path(folder, ".dlab/runs").glob(f"{lab}.*.db"):
        if int(path.name.split(".")[-2]) % BRANCH_EVERY == 0:
            continue
        lines = subprocess.check_output([DLAB, "export", path, "--as", "json"], text=True).splitlines()
        yield [json.loads(line) for line in lines]


def of_kind(run, *kinds):
    return [event for event in run if event["kind"] in kinds]


def fault_kinds(run):
    return next(note["text"] for note in of_kind(run, "note") if note["text"].startswith("faults of this seed"))


def downtimes(run):
    killed = {}
    for event in of_kind(run, "kill", "ready"):
        if event["kind"] == "kill":
            killed[event["src"]] = event["t_ns"]
        elif event["src"] in killed:
            yield (event["t_ns"] - killed.pop(event["src"])) / 1e9


def requests(run):
    return [event for event in of_kind(run, "call") if event["src"] != "c0"]


def is_asked_on_recovery(run):
    restarts = {(event["src"], event["t_ns"]) for event in of_kind(run, "ready") if event["t_ns"]}
    return any((event["dst"], event["t_ns"]) in restarts for event in requests(run))


def variants(lab, folder):
    """Of each seed, in their order; None is the main row. A seed that starts from a directed test has its number."""
    runs = json.loads(pathlib.Path(folder, f"{lab}.json").read_text())["tests"][0]["runs"]
    return [run.get("variant", {}).get("id") if run["seed"] % BRANCH_EVERY else run["seed"]
            for run in sorted(runs, key=lambda run: run["seed"])]


def has_note(run, words):
    return any(words in note["text"] for note in of_kind(run, "note"))


def main():
    with tempfile.TemporaryDirectory() as folder:
        echo, lamport = list(storms("echo", folder)), list(storms("lamport", folder))
        rows = variants("lamport", folder)
    first = [run for run in lamport if int(run[0]["seed"]) <= 5]
    down = [seconds for run in echo + lamport for seconds in downtimes(run)]
    locks = [run for run in lamport if any(event["type"] == "lock" for event in requests(run))]
    checks = {
        "the cluster size varies within its bounds": {len(run[0]["nodes"]) for run in echo} == {1, 2, 3},
        "the fault kinds vary": len(set(map(fault_kinds, echo))) > SEEDS / 4,
        "a seed without crashes has none": all("crash" in fault_kinds(run) for run in echo if of_kind(run, "kill")),
        "outages last from milliseconds to many seconds": min(down) < 0.01 and 5 < max(down) < 62,
        "a long outage adds few requests": max(len(requests(run)) for run in echo) < 500,
        "clients send to a node as it recovers": sum(map(is_asked_on_recovery, echo)) > SEEDS / 8,
        "no eight seeds have a variant twice, or the main row more than four times": all(
            count <= (1 if row else 4)
            for start in range(0, SEEDS, 8) for row, count in collections.Counter(rows[start:start + 8]).items()),
        "small runs come first": max(len(run[0]["nodes"]) for run in first) == 3
        and max(len(run[0]["nodes"]) for run in lamport) == 5,
        "nodes crash after a write, although the lab does not ask for it": any(
            has_note(run, "crashed right after a write") for run in lamport),
        "a variant keeps to its own fault model": locks and not any(of_kind(run, "kill", "drop") for run in locks),
    }
    tally.check_all(checks)
    tally.finish()


if __name__ == "__main__":
    main()
