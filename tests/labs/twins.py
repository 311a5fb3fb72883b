#!/usr/bin/env python3
"""An identical twin never differs from its run: `twins.py [LAB...]`.

A random user sends requests and faults to the lab's reference, takes some of them back as the dashboard's undo does,
and continues. After each round, the two run files must have the same events and verdicts. With DLAB_SOAK=1, it takes
more seeds.
"""
import contextlib
import json
import pathlib
import random
import sqlite3
import subprocess
import sys
import tempfile
import types

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, SOAK, tally  # noqa: E402
from random_user import MENU_FAULTS, RandomUser  # noqa: E402
from tiers import lab_ids  # noqa: E402

NOTE = 20  # enum event_kind
UNDOS, TURNS = 2, 4


def contents(path):
    with contextlib.closing(sqlite3.connect(path)) as db:
        meta = dict(db.execute("SELECT key, value FROM meta"))
        violation = json.loads(meta.get("live_report", "{}")).get("violation", {})
        return db.execute("SELECT * FROM events ORDER BY seq").fetchall(), violation.get("rule")


def unpack_twin(path):
    with contextlib.closing(sqlite3.connect(path)) as db:
        [(image,)] = db.execute("SELECT file FROM twin")
    path.with_suffix(".unpacked").write_bytes(image)
    return path.with_suffix(".unpacked")


def undo(path, rng):
    """The options that repeat the run up to just before one of its later commands."""
    with contextlib.closing(sqlite3.connect(path)) as db:
        commands = db.execute("SELECT seq, t FROM events WHERE kind = ? AND text LIKE '> %'", (NOTE,)).fetchall()
        [(command,)] = db.execute("SELECT value FROM meta WHERE key = 'command'")
    seq, t_ns = rng.choice(commands[len(commands) // 2:])
    return ["--from", path, f"--at={t_ns / 1e9:.9f}", f"--event={seq - 1}", "--", *json.loads(command)]


def play_round(lab, twin, options, path, rng):
    words = ["timeout", 600, DLAB, "run", "--twin", twin, "--store", path, *options]
    with subprocess.Popen([str(word) for word in words], cwd=path.parent, encoding="utf-8", stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        user = RandomUser(process, types.SimpleNamespace(waits=lab == "sockets"), rng, MENU_FAULTS)
        user.type("go 500")  # long enough for an election
        for _ in range(TURNS):
            lines = [user.request(), user.fault(), rng.choice(["", "", "heal", "restart all", "load on", "load off"])]
            rng.shuffle(lines)
            user.type(*lines, rng.choice(["go 0", "go 1", "go 30", "go 300", f"step {rng.randint(1, 9)}"]))
        return user.output + process.communicate()[0], user.script()


def differences(lab, seed, twin="reference"):
    """Of the first round that has any."""
    rng = random.Random(f"{lab} {seed}")
    options = [lab, "--seed", seed, *["--disk"] * (rng.random() < 0.3)]
    with tempfile.TemporaryDirectory() as folder:
        for number in range(UNDOS + 1):
            path = pathlib.Path(folder, f"{number}.db")
            output, script = play_round(lab, twin, options, path, rng)
            found = ["the transcript"] * ("differ:" in output or "have not parted" not in output.splitlines()[-2])
            found += ["the run files"] * (contents(path) != contents(unpack_twin(path)))
            if found:
                return found, script
            options = undo(path, rng)
    return [], ""


def never_differs(lab, seed):
    found, script = differences(lab, seed)
    assert not found, f"a difference in {' and '.join(found)}: {script}"


def a_planted_difference_is_found():
    assert differences("raft", 1, twin="pre_vote=on")[0] == ["the transcript", "the run files"]


def main():
    tally.attempt("a twin with another setting differs", a_planted_difference_is_found)
    for lab in sys.argv[1:] or lab_ids():
        for seed in range(1, 11 if SOAK else 2):
            tally.attempt(f"{lab}, seed {seed}", never_differs, lab, seed)
    tally.finish()


if __name__ == "__main__":
    main()
