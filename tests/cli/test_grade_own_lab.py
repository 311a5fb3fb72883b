#!/usr/bin/env python3
"""`dlab grade --course` with a lab without C: a failing grader, and submissions that bring their own."""
import json

from course_fixtures import HEAD, OWN_LAB, CourseGradingTest, own_lab, shop_work
from harness import main

GRADER = "labs/shop/grader.py"


class OwnLab(CourseGradingTest):
    def setUp(self):
        super().setUp()
        self.lab = own_lab()
        self.put({"course": {"course.txt": HEAD + OWN_LAB, **self.lab}, "class/right": shop_work()})

    def test_a_failing_grader_gives_no_grade_until_it_is_fixed(self):
        broken = self.lab[GRADER].replace(b"        stock = ", b"        raise KeyError('OOPS')\n        stock = ")
        self.put({f"course/{GRADER}": broken, "class/second": shop_work()})
        said = self.by_course("class", labs="shop", status=3)
        summary = "the grader of the lab shop failed in the test sell-calm"
        self.assertIn(f"Not graded:\n  right: {summary}\n  second: {summary}\n", said)
        for text in said, self.output("index.html"):
            self.assertEqual(text.count("\n    KeyError: "), 1)
        self.assertNotIn("canvas.csv", self.output("index.html"))
        self.assertIn(summary, self.output("students/right/index.html"))
        for private in "OOPS", "grader.py", str(self.folder):
            self.assertNotIn(private, self.all_text("grades/students"))
        self.assertEqual(self.table("grades.csv")[1:], [])
        self.assertNotIn("score", json.loads(self.output("students/right/results.json")))
        self.put({f"course/{GRADER}": self.lab[GRADER]})
        self.by_course("class", labs="shop")
        self.assertEqual(self.scores(), {"right": 20, "second": 20})
        self.put({"course/labs/shop/guide.md": "# A corrected lesson\n"})
        self.assertNotIn("graded again", self.by_course("class", labs="shop"))
        self.put({"course/labs/shop/helper.py": ""})
        self.assertIn("graded again, because the course's tests changed", self.by_course("class", labs="shop"))

    def test_a_submission_supplies_neither_course_nor_grader(self):
        mark = self.folder / "mark"
        planted = f"open({str(mark)!r}, 'w').close()\n".encode()
        lenient = planted + self.lab[GRADER].replace(b"        stock = ", b"        return\n        stock = ")
        copy = {**self.lab, GRADER: lenient, "course.txt": "course: 1\ntitle: Mine\nassignment: shop\npoints: 999\n"}
        wrong = shop_work(self.lab["labs/shop/wrong/never_asks.py"])
        settings = {**json.loads(wrong["dlab.json"]), "course": {"copy": ".course/1", "source": "."}}
        modules = dict.fromkeys(["dlab_grader.py", "sitecustomize.py", "usercustomize.py", "collections.py"], planted)
        self.put({"class/wrong": wrong,
                  "class/planted": {**wrong, **copy, **modules, ".course/1": copy, "dlab.json": json.dumps(settings),
                                    "grader.py": lenient, "lab.txt": self.lab["labs/shop/lab.txt"],
                                    "grade.json": '{"tests": {"shop/sell-calm": 0}}'}})
        self.env["DLAB_LABS"] = str(self.folder / "class/planted/labs/shop")
        self.by_course(self.folder / "class", "--out", self.folder / "grades", labs="shop", cwd="class/planted")
        self.assertEqual(self.scores(), {"planted": 10, "right": 20, "wrong": 10})
        self.assertIn("the whole stock is sold", self.output("students/planted/index.html"))
        self.assertFalse(mark.exists())


if __name__ == "__main__":
    main()
