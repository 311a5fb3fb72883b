#!/usr/bin/env python3
"""`dlab run --data`: what survives, and which folders are refused. labs/old_data.py has the runs of every lab."""
import concurrent.futures
import json
import re
import sys
from pathlib import Path

from harness import ROOT, dlab, run, run_functions
from serving import Server

sys.path.insert(1, str(ROOT / "tests/labs"))
from lab import Lab

# Without an SDK or lockstep, so sim starts it twice. It logs each request, and replies with the whole log.
DIARY = """
import json, os, sys, time
path = os.environ["DLAB_DATA_DIR"] + "/.diary"
for msg in map(json.loads, sys.stdin):
    body = {"type": msg["body"]["type"] + "_ok", "in_reply_to": msg["body"]["msg_id"]}
    if body["type"] != "init_ok":
        with open(path, "a") as file:
            print([body["in_reply_to"], int(os.environ["DLAB_SEED"]), time.time()], file=file)
        body["lines"] = len(open(path).readlines())
    print(json.dumps({"src": msg["dest"], "dest": msg["src"], "body": body}), flush=True)
"""
RELAY = f"""
import sys
sys.path.insert(0, {str(ROOT / "core/sdk/python")!r})
import dlab
node = dlab.Node()
node.on("ask", lambda msg: node.rpc(msg["body"]["to"], msg["body"]["request"],
                                    lambda answer: node.reply(msg, {{"type": "ask_ok", "got": answer["body"]}})))
node.run()
"""


def diary(*options, typed="n1 note\n", **more):
    return dlab("run", "-n", 1, "--data", "kept", *options, "--", "python3", "-c", DIARY, typed=typed, **more)


def contents(folder):
    return {path: path.read_bytes() for path in Path(folder).rglob("*") if path.is_file()}


def acknowledged_writes_survive_sigkill():
    row, = (row for row in json.loads(dlab("list --json").stdout)["labs"] if row["id"] == "raft-kv")
    words = "raft-kv", "--data", "kept", "--", *Lab(row).build("c", ROOT / "solutions/raft-kv/c")[0]

    def post(path, **fields):
        replies = (server.post(path, **fields) for _ in range(100))
        return next(reply for reply in replies if reply.status < 500)

    with Server(".", *words) as server, concurrent.futures.ThreadPoolExecutor(4) as clients:
        for key, reply in enumerate(clients.map(lambda key: post("/write", key=key, value=f"v{key}"), range(1000))):
            assert reply.status == 200, reply
            if key == 300:
                server.type(f"crash {reply.node}")
        server.process.kill()
    with Server(".", *words) as server, concurrent.futures.ThreadPoolExecutor(4) as clients:
        values = [reply.body.get("value") for reply in clients.map(lambda key: post("/read", key=key), range(1000))]
        server.type()
    assert values == [f"v{key}" for key in range(1000)]
    assert "Rule broken" not in server.output, server.output[-3000:]


def files_survive_and_ids_are_new():
    for count, fabric in enumerate(("sim", "sim", "proc", "sim"), 1):
        assert f"lines={count}" in diary("-f", fabric)
    msg_ids, seeds, times = zip(*map(json.loads, Path("kept/n1/.diary").read_text().splitlines()))
    assert sorted(set(msg_ids)) == list(msg_ids) and len(set(seeds)) == 4 and times[1] > times[0] + 3600


def the_services_keep_their_keys():
    def ask(service, **request):
        return server.post("/n1/ask", to=service, request=request).body["got"]

    stores, keys = ("lin-kv", "seq-kv", "lww-kv"), ("it's \"ü\"\n", 10, 0.5, None, {"a": [1]})
    words = "-n", 1, "--data", "kept", "--", "python3", "-c", RELAY
    with Server(".", *words) as server:
        for store, key in ((store, key) for store in stores for key in keys):
            ask(store, type="write", key=key, value=[store, key])
        assert ask("lin-kv", type="cas", key=10, to="refused", **{"from": 0})["code"] == 22
        assert ask("lin-tso", type="ts")["ts"] == 0
        server.process.kill()
    with Server(".", *words) as server:
        for store, key in ((store, key) for store in stores for key in keys):
            assert ask(store, type="read", key=key).get("value") == [store, key], (store, key)
        assert ask("lin-tso", type="ts")["ts"] == 1


def a_folder_in_use_is_refused():
    with Server(".", "echo", "-n", 1, "--data", "kept"):
        assert "in use by another run" in dlab("run echo -n 1 --data kept", status=2).stderr
    dlab("run echo -n 1 --data kept")


def another_cluster_is_refused():
    diary()
    before = contents("kept")
    for options, reason in (["echo"], "a run without a lab"), (["-n", 2], "-n 1"), (["--count-from", 0], "is n1"):
        assert reason in diary(*options, status=2).stderr
    assert contents("kept") == before
    assert "other settings" in diary("--set", "x=1").stderr


def other_files_are_left_alone():
    Path("kept").write_text("mine")
    assert "not a folder" in diary(status=2).stderr
    run("sh", "-c", "mv kept notes && mkdir kept && mv notes kept")
    assert "holds other files" in diary(status=2).stderr
    Path("kept/notes").rename("kept/dlab.sqlite")
    assert "not a database" in diary(status=2).stderr
    assert contents("kept") == {Path("kept/dlab.sqlite"): b"mine"}


def a_run_on_old_data_is_not_repeated():
    diary("-f", "sim")
    second = diary("-f", "sim", typed="n1 note\nsave x.scenario\n", status=2)
    assert "cannot repeat" in second.stderr and not Path("x.scenario").exists()
    path, before = re.search(r"dlab replay (\S+)`", second.stdout)[1], contents("kept")
    assert "cannot be undone" in dlab("run", "--from", path, "--at", 0, status=2).stderr
    assert "saved data" in dlab("debug", path, status=(2, 3)).stderr
    assert contents("kept") == before


if __name__ == "__main__":
    run_functions([(case,) for case in (
        acknowledged_writes_survive_sigkill, files_survive_and_ids_are_new, the_services_keep_their_keys,
        a_folder_in_use_is_refused, another_cluster_is_refused, other_files_are_left_alone,
        a_run_on_old_data_is_not_repeated)])
