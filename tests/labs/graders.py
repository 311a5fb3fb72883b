"""The columns of grading_ways.py. Each function grades FOLDER/submission, and returns a Grade.

An autograder runs in a new container without a network. In place of its setup step, the container gets this machine's
/usr, read-only, and the dlab of the students' package.
"""
import csv
import json
import re
import shutil
import tempfile
import textwrap
import threading
import zipfile
from pathlib import Path
from typing import NamedTuple, Optional

from engine import BASE, docker
from harness import ROOT, dlab, run

STORMS, LIMIT_S = 3, 3600
WITHOUT_SANDBOX = ("setpriv", "--bounding-set=-setfcap")  # root needs this capability to create a sandbox
ALLOW_SANDBOX = [f"--security-opt={kind}=unconfined" for kind in ("seccomp", "apparmor", "systempaths")]
SYSTEM = ("usr", "etc/alternatives", "etc/ld.so.cache", "etc/java-*")
RUNNER_TOOLS = {"sudo": 'exec "$@"', "curl": 'cp "${3#file://}" "$2"'}


class Grade(NamedTuple):
    score: Optional[float]  # as the platform or the instructor gets it
    report: dict            # the student's results.json
    output: str


def read_json(path):
    return json.loads(path.read_text()) if path and path.exists() else {}


def report_in(folder):
    return read_json(next(folder.glob("**/grades/students/*/results.json"), None))


def total_in(path):
    rows = list(csv.DictReader(textwrap.dedent(path.read_text()).splitlines())) if path.exists() else []
    return float(rows[0]["total"]) if rows and rows[0]["total"] else None


def write_course(folder, submissions):
    folder.mkdir()
    (folder / "course.txt").write_text("course: 1\n" + "".join(one.assignment() for one in submissions))
    (folder / "grade.json").write_text(json.dumps({"storms": STORMS}))


class Packages:
    """What `dlab course package` makes of a course with an assignment for each submission. It runs on first use."""

    def __init__(self, submissions):
        self.submissions, self.lock = submissions, threading.Lock()
        self.scratch = tempfile.TemporaryDirectory(prefix="packages-")

    def path(self, name):
        top = Path(self.scratch.name, "all")
        with self.lock:
            if not top.exists():
                self.make(Path(tempfile.mkdtemp(dir=self.scratch.name))).rename(top)
        return top / name

    def make(self, top):
        """From a data folder without the demos' recordings, which take long and grade nothing."""
        for name in "stages", "solutions", "core/sdk", "docker/grade":
            shutil.copytree(ROOT / name, top / "home" / name, ignore=shutil.ignore_patterns("figures", "*.svg", "*.db"))
        (top / "home/recordings").mkdir()
        (top / "home/docker/grade/install-languages").write_text("")
        (top / ".autograder-secret").write_text("0" * 32)  # the seeds follow from it
        write_course(top / "course", self.submissions)
        dlab("course package course --seeds 1 --languages python --out . --url file:///opt/dlab-course.tar.gz", cwd=top,
             env={"DLAB_HOME": str(top / "home")})
        run("tar", "-xzf", "dlab-course.tar.gz", cwd=top / "students")
        (top / "students/tools").mkdir()
        for name, script in RUNNER_TOOLS.items():
            (top / "students/tools" / name).write_text(f"#!/bin/sh\n{script}\n")
            (top / "students/tools" / name).chmod(0o755)
        return top


def by_command(submission, folder, seed, _, options=(), prefix=()):
    labs = ["--labs", submission.lab.id]
    if submission.part:
        write_course(folder / "course", [submission])
        labs = ["--course", "course", "--labs", submission.name]
    output = dlab("grade", "submission", "--single", *labs, "--seed", seed, "--seeds", 1, "--storms", STORMS, "-j", 1,
                  *options, prefix=prefix, cwd=folder, env=submission.settings, status=None, timeout=LIMIT_S)
    score = total_in(folder / "grades/grades.csv")
    assert (output.returncode == 0) == (score is not None), f"score {score}, status {output.returncode}\n{output}"
    return Grade(score, report_in(folder), output)


def in_container(folder, packages, *command, env, options=()):
    mounts = [f"{path}:{path}:ro" for pattern in SYSTEM for path in Path("/").glob(pattern)]
    mounts += [f"{packages.path('students')}:/opt:ro", f"{folder}:/autograder"]
    env = {"PATH": "/opt/tools:/opt/dlab-course/bin:/usr/bin:/usr/sbin:/usr/local/bin", **env}
    return docker("run", "--rm", "--network=none", "--workdir=/autograder/submission", *options,
                  *(f"--volume={mount}" for mount in mounts), *(f"--env={key}={value}" for key, value in env.items()),
                  BASE, "timeout", LIMIT_S, *command, limit=None).stdout


def by_gradescope(submission, folder, seed, packages):
    with zipfile.ZipFile(packages.path(f"gradescope/{submission.name}.zip")) as files:
        files.extractall(folder / "source", [name for name in files.namelist() if not name.startswith("dlab/")])
    (folder / "source").chmod(0o700)
    shutil.copy(folder / "source/run_autograder", folder)
    (folder / "submission_metadata.json").write_text(json.dumps(
        {"id": seed, "created_at": "2049-03-15T05:00:00-07:00", "users": [{"email": "a@example.org", "name": "A"}]}))
    output = in_container(folder, packages, "sh", "/autograder/run_autograder", env=submission.settings)
    report = read_json(folder / "results/results.json")
    assert "score" in report or not report.get("tests"), "without a score, Gradescope adds up the tests"
    return Grade(report.get("score"), report, output)


def by_classroom50(submission, folder, seed, packages):
    env = {"RUNNER_TEMP": "/autograder", "CLASSROOM": "ds", "ASSIGNMENT": submission.name, "OWNER": "a",
           "ASSIGNMENT_TYPE": "individual", "SUBMISSION_TAG": f"submit/{seed}", "COMMIT_URL": "c", "RELEASE_URL": "r"}
    output = in_container(folder, packages, "python3", "/opt/autograder.py", env=env | submission.settings)
    return Grade(read_json(folder / "submission/result.json").get("score"), report_in(folder), output)


def by_workflow(submission, folder, seed, packages):
    """Only the step named Grade. GitHub's runners let root create a sandbox."""
    workflow = packages.path(f"students/{submission.name}.yml").read_text()
    step = textwrap.dedent(re.search(r"name: Grade\n +run: \|\n((?: {10}.*\n)+)", workflow)[1])
    env = {key: value.strip("'") for key, value in re.findall(r"^  ([A-Z]+): (.*)", workflow, re.M)}
    env.update(RUNNER_TEMP="/autograder", GITHUB_RUN_ID=seed, GITHUB_STEP_SUMMARY="/autograder/summary")
    run("cp", "-al", packages.path("students/dlab-course"), folder)
    run("mkdir", "-m", "1777", folder / "tmp")
    output = in_container(folder, packages, "bash", "-ec", step, env=env | submission.settings,
                          options=[*ALLOW_SANDBOX, f"--volume={folder}/tmp:/tmp"])
    return Grade(total_in(folder / "summary"), report_in(folder), output)
