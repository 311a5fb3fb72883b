#!/usr/bin/env python3
"""Under `slow`, one design has the same throughput in every language, and with threads."""
import json
import pathlib
import shutil
import sys

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import ROOT, main
import workspace  # first, because it sets PATH
import starters

# The `send` of lamport receives a request, saves the clock, and sends two messages.
SCRIPT = "slow all 0.25ms\nn1 send to=n2\nload 8\ngo 300\n"
WITH_THREADS = """
import json, os, sys, threading
lock, clock = threading.Lock(), 0

def handle(message):
    global clock
    body, me = message["body"], message["dest"]
    with lock:
        clock = max(clock, body.get("time", 0)) + 1
        with open(os.environ["DLAB_DATA_DIR"] + "/time", "w") as file:
            file.write(str(clock))
        if body["type"] == "send":
            print(json.dumps({"src": me, "dest": body["to"], "body": {"type": "note", "time": clock}}), flush=True)
        if "msg_id" in body:
            answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
            print(json.dumps({"src": me, "dest": message["src"], "body": answer}), flush=True)

for line in sys.stdin:
    threading.Thread(target=handle, args=(json.loads(line),)).start()
"""
SOURCE_FOLDERS = {"java": "src/main/java/lamport", "rust": "lamport/src"}


class Speed(starters.StarterCase):
    def replies(self, *command, cwd="."):
        run = self.folder / "run.db"
        run.unlink(missing_ok=True)
        self.dlab("run", "-n", "2", "-f", "sim", "-s", "1", "--store", run, "--", *command, typed=SCRIPT, cwd=cwd)
        events = map(json.loads, self.dlab("export", run, "--as", "json").splitlines())
        return sum(event["kind"] == "reply" and event["type"] == "send_ok" for event in events)

    def replies_of_reference(self, language):
        work = self.new(language)
        shutil.copytree(ROOT / "solutions/lamport" / language, work / SOURCE_FOLDERS.get(language, "lamport"),
                        dirs_exist_ok=True, ignore=shutil.ignore_patterns("go.mod"))
        return self.replies(*self.command(work, "lamport"), cwd=work)

    def test_all_languages_agree(self):
        (self.folder / "threads.py").write_text(WITH_THREADS)
        expected = self.replies("python3", ROOT / "solutions/lamport/python/lamport.py")
        self.assertGreater(expected, 100)
        measured = {"threads": self.replies("python3", "threads.py")}
        for language in ["c"] + workspace.installed() + ["go"] * bool(shutil.which("go")):
            measured[language] = self.replies_of_reference(language)
        for language, replies in measured.items():
            self.assertAlmostEqual(replies, expected, delta=0.02 * expected, msg=language)


main()
