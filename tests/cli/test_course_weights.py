"""A workspace shows the score that grading gives, and a lab's own nodes get the SDK."""
import json
import shutil
import unittest

from class_fixtures import starter
from course_fixtures import RESTART
from harness import dlab, main
from term_fixtures import ECHO, TermTest

COURSE = "course: 1\ntimezone: UTC\nassignment: hw\nlab: echo\nparts: one unicode\npoints: 20\ndue: 2024-01-01\n"
ONLY_ASCII = ECHO.replace('m["body"].get("echo")', 'v if str(v := m["body"].get("echo")).isascii() else 0')
WEIGHTS = {"echo/one": 1, "hw/one": 30, "echo/unicode": 10}
OWN_LAB = {"lab.txt": "lab: 1\nname: mine\npart: answer\nworkload: echo\ntest: calm\npoints: 100\nrequests: 3\n",
           "guide.md": "# Mine\n\nPass `calm`.\n"}


class Weights(TermTest):
    def assignment(self):
        return json.loads(dlab("list", "--json", cwd=self.folder / "class/a"))["course"]["assignments"][0]

    def set_rubric(self, **rubric):
        self.put({"course/grade.json": json.dumps(rubric)})
        dlab("course", "update", cwd=self.folder / "class/a")

    def begin(self, lines=""):
        self.put({"course/course.txt": COURSE + lines, "course/hidden/secret.scenario": RESTART})
        dlab("new", "class/a", "--course", "course", "--lang", "python", cwd=self.folder)
        self.put({"class/a/echo/echo.py": ONLY_ASCII})
        dlab("test", "echo", "-j", "1", "--no-shrink", cwd=self.folder / "class/a", status=1)

    def test_the_workspace_agrees_with_the_grade(self):
        self.begin()
        self.dlab("class", "--course", "course")
        for rubric, points in (({"tests": WEIGHTS}, 15), ({"tests": WEIGHTS, "safety_cap": 25}, 5),
                               ({"tests": WEIGHTS, "safety_cap": {"raft": 25}}, 15),
                               ({"tests": {"echo/unicode": 0}, "safety_cap": {"echo": 25}}, 20)):
            self.set_rubric(**rubric)
            self.dlab()
            self.assertEqual((self.assignment()["earned"], self.scores()), (points, {"a": points}))

    def test_hidden_tests_and_students_stay_out_of_the_copy(self):
        self.begin("hidden: hidden/secret.scenario\n")
        self.set_rubric(tests={**WEIGHTS, "echo/secret": 22.5}, late={"days": {"somebody": 1}})
        shown = self.assignment()
        self.assertEqual((round(shown["earned"], 2), round(shown["hidden_points"], 2)), (9.6, 7.2))
        self.assertEqual(self.files_with("secret", "somebody", folder="class/a/.course"), [])


class OwnNodes(TermTest):
    def check(self, language, file, unfinished, finished):
        code = starter(language)[f"echo/{file}"].decode()
        self.assertIn(unfinished, code)
        self.put({"labs/mine": {**OWN_LAB, f"solution/{language}/{file}": code.replace(unfinished, finished),
                                "wrong/constant.py": starter("python")["echo/echo.py"]}})
        dlab("check-lab", "labs/mine", "-j", "1", cwd=self.folder)

    def test_python(self):
        self.check("python", "echo.py", '"echo": 0', '"echo": msg["body"]["echo"]')

    @unittest.skipUnless(shutil.which("go"), "needs Go")
    def test_go(self):
        self.check("go", "main.go", '"echo": 0', '"echo": body.Echo')


if __name__ == "__main__":
    main()
