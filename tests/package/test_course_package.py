#!/usr/bin/env python3
"""`dlab course package` from an installed dlab, as an ordinary user without a compiler: what students get, and the
autograders' scripts on mock layouts. test_gradescope.py runs the installation for real."""
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import textwrap
import unittest
import zipfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cli"))
from class_fixtures import write  # noqa: E402
from course_fixtures import FORGETFUL, OWN_LAB, RESTART, course, needs_portable_dlab, own_lab, shop_work, work
from harness import DLAB, ROOT, main  # noqa: E402
from test_student_package import check_packages, course_with_secrets

NOBODY = {"user": 65534, "group": 65534, "extra_groups": []} if os.geteuid() == 0 else {}
TOOLS = "sh chmod mkdir rm cp dirname realpath find grep timeout env sed tar gzip true prlimit setpriv".split()


def last_step(workflow):
    """The script of the step named Grade, and the workflow's environment."""
    script = textwrap.dedent(re.search(r"name: Grade\n +run: \|\n((?: {10}.*\n)+)", workflow)[1])
    return script, {key: value.strip("'") for key, value in re.findall(r"^  ([A-Z]+): (.*)", workflow, re.M)}


@needs_portable_dlab
class Packages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.top = top = Path(scratch.name)
        top.chmod(0o755)
        subprocess.run(["make", "-s", "install", f"BUILD={DLAB.parent}", "-o", DLAB, f"DESTDIR={top}",
                        "PREFIX=/teacher"], cwd=ROOT, check=True)
        write(top, {"tools/sudo": '#!/bin/sh\nexec "$@" $BOX\n', "tools/apt-get": "#!/bin/sh\n",
                    "tools/curl": '#!/bin/sh\ncp "${3#file://}" "$2"\n'})
        for tool in (top / "tools").iterdir():
            tool.chmod(0o755)
        for tool in (*TOOLS, "python3"):
            (top / "tools" / tool).symlink_to(shutil.which(tool, path=os.defpath))
        cls.put("home", {"course": course_with_secrets()})
        cls.students = top / "home/packages/students"
        cls.said = cls.run_as_user("teacher", "home", "dlab", "course", "package", "course",
                                   "--url", f"file://{cls.students}/dlab-course.tar.gz")
        with tarfile.open(cls.students / "dlab-course.tar.gz") as archive:
            archive.extractall(top)

    @classmethod
    def put(cls, folder, files):
        write(cls.top / folder, files)
        for path in (cls.top / folder, *(cls.top / folder).rglob("*")) if NOBODY else ():
            os.chown(path, NOBODY["user"], NOBODY["group"])

    @classmethod
    def run_as_user(cls, installation, folder, *command, status=0, user=NOBODY, **env):
        env = {"PATH": f"{cls.top}/{installation}/bin:{cls.top}/tools", "HOME": str(cls.top / folder), **env}
        done = subprocess.run(command, cwd=cls.top / folder, env=env, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, encoding="utf-8", **user)
        assert done.returncode == status, done.stdout
        return done.stdout

    def test_students_get_no_solution_hidden_test_or_extension(self):
        check_packages(self, self.top / "home")

    def test_a_student_unpacks_it_and_follows_the_course(self):
        self.put("student", {})
        self.run_as_user("dlab-course", "student", "dlab", "new", "labs")
        self.assertEqual(set(json.loads((self.top / "student/labs/dlab.json").read_text())["labs"]), {"echo", "shop"})
        self.put("student/labs", {"echo/echo.py": work()["echo/echo.py"]})
        self.run_as_user("dlab-course", "student/labs", "dlab", "test", "echo", "--test", "restart", "--seed", "5")
        self.run_as_user("dlab-course", "student/labs", "dlab", "test", "shop", "--test", "sell-calm", status=1)
        for demo in "shop", "exactly-once-wrong":
            self.run_as_user("dlab-course", "student/labs", "dlab", "demo", demo)

    def autograde(self, archive, submission, email="a@example.org"):
        """As root if possible, as on Gradescope, and with a dlab that has no solutions."""
        folder = Path(tempfile.mkdtemp(dir=self.top), "autograder")
        folder.parent.chmod(0o755)
        metadata = {"created_at": "2049-03-15T05:00:00.365935-07:00", "users": [{"email": email, "name": "A"}]}
        write(folder, {"submission": submission, "submission_metadata.json": json.dumps(metadata)})
        with zipfile.ZipFile(archive) as files:
            files.extractall(folder / "source", [name for name in files.namelist() if not name.startswith("dlab/")])
        (folder / "source").chmod(0o700)
        shutil.copy(folder / "source/run_autograder", folder)
        self.run_as_user("dlab-course", folder, "sh", "run_autograder", user={})
        return json.loads((folder / "results/results.json").read_text())

    def test_gradescope(self):
        archives = self.students.parent / "gradescope"
        results = self.autograde(archives / "warm-up.zip", work(FORGETFUL))
        self.assertEqual(results["score"], 38.4, results)  # 48 points, 3 days late, of which one is free
        self.assertIn("Submitted Mon 2049-03-15 08:00:00 EDT, according to Gradescope", results["output"])
        self.assertEqual([("LOG-OF" in test["output"], test["status"]) for test in results["tests"][2:]],
                         [(True, "failed"), (False, "failed")])
        self.assertEqual(self.autograde(archives / "warm-up.zip", work(), "extended@example.org")["score"], 72)
        self.assertEqual(self.autograde(archives / "shop.zip", shop_work())["score"], 20)

    def run_workflow(self, path, folder):
        script, env = last_step(path.read_text())
        self.put(folder, {"repository": work(FORGETFUL), "temp": {}})
        shutil.copytree(self.top / "dlab-course", self.top / folder / "temp/dlab-course", copy_function=os.link)
        (self.top / folder / "temp/dlab-course").chmod(0o777)
        temp = self.top / folder / "temp"
        self.run_as_user("dlab-course", f"{folder}/repository", "sh", "-ec", script.replace("/tmp/", f"{temp}/"), **env,
                         RUNNER_TEMP=str(temp), GITHUB_STEP_SUMMARY=str(temp / "summary"), BOX="--box none",
                         GITHUB_RUN_ID="7")
        return (temp / "summary").read_text().split()[1]

    def test_github(self):
        self.assertEqual(self.run_workflow(self.students / "warm-up.yml", "github"), '"repository",48,48,64')

    def test_classroom_50(self):
        self.put("c50", {"ds-warm-up-a": work(FORGETFUL), "temp": {}})
        self.run_as_user("none", "c50/ds-warm-up-a", "python3", self.students / "autograder.py", BOX="--box none",
                         RUNNER_TEMP=str(self.top / "c50/temp"), CLASSROOM="ds", ASSIGNMENT="warm-up", OWNER="a",
                         ASSIGNMENT_TYPE="individual", SUBMISSION_TAG="submit/1", COMMIT_URL="c", RELEASE_URL="r")
        result = json.loads((self.top / "c50/ds-warm-up-a/result.json").read_text())
        self.assertRegex(result.pop("datetime"), r"^[-\d]{10}T[:\d]{8}Z$")
        self.assertEqual(len(result.pop("tests")), 3)
        self.assertEqual(result, {"schema": "classroom50/result/v1", "classroom": "ds", "assignment": "warm-up",
                                  "assignment_type": "individual", "owner": "a", "submission": "submit/1",
                                  "commit": "c", "release": "r", "review": "c", "score": 48, "max-score": 64})

    def test_scenarios_without_a_course(self):
        text = "# it's 100% ${{ plain }} text \\n \u00e9\n" + RESTART
        self.put("plain", {"restart.scenario": text})
        command = "dlab grade --labs echo --storms 7 -n 1 --scenario restart.scenario --package".split()
        self.run_as_user("teacher", "plain", *command, "gradescope")
        self.run_as_user("teacher", "plain", *command, "actions", "https://example.org/dlab.deb")
        tests = self.autograde(self.top / "plain/grades/autograder.zip", work())["tests"]
        self.assertEqual([test["name"] for test in tests[-2:]], ["echo restart", "echo storm"])
        self.assertEqual(sum(test["score"] for test in tests), 110)
        self.assertNotIn("${{", (self.top / "plain/grades/dlab.yml").read_text())
        self.assertRegex(self.run_workflow(self.top / "plain/grades/dlab.yml", "plain-github"), ",110$")
        self.assertEqual((self.top / "plain-github/temp/scenarios/echo/restart.scenario").read_text(), text)

    def test_a_grader_that_lacks_a_file_in_the_copy_is_refused(self):
        lab = own_lab()
        self.put("partial", {**course(OWN_LAB), **lab, "labs/shop/helper.py": "",
                             "labs/shop/grader.py": b"import helper\n" + lab["labs/shop/grader.py"]})
        said = self.run_as_user("teacher", "partial", "dlab", "course", "package", status=3)
        self.assertIn("in an `include:` line", said)
        self.assertEqual(list((self.top / "partial/packages").iterdir()), [])


if __name__ == "__main__":
    main()
