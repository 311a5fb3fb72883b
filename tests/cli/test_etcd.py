#!/usr/bin/env python3
"""The etcd lab on real members: a partition, a missing or broken etcd, and that no member outlives dlab."""
import contextlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

from harness import DLAB, ROOT, dlab, tally
from waiting import eventually

NODE = ["--", sys.executable, "-B", str(ROOT / "solutions/etcd/python/etcd.py")]


def outcome(folder, *words, script="", **env):
    done = dlab(*words, status=None, typed=script, cwd=folder, env={"TMPDIR": str(folder / "tmp"), **env})
    return done.returncode, done.unwrapped


def members(folder):
    """The processes whose data is in this test's folder."""
    found = []
    for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            if f"--data-dir={folder}/".encode() in path.read_bytes():
                found.append(path)
    return found


def real_leader_is_replaced_during_a_partition(folder):
    status, text = outcome(folder, "test", "etcd", "-f", "proc", "-t", "election-partition", *NODE)
    assert status == 0 and "1 of 1 tests passed" in text and "A model of etcd" not in text, text
    assert not members(folder) and not list((folder / "tmp").iterdir())
    _, text = outcome(folder, "replay")
    assert "three real etcd members" in text and "partition: etcd member" in text, text[:2000]


def real_members_end_when_dlab_is_killed(folder):
    with subprocess.Popen([DLAB, "run", "--etcd", "-f", "proc", *NODE], cwd=folder, stdin=subprocess.PIPE,
                          stdout=subprocess.DEVNULL, env=dict(os.environ, TMPDIR=str(folder / "tmp"))) as process:
        try:
            eventually(lambda: len(members(folder)) == 3)
        finally:
            process.kill()
    eventually(lambda: not members(folder) and not list((folder / "tmp").iterdir()))


def without_a_working_etcd_there_is_no_verdict(folder):
    words = ("test", "etcd", "-f", "proc", "-t", "discover-list", *NODE)
    status, text = outcome(folder, *words, PATH=str(folder))
    assert status == 3 and "apt-get install etcd-server" in text, (status, text)
    (folder / "etcd").write_text("#!/bin/sh\necho unknown flag >&2\nexit 2\n")
    (folder / "etcd").chmod(0o755)
    status, text = outcome(folder, *words, PATH=str(folder))
    assert status == 3 and "exited with status 2" in text and "unknown flag" in text, (status, text)


def the_model_needs_no_etcd(folder):
    status, text = outcome(folder, "test", "etcd", "-t", "discover-list", *NODE, PATH=str(folder))
    assert status == 0 and "add --fabric proc" in text, text
    script = "cut n1 | etcd\n"
    status, text = outcome(folder, "run", "--etcd", "-f", "sim", "--store", "run.db", *NODE, script=script)
    assert status == 0, text
    status, text = outcome(folder, "run", "--from", "run.db", *NODE, script="go 500\nn2 discover service=worker\n")
    assert status == 0 and 'instances=["n2","n3"]' in text, text


BACKLOG_NODE = """
import dlab
node, batches = dlab.Node(), []

def put(left):
    if not left:
        return watch(1)
    puts = [{"request_put": {"key": key, "value": "QUFB" * 2000}} for key in ("YQ==", "Yg==")]
    node.rpc("etcd", {"type": "kv/txn", "success": puts}, lambda reply: put(left - 1))

def watch(start):
    request = {"key": "YQ==", "range_end": "Yw==", "start_revision": start}
    node.rpc("etcd", {"type": "watch", "create_request": request}, watched, 2000)

def watched(reply):
    if "events" in reply["body"]:
        batches.append(len(reply["body"]["events"]))
        watch(int(reply["body"]["header"]["revision"]) + 1)

node.on("init", lambda msg: put(8))
node.on("batches", lambda msg: node.reply(msg, {"type": "batches_ok", "sizes": batches}))
node.run()
"""


def a_backlog_comes_in_batches_of_whole_revisions(folder):
    """Eight revisions have two events of 8,000 bytes each, so seven events would fit into a message."""
    status, text = outcome(folder, "run", "--etcd", "-f", "sim", "-n", "1", "--", sys.executable, "-B", "-c",
                           BACKLOG_NODE, script="go 500\nn1 batches\n", PYTHONPATH=str(ROOT / "core/sdk/python"))
    assert status == 0 and "sizes=[6,6,4]" in text, text[-2000:]


def main():
    for case in (real_leader_is_replaced_during_a_partition, real_members_end_when_dlab_is_killed,
                 without_a_working_etcd_there_is_no_verdict, the_model_needs_no_etcd,
                 a_backlog_comes_in_batches_of_whole_revisions):
        if case.__name__.startswith("real_") and not shutil.which("etcd"):
            tally.skip(case.__name__, "etcd is not installed")
            continue
        with tempfile.TemporaryDirectory(prefix="test-etcd-") as name:
            (pathlib.Path(name) / "tmp").mkdir()
            tally.attempt(case.__name__, case, pathlib.Path(name))
    tally.finish()


if __name__ == "__main__":
    main()
