"""Checks a running starter against its lab's message table."""
import json
import os
import re
import subprocess
import sys
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import ROOT, Case, run

ENV = {**os.environ, "DLAB_HOME": str(ROOT), "DLAB_NO_SHRINK": "1", "PAGER": "", "GOPROXY": "off", "CFLAGS": "-O0"}
SAMPLES = {"int": 1, "text": "n1", "bool": True, "any": 7}
# The lesson lets people type requests without these fields.
OPTIONAL = {("raft-kv", "session"), ("raft-kv", "seq")}


def sample(kind):
    if kind[0] in "[{":
        return [sample(kind[1:-1])] if kind[0] == "[" else {"k": sample(kind[1:-1])}
    return SAMPLES[kind]


def requests(lab):
    """Pairs of a body and whether it is malformed."""
    for call in lab["calls"]:
        name = call["ask"].split()[0]
        fields = re.findall(r"([\w-]+)(\??):(\S+)", call["ask"][:-1])
        valid = {"type": name, **{key: sample(kind) for key, _, kind in fields}}
        yield valid, False
        for key, optional, kind in fields:
            required = not optional and (lab["id"], key) not in OPTIONAL and lab["id"] != "echo"
            yield {k: v for k, v in valid.items() if k != key}, required
            if kind != "any":
                yield {**valid, key: 1.5}, True


class StarterCase(Case):
    env = ENV

    def setUp(self):
        super().setUp()
        self.labs = {lab["id"]: lab for lab in json.loads(self.dlab("list", "--json", cwd=self.folder))["labs"]}

    def call(self, cwd, *words, status=0):
        return run(*words, status=status, cwd=cwd, env=ENV, stderr=self.stderr)

    def new(self, language):
        self.dlab("new", language, "--lang", language, cwd=self.folder)
        return self.folder / language

    def command(self, work, lab):
        """Builds a lab as dlab.json says, and returns its command."""
        entry = json.loads((work / "dlab.json").read_text())["labs"][lab]
        if "build" in entry:
            self.call(work, *(word for word in entry["build"] if word != "-buildvcs=false"))  # Go 1.15 lacks the flag
        return entry["run"]

    def check_validation(self, work, lab, command):
        """The starter answers every request, and exactly the malformed ones with error 12."""
        cases = [({"type": "init", "node_id": "n1", "node_ids": ["n1"]}, False), *requests(self.labs[lab])]
        with subprocess.Popen(command, cwd=work, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as node:
            for number, (body, malformed) in enumerate(cases, 1):
                print(json.dumps({"src": "c1", "dest": "n1", "body": {**body, "msg_id": number}}), file=node.stdin,
                      flush=True)
                reply = json.loads(node.stdout.readline())["body"]
                self.assertEqual((reply["in_reply_to"], reply.get("code") == 12), (number, malformed), (lab, body))
                self.assertNotEqual(reply.get("code"), 10, (lab, body))
