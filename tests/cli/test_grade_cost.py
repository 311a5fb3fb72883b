#!/usr/bin/env python3
"""`dlab grade` does not compile the Python SDK at each start, and explains only the failures that it shows."""
import json

from class_fixtures import NODE, GradingTest, correct
from harness import main

EXITS_IF_IT_COMPILES = b"""import os, sys
sys.addaudithook(lambda event, words: event == "compile" and str(words[1]).endswith("/dlab.py") and os._exit(1))
"""
# Records its starts. It does not reply in its first two runs, and then replies wrongly.
GETS_WORSE = """import os, sys
sys.path.append(os.getcwd())
import dlab
with open(%r, "a+") as record:
    record.write("rerun " if "DLAB_STACKS" in os.environ else "run ")
    record.seek(0)
    replies = record.read().split().count("run") > 2
node = dlab.Node()
node.on("echo", lambda msg: replies and node.reply(msg, {"type": "echo_ok", "echo": "wrong"}))
if os.path.getsize(record.name) < 40:  # ends the grading soon after the first test
    node.run()
"""


class Cost(GradingTest):
    def test_an_unedited_sdk_is_compiled_once(self):
        work = {**correct(), "echo/echo.py": EXITS_IF_IT_COMPILES + NODE}
        self.put({"class/unedited": work, "class/edited": {**work, "dlab.py": work["dlab.py"] + b"EDITED = True\n"}})
        if self.dlab("test echo -t one --box", cwd="class/unedited", status=(1, 3)).returncode == 3:
            self.skipTest("nodes cannot be isolated here")
        self.box = "auto"
        self.grade("class", "-j", "1", storms=("--storms", "1"))
        self.assertEqual(self.scores(), {"unedited": 100, "edited": 0})

    def test_only_the_first_failure_and_the_first_safety_violation_are_rerun(self):
        record = self.folder / "starts"
        self.put({"class/a": {**correct(), "echo/echo.py": GETS_WORSE % str(record)}})
        self.box, self.env["DLAB_NO_SHRINK"] = "none", "1"
        self.grade("class", "-n", "4")
        self.assertEqual(record.read_text().split()[:7], ["run", "rerun", "run", "run", "rerun", "run", "run"])
        [(seeds, details)] = self.query("grades", "SELECT seeds, details FROM grades WHERE test = 'one'")
        self.assertEqual((seeds, json.loads(details)["kind"]), (4, "safety"))
        self.assertIn("echo.py:9", json.loads(details)["events_that_matter"])

    def test_a_bad_choice_is_refused(self):
        self.assertIn("always, safety or never", self.says("test echo --diagnose no -- true", status=2))


if __name__ == "__main__":
    main()
