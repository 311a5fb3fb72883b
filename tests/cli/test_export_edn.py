#!/usr/bin/env python3
"""`dlab export --as edn` writes Jepsen's operations, and `dlab check` gives them the run's verdict."""
import os
import pathlib
import platform
import re
import sys

from harness import ROOT, SOAK, dlab, run_functions, tally

NODE = ROOT / "tests/nodes/maelstrom/workloads.py"
EVENT = re.compile(r"\{:index (\d+), :time (\d+), :type :(invoke|ok|fail|info), :process (\d+|:nemesis), :f .*\}")
# A flaw of the node, the level that the workload demands, and one completion in Jepsen's form.
WORKLOADS = {
    "echo": ("twice", "echoed", r':f :echo, :value \{.*:echo "Please echo \d+"'),
    "unique-ids": ("twice", "unique", r":f :generate, :value [^n]"),
    "broadcast": ("local", "eventual", r":f :read, :value \[\d+ \d+.*:final\? true"),
    "g-set": ("local", "eventual", r":f :add, :value \d+,"),
    "g-counter": ("local", "eventual", r":f :read, :value \d+, .*:final\? true"),
    "pn-counter": ("local", "eventual", r":f :add, :value -\d,"),
    "lin-kv": ("local", "linearizable", r":f :cas, :value \[\d+ \[\d \d\]\],"),
    "kafka": ("twice", "complete", r':f :poll, :value \[\[:poll \{"\d+" \[\[\d+ \d+\]'),
    "txn-list-append": ("local", "strict-serializable", r":f :txn, :value .*\[:r \d+ \[\d+"),
    "txn-rw-register": ("local", "strict-serializable", r":f :txn, :value .*\[:w \d+ \d+\]"),
}
# A lab's test, a wrong node that fails it, and the level that it demands.
LABS = {
    "raft-kv": ("once", "no_sessions.py", "linearizable"),
    "txn": ("snapshot-registers", "no_validation.py", "snapshot-isolation"),
    "kafka": ("log-two", "counts_alone.py", "complete"),
    "broadcast": ("five-nodes", "never_passes_on.py", "eventual"),
}
# It replies to every request with what JSON and EDN write differently.
ODD_REPLY = r'''
import json, sys
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    head = json.dumps({"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]})[:-1]
    print('{"src":"%s","dest":"%s","body":%s, "a b": [null, true, {"7": 1e3, "k": []}], "text": "\\/\\"\\n\u009b"}}'
          % (request["dest"], request["src"], head), flush=True)
'''
REGISTER = '''
import json, sys
value = None
for request in map(json.loads, sys.stdin):
    body = request["body"]
    value = body.get("value", value)
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "value": value}
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
'''
REFUSES_CAS = '''
import json, sys
values = {}
for request in map(json.loads, sys.stdin):
    body = request["body"]
    if body["type"] == "write":
        values[body["key"]] = body["value"]
    reply = {"type": body["type"] + "_ok", "value": values.get(body.get("key"))}
    reply = {"type": "error", "code": 22} if body["type"] == "cas" else reply
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
'''


def maelstrom(status, workload, options, *flaw):
    dlab("maelstrom", "test", "-w", workload, "--bin", sys.executable, "--seed", "1", *options.split(), "--", NODE,
         workload, *flaw, status=status)


def export():
    """Writes h.edn, and checks what Jepsen demands of every history."""
    dlab("export", "--as", "edn", "-o", "h.edn")
    text = pathlib.Path("h.edn").read_text()
    running, crashed, now = set(), set(), 0
    for index, line in enumerate(text.splitlines()):
        number, time, kind, process = EVENT.fullmatch(line).groups()
        assert int(number) == index and int(time) >= now, line
        now = int(time)
        if process != ":nemesis":
            assert process not in crashed and (process in running) != (kind == "invoke"), line
            running ^= {process}
            crashed |= {process} if kind == "info" else set()
    return text


