#!/usr/bin/env python3
"""Java workspaces: their layout, records, futures and JVM reuse. Only DLAB_SOAK=1 runs the tests that compile."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, ROOT, SOAK, main
import workspace  # first, because it sets PATH
import starters

compiles = unittest.skipUnless(SOAK and "java" in workspace.installed(),
                               "needs DLAB_SOAK=1 and a JDK")
GRADE = ["grade", "--labs", "raft-kv", "--box", "none", "--dry-run", "--single"]


class JavaProject(starters.StarterCase):
    def flat_workspace(self):
        shutil.unpack_archive(ROOT / "tests/compat/releases/e03e90db-java.tar.xz", self.folder)
        return self.folder / "java"

    def test_layout(self):
        self.dlab("new", "java", "--lang", "java", "--main-path", cwd=self.folder)
        work = self.folder / "java"
        main = work / "src/main/java/raft_kv/Main.java"
        self.assertIn("\npackage raft_kv;\n", main.read_text())
        self.assertIn("src/main/java/", self.dlab("next", cwd=work))
        main.write_text("mine")
        self.dlab("reset", "raft-kv", cwd=work)
        self.assertEqual((work / "raft-kv.old/Main.java").read_text(), "mine")
        self.dlab("new", "--add", ".", cwd=work)
        self.assertEqual(len(list(work.glob("src/main/java/*/Main.java"))), len(self.labs))
        shutil.rmtree(work / "src/main/java/dlab")
        (work / "dlab.json").unlink()
        repairs = self.dlab(*GRADE, "java", cwd=self.folder)
        self.assertIn("raft_kv.Main", repairs)
        self.assertIn("added the starter's Dlab.java", repairs)
        self.assertNotIn("moved", repairs)

    def test_a_flat_workspace_is_refused_and_keeps_its_files(self):
        def files():
            return {path: path.read_bytes() for path in work.rglob("*") if path.is_file() and ".dlab" not in path.parts}
        work = self.flat_workspace()
        before = files()
        statuses = {"new --add .": 2, "next raft-kv": 3, "reset unique-ids": 2, "test echo": 3, "run echo": 3}
        for command, status in statuses.items():
            self.assertRegex(self.dlab(command, cwd=work, status=status), "Java without packages.*guide upgrading")
        self.assertIn("unique-ids", self.dlab("list", cwd=work))
        self.assertEqual(files(), before)

    def test_flat_work_gets_no_score_with_or_without_its_sdk(self):
        work = self.flat_workspace()
        grade = [word.replace("raft-kv", "unique-ids") for word in GRADE]
        for _ in "with", "without":
            for submission in "java", "java/unique-ids":
                self.assertIn("Java without packages", self.dlab(*grade, submission, cwd=self.folder, status=3))
            (work / "Dlab.java").unlink(missing_ok=True)

    @compiles
    def test_programs(self):
        """One test, so that everything is compiled once."""
        self.work = self.new("java")
        package = self.work / "src/main/java/unique_ids"
        shutil.copytree(workspace.HERE / "java_project", package, dirs_exist_ok=True)
        (package / "Main.java").write_text((package / "UniqueIds.java").read_text().replace("UniqueIds", "Main"))
        self.java = self.command(self.work, "unique-ids")[:-1]
        for check in self.check_records, self.check_futures, self.check_sleep, self.check_reuse, self.check_fallbacks:
            with self.subTest(check.__name__):
                check()

    def talk(self, *bodies, wake_at=()):
        """The node's last messages to the client, and its log."""
        init = {"type": "init", "node_id": "n1", "node_ids": ["n1"]}
        lines = [json.dumps({"src": "c1", "dest": "n1", "body": {"msg_id": 1, **body}}) for body in (init, *bodies)]
        lines += [json.dumps({"src": "dlab", "at_ms": ms, "body": {"type": "timer", "name": "node.sleep"}})
                  for ms in wake_at]
        done = subprocess.run([*self.java, "unique_ids.Idioms"], cwd=self.work, input="\n".join(lines) + "\n",
                              env={**os.environ, "DLAB_NODE": "n1", "DLAB_LOCKSTEP": "1"}, capture_output=True,
                              text=True)
        sent = map(json.loads, done.stdout.splitlines())
        return [msg["body"] for msg in sent if msg["dest"] == "c1"][1:], done.stderr

    def check_records(self):
        good = {"type": "append_entries", "prev_index": 2, "entries": [{"term": 1, "command": "x"}],
                "roles": {"7": "LEADER"}}
        full = {**good, "rates": [0.5]}
        bad = {"prev_index must be an integer": {"prev_index": None}, "prev_index is negative": {"prev_index": -1},
               "entries[0].command is missing": {"entries": [{"term": 1}]},
               "entries must not be null": {"entries": None}, "roles must not be null": {"roles": None},
               "entries[0].command must not be null": {"entries": [{"term": 1, "command": None}]},
               "entries[0] must not be null": {"entries": [None]},
               "entries[0].term must be a 32-bit integer": {"entries": [{"term": 2 ** 31, "command": ""}]},
               'the key "x" must be an integer': {"roles": {"x": "LEADER"}},
               "roles.7 must be one of [LEADER, FOLLOWER]": {"roles": {"7": "KING"}}}
        replies, _ = self.talk(good, full, *({**good, **change} for change in bad.values()))
        self.assertEqual(replies[:2], [{**body, "in_reply_to": 1} for body in (good, full)])
        self.assertEqual([(reply["code"], reply["text"]) for reply in replies[2:]], [(12, text) for text in bad])
        replies, log = self.talk({**good, "rates": None}, {**good, "entries": None, "msg_id": None},
                                 {"type": "load", "saved": None},
                                 {"type": "load", "saved": {"term": 1, "command": None}})
        self.assertEqual([reply.get("what", reply["type"]) for reply in replies],
                         ["append_entries", "null", "Entry[term=1, command=null]"])
        self.assertEqual(log, "dlab: dropped a malformed append_entries from c1: entries must not be null\n")

    def check_futures(self):
        chain = {"type": "ask", "then": "compose"}
        replies, log = self.talk(chain, {"in_reply_to": 1}, {"in_reply_to": 2, "what": "yes"},
                                 chain, {"in_reply_to": 3}, {"in_reply_to": 4})
        self.assertEqual(([reply["what"] for reply in replies], log), (["yes", "what is missing"], ""))
        self.assertIn("cannot wait for a future", self.talk({"type": "ask", "then": "join"})[1])
        self.assertIn("what is missing", self.talk({"type": "ask", "then": "throw"}, {"in_reply_to": 1})[1])
        self.assertIn("what is missing", self.talk({"type": "ask", "then": "all"}, {"in_reply_to": 1})[1])
        self.assertIn("unobserved", self.talk({"type": "ask", "then": "fail"})[1])
        replies, log = self.talk({"type": "ask", "then": "part"}, {"in_reply_to": 1})
        self.assertEqual(([reply["what"] for reply in replies], log), (["what is missing"], ""))

    def check_sleep(self):
        replies, log = self.talk({"type": "sleep", "times": []}, {"type": "sleep", "times": [7, 0, 3, 7]},
                                 wake_at=range(1, 20))
        self.assertEqual(([reply["times"] for reply in replies], log), ([[], [14, 2, 6, 14]], ""))
        self.assertIn("IndexOutOfBounds", self.talk({"type": "ask", "then": "sleep"}, wake_at=[5])[1])

    def play(self, *words, **env):
        """The hashes of the runs, which must pass, and the reasons for which a host gave up."""
        log = self.folder / "host.log"
        log.write_text("")
        done = subprocess.run([DLAB, "test", "-j", "1", "--json", "-", *words], cwd=self.work, text=True,
                              env={**starters.ENV, "DLAB_HOST_LOG": str(log), **env}, capture_output=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return [run["hash"] for test in json.loads(done.stdout)["tests"] for run in test["runs"]], log.read_text()

    def check_reuse(self):
        words = ["unique-ids", "-t", "storm", "--seeds", "4"]
        self.assertEqual(self.play(*words), self.play(*words, DLAB_REUSE="0"))
        self.assertIn('"method": "host"', self.dlab("test", "-j", "1", "--json", "-", *words))

    def check_fallbacks(self):
        for name, reason in dict(Stateless="^$", Counter="^$", Property="uses java.lang.System.setProperty",
                                 Async="created a thread", StackTrace="stack trace", Finally="try block").items():
            words = ["echo", "-t", "one", "--seeds", "3", "--", *self.java, f"unique_ids.Echoes${name}"]
            hashes, log = self.play(*words)
            self.assertRegex(log, reason)
            self.assertEqual(hashes, self.play(*words, DLAB_REUSE="0")[0], name)


main()
