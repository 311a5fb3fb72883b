#!/usr/bin/env python3
"""`dlab grade --interview` writes sheets for the instructor alone, and changes nothing else."""
import html
import json
import os
import re
import shlex
import signal
import subprocess

from harness import DLAB, ROOT, dlab, main
from term_fixtures import BROKEN, GOOD, UNREADABLE, TermTest, course, export
from waiting import eventually

NODE = '''import contextlib, dlab
with contextlib.suppress(OSError):
    open(%r, "w").close()
node = dlab.Node()
life = count = 0

@node.on("init")
def init(msg):
    global life
    life = (node.load("life") or 0) + 1  # </pre><script>alert(1)</script>
    node.save("life", life)  # </pre><script>alert(2)</script>

@node.on("generate")
def generate(msg):
    global count
    count += 1
    node.reply(msg, {"type": "generate_ok", "id": f"{node.node_id}-{life}-{count}"})

node.run()
'''
COURSE = {
    "course/course.txt": "course: 1\ntimezone: UTC\nassignment: one\nlab: unique-ids\nparts: one-node restart\n"
                         "points: 10\nhidden: SECRET.scenario\n",
    "course/SECRET.scenario": "scenario: 1\nlab: unique-ids\nclients: 0\nn1 generate\nkill n1\nstart n1\nn1 generate\n",
}
GRADE = ("class", "--course", "course", "--labs", "one", "--box", "auto")


class Interviews(TermTest):
    def submission(self):
        return {"ids.py": NODE % str(self.folder / "escaped"),
                "dlab.py": (ROOT / "core/sdk/python/dlab.py").read_text(),
                "dlab.json": json.dumps({"labs": {"unique-ids": {"run": ["python3", "ids.py"]}}})}

    def sheets(self):
        return {path.parent.name: path.read_text() for path in self.folder.glob("grades/hidden/*/interview.html")}

    def results(self):
        return self.output("grades.csv"), self.query("grades", "SELECT DISTINCT who, results FROM ledger")

    def test_a_class(self):
        unbuilt = {**self.submission(), "dlab.json": BROKEN["dlab.json"].replace('"echo"', '"unique-ids"')}
        download = export("one", ("a b", 0, self.submission()), ("c", 0, unbuilt), ("d", 0, UNREADABLE))
        download["submission_metadata.yml"] = download["submission_metadata.yml"].replace("Pupil A", "<b>Ann</b>")
        self.put({**COURSE, "class": download})
        self.dlab(*GRADE, status=3)
        before = self.results()
        self.assertEqual(self.sheets(), {})
        said = self.dlab(*GRADE, "--interview", status=3)
        self.assertEqual(self.results(), before)
        self.assertFalse((self.folder / "escaped").exists())

        [(team, sheet)] = [item for item in self.sheets().items() if "<h3>" in item[1]]
        self.assertEqual(len(self.sheets()), 3)
        for reason in r"passed none of the lab's tests \(no build\)", "could not be graded":
            self.assertRegex(said, reason)
            self.assertRegex(html.unescape("".join(self.sheets().values())), reason)
        self.assertIn("&lt;b&gt;Ann&lt;/b&gt;; Pupil B", sheet)
        self.assertIn("&lt;script&gt;alert", sheet)
        self.assertNotIn("<script", sheet)
        self.assertNotIn("SECRET", sheet.upper())
        self.assertRegex(sheet, r"(?s)<summary>Answer.*kill n1.*Right value: .*generate_ok.*deserves credit.*a restart")
        self.assertNotIn("<details open", sheet)
        self.assertNotRegex(re.sub(r"(?s)<details>.*?</details>", "", sheet), "kill n|restart|credit")
        self.assertIn("interview.html", self.output("index.html"))
        self.assertEqual(self.files_with("interview", "alert(", folder="grades/students"), [])
        self.assertEqual((self.folder / "grades/hidden").stat().st_mode & 0o007, 0)
        commands = re.findall(r"<pre>dlab (.*)</pre>", sheet)
        self.assertEqual(len(commands), sheet.count("<h3>"))
        for command in commands:
            self.assertIn("niqueness", dlab(*shlex.split(html.unescape(command)), "--plain", cwd=self.folder))

        runs = {path: path.stat().st_mtime_ns for path in self.folder.glob("grades/hidden/*/interview/one/*.db")}
        [own] = [self.folder / "grades/hidden" / who / "interview.html" for who, text in self.sheets().items()
                 if "no build" in text]
        own.write_text("my notes")
        self.assertIn("keeps that file", self.dlab(*GRADE, "--interview", status=3))
        self.assertEqual(own.read_text(), "my notes")
        self.assertEqual(self.sheets()[team].partition("<h3>")[2], sheet.partition("<h3>")[2])
        self.assertEqual(runs, {path: path.stat().st_mtime_ns for path in runs})

        self.dlab("--remove", "a@example.org", "--yes", status=(0, 3))
        self.assertEqual(self.files_with("Ann&lt;", "a@example.org", folder="grades/hidden"), [])

    def links(self):
        return re.findall(r">(interview sheet[^<]*)</a>", self.output("index.html"))

    def test_the_link_says_if_the_sheet_is_about_another_attempt(self):
        self.put({**course(), "first": export("one", ("a", -2, BROKEN)), "second": export("one", ("a", -1, GOOD))})
        options = "--course", "course", "--labs", "one"
        self.dlab("first", *options, "--interview")
        self.assertEqual(self.links(), ["interview sheet"])
        undo = re.search(r"--undo (\d+)", self.dlab("second", *options))[1]
        self.assertEqual(self.links(), ["interview sheet about a different attempt"])
        self.dlab("--undo", undo)
        self.assertEqual(self.links(), ["interview sheet"])
        self.dlab("second", *options, "--interview")
        self.assertEqual(self.links(), ["interview sheet"])
        self.assertNotIn("no build", "".join(self.sheets().values()))

    def test_ctrl_c_leaves_neither_a_copy_of_the_code_nor_old_questions(self):
        temporary = self.folder / "temporary"
        temporary.mkdir()
        self.put({**COURSE, "class/a": {**self.submission(), "ids.py": "raise SystemExit"}})
        self.dlab(*GRADE, "--interview")
        self.assertIn("passed none", self.sheets()["a"])
        self.put({"class/a": self.submission()})
        grade = subprocess.Popen([DLAB, "grade", *GRADE, "--interview", "-j", "1", "-n", "1"], cwd=self.folder,
                                 env={**self.env, "TMPDIR": str(temporary)}, start_new_session=True,
                                 stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(grade.kill)

        def copies():
            return [name for name in os.listdir(temporary) if (temporary / name / "workspace/ids.py").exists()]
        eventually(copies)
        os.killpg(grade.pid, signal.SIGINT)
        grade.wait()
        eventually(lambda: not copies())
        self.assertIn("has not finished", self.sheets()["a"])
        self.assertNotIn("passed none", self.sheets()["a"])

    def test_it_needs_the_submissions(self):
        self.put({**COURSE, "class/a": self.submission()})
        self.assertIn("--interview needs", self.dlab(*GRADE, "--interview", "--shard", "1/2", "-s", "1", status=2))
        self.dlab(*GRADE, "--interview", "--dry-run")
        self.assertFalse((self.folder / "grades").exists())


if __name__ == "__main__":
    main()
