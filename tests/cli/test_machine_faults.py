#!/usr/bin/env python3
"""Clock faults, power loss and bit flips, in tests and in `dlab run`, with nodes in C, Python and Go."""
import collections
import json
import pathlib
import platform
import re
import shutil
import sqlite3
import subprocess
import sys
import tempfile

import harness
from harness import BUILD, ROOT, SOAK, run_functions, tally

DLAB = BUILD / "tests/cli/dlab"
NODES = ROOT / "tests/nodes"
SEEDS = 200 if SOAK else 2
HAS_VIRTUAL_TIME = platform.machine() in ("x86_64", "aarch64")
LOST = "every node has every number"
EPOCH_MS = 1767225600000
Event = collections.namedtuple("Event", "ms kind text")
COMMANDS = {"python": [sys.executable, "-S", NODES / "durable.py"]}


def build(folder):
    subprocess.run(["cc", "-I", ROOT / "core/sdk/c", "-o", folder / "c", NODES / "durable.c", "-lm"], check=True)
    COMMANDS["c"] = [folder / "c"]
    if shutil.which("go"):
        subprocess.run(["go", "build", "-o", folder / "go", "."], cwd=NODES / "durable_go", check=True)
        COMMANDS["go"] = [folder / "go"]
    else:
        tally.skip("the nodes in Go", "go is not installed")


def dlab(status, *words, script=""):
    """The build that has the lab "tally"."""
    return harness.run(DLAB, *words, status=status, typed=script, env={"DLAB_HOME": str(ROOT)}).unwrapped


def test(status, name, language, mode, *options):
    return dlab(status, "test", "tally", "-t", name, *options, "--", *COMMANDS[language], mode)


def events(path):
    db = sqlite3.connect(path)
    rows = db.execute("SELECT t / 1e6, name, CAST(text AS TEXT) FROM events JOIN kinds ON kind = id ORDER BY seq")
    found = [Event(ms, kind, text or "") for ms, kind, text in rows]
    db.close()
    return found


def run(command, script, *options, status=0):
    out = dlab(status, "run", "-n", 1, "--store", "run.db", *options, "--", *command, script=script.replace("; ", "\n"))
    return out, events("run.db")


def bodies(trace, kind, key):
    return [dict(json.loads(e.text), ms=e.ms) for e in trace if e.kind == kind and f'"{key}"' in e.text]


def near(seen, expected, tolerance=2):
    assert abs(seen - expected) <= tolerance, f"{seen} is not {expected}"


# --- disks ---

def keeps(language, mode):
    test(0, "power", language, mode, "--seeds", SEEDS)


def loses(language, mode):
    """Some seed loses an acknowledged write. Others may break the node in another way."""
    for seed in range(1, 40):
        done = subprocess.run([DLAB, "test", "tally", "-t", "power", "--seed", str(seed), "--", *COMMANDS[language],
                               mode], capture_output=True, text=True, timeout=600)
        if done.returncode == 1 and LOST in done.stdout:
            return
    raise AssertionError("no seed lost a write")


def a_plain_crash_loses_nothing():
    test(0, "crash", "c", "none", "--seeds", SEEDS)


def a_lost_write_is_repeated_and_shrunk():
    out = test(1, "schedule", "c", "none", "--check-determinism")
    assert LOST in out and "n1 lost the unsynced creation of `log`" in out, out
    faults = [e.text for e in events(".dlab/runs/tally.schedule.sim.1.db") if e.kind == "fault"]
    assert faults[:5] == ["jump n1 -2s", "drift n1 +10%", "skew n1 0ms", "drift n1 0%", "powerloss n1 drop"], faults
    assert "n1 lost the unsynced creation of `log`" in dlab(0, "replay", "tally/schedule")
    dlab(0, "replay", "--again", "tally/schedule")
    out = dlab(0, "shrink", "tally/schedule")
    assert "powerloss n1 drop" in out and "jump n1 -2s" not in out and "drift n1 +10%" not in out, out
    assert len(re.findall(r"c\d -> n1 +add", out)) == 1, out
    test(0, "schedule", "c", "fsync")


def torn_writes_repeat():
    test(1, "power", "c", "none", "--seeds", 4)
    paths = list(pathlib.Path(".dlab/runs").glob("*.db"))
    assert any("some unsynced writes" in e.text for path in paths for e in events(path))
    for path in paths:
        dlab(0, "replay", "--again", path)


def a_killed_node_still_has_unsynced_data():
    script = "n1 add value=1; kill n1; start n1; n1 read; kill n1; powerloss n1 drop; start n1; n1 read"
    _, trace = run(COMMANDS["c"], script, "-f", "sim", "--disk")
    assert [b["values"] for b in bodies(trace, "reply", "values")] == [[1], []]
    dlab(0, "run", "--from", "run.db", "--store", "fork.db", "--", *COMMANDS["c"])
    assert events("fork.db") == trace


def a_reply_before_the_sync_is_unsafe():
    script = "n1 add value=1; go 5; n1 add value=2; powerloss n1 drop; start n1; n1 read"
    _, trace = run([*COMMANDS["c"], "reply-first"], script, "-f", "sim", "--disk")
    assert bodies(trace, "reply", "values")[0]["values"] == [1]


def bits_flip():
    out, _ = run([*COMMANDS["c"], "fsync"], "corrupt n1; n1 add value=1; corrupt n1 other; corrupt n1 log", "-f", "sim",
                 "--disk")
    assert "stored no data" in out and "missing or empty" in out and re.search(r"bit \d of byte \d+ in `log`", out), out
    assert LOST in test(1, "flips", "c", "fsync", "--seeds", 6)