def check_workload(workload):
    flaw, level, form = WORKLOADS[workload]
    options = "--node-count 2 --concurrency 2n --time-limit 2 --rate 60"
    maelstrom(0, workload, options)
    assert re.search(":type :ok, .*" + form, export())
    assert f"✓ {level}" in dlab("check", "h.edn", "-c", level)
    maelstrom(1, workload, options, flaw)
    export()
    assert f"✗ {level}" in dlab("check", "h.edn", "-c", level, status=1)


def run_lab(status, lab, test, node):
    dlab("test", lab, "-t", test, "--seed", "1", "--seeds", "1", "--no-shrink", "-j", "1", "--", sys.executable, node,
         status=status)


def check_lab(lab):
    test, wrong, level = LABS[lab]
    for status, mark, node in ((0, "✓", ROOT / f"solutions/{lab}/python/{lab}.py"),
                               (1, "✗", ROOT / "tests/wrong" / lab / wrong)):
        run_lab(status, lab, test, node)
        export()
        assert f"{mark} {level}" in dlab("check", "h.edn", "-c", level, status=status)


def check_general_form():
    pathlib.Path("odd.py").write_text(ODD_REPLY)
    run_lab(1, "crdt", "text-partition", "odd.py")
    text = export()
    assert re.search(r':type :invoke, .*:f :insert, :value \{:index 0, :word "\w+"\}, :node "n\d"\}', text), text
    assert r''':value {"a b" [nil true {"7" 1e3, :k []}], :text "/\"\n\u009b"}''' in text, text


def check_register():
    pathlib.Path("labs/cell").mkdir(parents=True)
    pathlib.Path("labs/cell/lab.txt").write_text(
        "lab: 1\nname: cell\npart: single\nworkload: register\ntest: one\npoints: 100\nnodes: 1\n")
    pathlib.Path("cell.py").write_text(REGISTER)
    run_lab(0, "cell", "one", "cell.py")
    assert re.search(r":type :ok, .*:f :read, :value \d+,", export())
    dlab("check", "h.edn", "-c", "linearizable")


def check_refused_cas():
    """The node refuses every cas, which only dlab's own key in the export reveals."""
    pathlib.Path("labs/map").mkdir(parents=True)
    pathlib.Path("labs/map/lab.txt").write_text(
        "lab: 1\nname: map\npart: single\nworkload: kv\ntest: one\npoints: 100\nnodes: 1\n")
    pathlib.Path("map.py").write_text(REFUSES_CAS)
    run_lab(1, "map", "one", "map.py")
    text = export()
    dlab("check", "h.edn", "-c", "linearizable", status=1)
    pathlib.Path("h.edn").write_text(text.replace(", :dlab-refused :mismatch", ""))
    dlab("check", "h.edn", "-c", "linearizable")


def check_faults_and_timeouts():
    maelstrom(0, "lin-kv", "--node-count 3 --concurrency 2n --time-limit 4 --rate 30 --nemesis partition")
    text = export()
    assert ":process :nemesis, :f :fault, :value \"cut " in text and ":error [:precondition-failed " in text
    dlab("check", "h.edn", "-c", "linearizable")
    assert "cannot be checked" in dlab("export", "--as", "edn", "--node", "n1", status=2)


def main():
    os.environ["PYTHONPATH"] = str(ROOT / "core/sdk/python")
    checks = [(check_lab, lab) for lab in (LABS if SOAK else ["raft-kv"])]
    if platform.machine() in ("x86_64", "aarch64"):
        checks += [(check_general_form,), (check_register,), (check_refused_cas,), (check_faults_and_timeouts,)]
        checks += [(check_workload, workload) for workload in WORKLOADS]
    else:
        tally.skip("the workloads", "virtual time needs x86-64 or arm64")
    run_functions(checks)


if __name__ == "__main__":
    main()
