"""A course of three small assignments, and downloads from Gradescope and Blackboard for it."""
import csv
import datetime
import io
import json
import re
import subprocess
import tarfile
from unittest import mock

from class_fixtures import GradingTest
from harness import DLAB, ROOT

ECHO = """import json, sys
for line in sys.stdin:
    m = json.loads(line)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"].get("msg_id"), "echo": m["body"].get("echo")}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
"""
DUE = {name: datetime.datetime(2049, month, 12, 23, 59) for month, name in enumerate(["one", "two", "three"], 3)}
POLICY = "late: 10% per day\ncutoff: 5 days\n"
ON_TIME = ("--confirm", "unknown-time")  # the answer for a download without times, after the due date
UNREADABLE = {"notes.txt": "no code"}


def built_by(script):
    return {"echo.py": ECHO, "dlab.json": json.dumps(
        {"labs": {"echo": {"run": ["python3", "-S", "echo.py"], "build": ["sh", "-c", script]}}})}


GOOD, BROKEN = built_by("true"), built_by("false")


def course(head=POLICY, **more):
    """Each assignment has 10 points. `more` adds lines to assignments."""
    return {"course/course.txt": "course: 1\ntimezone: UTC\n" + head + "".join(
        f"assignment: {name}\nlab: echo\nparts: one\npoints: 10\ndue: {due:%Y-%m-%d %H:%M}\n{more.get(name, '')}\n"
        for name, due in DUE.items())}


def submitter(login, numbers):
    """The logins a1 and a2 are both named Pupil A, and a1.new is named Renamed."""
    name = "Renamed" if "." in login else f"Pupil {login[0].upper()}"
    return f"  - :name: {name}\n    :email: {login}@example.org\n" + (
        f"    :sid: '{numbers[login]}'\n" if login in numbers else "")


def export(assignment, *submissions, first=1, numbers=()):
    """Each submission is (logins, hours late, files). `numbers` maps logins to student numbers."""
    files = {"submission_metadata.yml": "---\n"}
    for number, (team, hours, work) in enumerate(submissions, first):
        files[f"submission_{number}"] = work
        files["submission_metadata.yml"] += f"submission_{number}:\n  :submitters:\n" + "".join(
            submitter(login, numbers) for login in team.split())
        files["submission_metadata.yml"] += f"  :created_at: {DUE[assignment] + datetime.timedelta(hours=hours)} Z\n"
    return files


def blackboard(login, name, hours, work):
    """The files of one attempt at the first assignment, with its receipt."""
    stem = f"Lab_1_{login}_attempt_{DUE['one'] + datetime.timedelta(hours=hours):%F-%H-%M-%S}"
    return {f"{stem}.txt": f"Name: {name} ({login})\r\nAssignment: Lab_1\r\nCurrent Grade: Needs Grading\r\n",
            **{f"{stem}_{file}": text for file, text in work.items()}}


def recorded(commit):
    with tarfile.open(ROOT / f"tests/compat/releases/{commit}-gradebook.tar.xz") as archive:
        return {entry.name: archive.extractfile(entry).read() for entry in archive if entry.isfile()}


class TermTest(GradingTest):
    program, options = DLAB, ("-v",)

    def use_past_due_dates(self):
        """Work is missing only once it is overdue. Call this before writing the course."""
        patch = mock.patch.dict(DUE, {name: due.replace(year=2024) for name, due in DUE.items()})
        patch.start()
        self.addCleanup(patch.stop)

    def other_build(self):
        """A copy of dlab that differs only in its build id, which it takes from the gradebook."""
        [(build,)] = self.query("grades", "SELECT DISTINCT build FROM ledger WHERE build NOT NULL")
        own_id = re.search(r"build (\w+)", build)[1].encode()
        self.put({"other-dlab": DLAB.read_bytes().replace(own_id, b"0" * len(own_id))})
        (self.folder / "other-dlab").chmod(0o755)
        self.env["DLAB_HOME"] = str(ROOT)
        return self.folder / "other-dlab"

    def dlab(self, *words, status=0):
        """Runs in a process group of its own, whose number is in the file `pid`."""
        done = subprocess.run(["sh", "-c", 'echo $$ > pid; exec "$@"', "sh", self.program, "grade", "-j", "1",
                               "-n", "1", "--box", "none", *self.options, *words], env=self.env, cwd=self.folder,
                              start_new_session=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              encoding="utf-8")
        self.status = done.returncode
        self.assertIn(done.returncode, status if isinstance(status, tuple) else (status,), done.stdout)
        return done.stdout

    def rows(self, name):
        return list(csv.DictReader(io.StringIO(self.output(name))))

    def files_with(self, *texts, folder="grades"):
        """The paths whose names or bytes contain any of the texts."""
        return [path for path in (self.folder / folder).rglob("*") if any(
            text in path.name or (path.is_file() and text.encode() in path.read_bytes()) for text in texts)]

    def term(self, column):
        rows = self.rows("term.csv")
        cells = {row["student"].split("@")[0]: row[column] for row in rows}
        self.assertEqual(len(cells), len(rows))
        return cells