def disk_faults_are_refused_with_a_reason():
    for fabric, reason in [("proc", "need --fabric sim"), ("sim", "--disk")]:
        out, trace = run(COMMANDS["c"], "powerloss n1; n1 read", "-f", fabric, status=2)
        assert reason in out and "read_ok" in out and not [e for e in trace if e.kind in ("fault", "exit")], out
    assert "need --fabric sim" in dlab(2, "run", "--disk", "--", *COMMANDS["c"])
    assert "cannot run here" in test(1, "power", "c", "fsync", "--fabric", "proc")


# --- clocks ---

CLOCK_SCRIPT = ("n1 clocks; skew n1 +5s; n1 clocks; jump n1 -7s; n1 clocks; send n1 alarm ms=1000; go 500;"
                " drift n1 -50%; go 2000; n1 clocks; kill n1; start n1; n1 clocks; state")


def check_clock_script(command, *options):
    """Returns the node's reports, with their times relative to the start of the alarm."""
    out, trace = run(command, CLOCK_SCRIPT, "-f", "sim", *options)
    first, skewed, jumped, slow, restarted = bodies(trace, "reply", "clocks_ok")
    base = first["now"] - first["ms"]
    lag = (slow["ms"] - next(e.ms for e in trace if e.text == "drift n1 -50%")) / 2
    for reading, behind, step in [(first, 0, 0), (skewed, 0, 5000), (jumped, 0, -2000), (slow, lag, -2000),
                                  (restarted, lag, -2000)]:
        near(reading["now"], base + reading["ms"] - behind, 3)
        near(reading["wall"], EPOCH_MS + reading["ms"] - behind + step, 3)
    assert re.search(r"clock -\d\.\ds drift -50%", out), out
    began = next(e.ms for e in trace if e.kind == "call" and "alarm" in e.text)
    return [dict(b, ms=b["ms"] - began, now=b["now"] - base - began) for b in bodies(trace, "state", "now")]


def sdk_clocks(language, *options):
    [alarm] = check_clock_script([*COMMANDS[language], "none"], *options)
    near(alarm["ms"], 1500)
    near(alarm["now"], 1000)


def system_clocks():
    alarms = check_clock_script([sys.executable, "-S", NODES / "system_clocks.py"])
    assert len(alarms) == 5, alarms
    for alarm in alarms:
        near(alarm["ms"], 1500, 4)
        near(alarm["now"], 1000, 4)


def only_absolute_wall_deadlines_follow_a_jump():
    command = [sys.executable, "-S", NODES / "system_clocks.py"]
    _, trace = run(command, "n1 alarm ms=1000; go 100; jump n1 +600ms; go 1000", "-f", "sim")
    alarms = bodies(trace, "state", "how")
    assert len(alarms) == 5, alarms
    on_wall_clock = {"until-wall"} if sys.version_info >= (3, 11) else {"until-wall", "lock"}  # sem_timedwait
    for alarm in alarms:
        near(alarm["ms"], 400 if alarm["how"] in on_wall_clock else 1000, 4)


def sdk_clocks_in_real_time(language):
    _, trace = run([*COMMANDS[language], "none"], "n1 clocks; jump n1 -3600s; n1 clocks")
    before, after = bodies(trace, "reply", "clocks_ok")
    assert after["now"] >= before["now"]
    near(after["wall"] - before["wall"], -3600000, 60000)


def random_clock_faults_keep_their_bounds():
    test(0, "clocks", "c", "none", "--seeds", SEEDS, "--check-determinism")
    assert LOST in test(1, "clocks", "c", "newest", "--seeds", 3)
    path = next(pathlib.Path(".dlab/runs").glob("*.sim.*.db"))
    skew = drift = since = 0
    for e in events(path):
        skew, since = skew + drift * (e.ms - since), e.ms
        assert abs(skew) <= 300.001 and abs(drift) <= 0.2
        if match := re.fullmatch(r"(skew|drift) n1 (\S+?)(ms|%)", e.text):
            skew, drift = (float(match[2]), drift) if match[1] == "skew" else (skew, float(match[2]) / 100)
    assert (skew, drift) == (0, 0)
    assert re.search(r"skew n1 [-+]", dlab(0, "shrink", "tally/clocks"))


def cases():
    for language in COMMANDS:
        yield sdk_clocks, language
        yield sdk_clocks_in_real_time, language
    yield random_clock_faults_keep_their_bounds,
    yield a_plain_crash_loses_nothing,
    if not HAS_VIRTUAL_TIME:
        print("skipped: disk faults and system clocks (they need x86-64 or arm64)")
        return
    for language in COMMANDS:
        yield from [(loses, language, "none"), (keeps, language, "fsync"), (keeps, language, "save"),
                    (sdk_clocks, language, "--disk")]
    for mode in ["fdatasync", "o_sync", "o_dsync", "rwf_dsync", "msync", "sync", "syncfs", "rename"]:
        yield keeps, "c", mode
    for mode in ["sync_file_range", "msync-async", "rename-unsynced-file", "rename-unsynced-folder"]:
        yield loses, "c", mode
    yield from [(keeps, "python", "sqlite-EXTRA"), (loses, "python", "sqlite-OFF")]
    if SOAK:
        yield keeps, "python", "sqlite-FULL-wal"
    for case in [a_lost_write_is_repeated_and_shrunk, torn_writes_repeat, a_killed_node_still_has_unsynced_data,
                 a_reply_before_the_sync_is_unsafe, bits_flip, disk_faults_are_refused_with_a_reason, system_clocks,
                 only_absolute_wall_deadlines_follow_a_jump]:
        yield case,


def main():
    """Arguments select the cases whose name or arguments contain one of them."""
    with tempfile.TemporaryDirectory() as folder:
        build(pathlib.Path(folder))
        run_functions(cases())


if __name__ == "__main__":
    main()
