#!/usr/bin/env python3
"""`dlab grade --course`: where times come from, changes to the course, rubrics, shards and errors."""
import json

from class_fixtures import NODE, SBATCH, zipped
from course_fixtures import (FORGETFUL, HEAD, ONE_TEST, SECRET, WITH_SCENARIOS, CourseGradingTest, course,
                             gradescope_export, work)
from harness import main

THREE_DAYS_LATE = "2049-03-15 12:00:00"


class Times(CourseGradingTest):
    def setUp(self):
        super().setUp()
        self.put({"course": course(ONE_TEST)})

    def test_moodles_worksheet(self):
        rows = {1: "Friday, 12 March 2049, 11:59 PM", 2: "Sunday, 14 March 2049, 12:00\u202fAM",
                3: "Monday, March 15, 2049, 13:05", 4: "maanantai 15. maaliskuuta 2049, 13:05"}
        self.put({"class": {f"Student {n}_{n}_assignsubmission_file": work() for n in rows},
                  "sheet.csv": "Identifier,Full name,Last modified (submission),Last modified (grade)\n" +
                  "".join(f'Participant {n},Student {n},"{time}",-\n' for n, time in rows.items())})
        self.assertEqual(self.by_course("class").count("time unknown"), 4)
        said = self.by_course("class", "--roster", "sheet.csv", status=3)
        self.assertEqual([row[-1] for row in self.table("moodle-worksheet.csv")[1:]], ["80", "72", "64"])
        self.assertIn("its times were read as America/New_York", said)
        self.assertIn('Held back: Student 4_4 (the time of submission "maanantai', said)

    def test_canvas_has_only_a_mark(self):
        self.put({"class": {"a_11_21_lab.zip": zipped(work()), "b_LATE_12_22_lab.zip": zipped(work())},
                  "times.csv": "student,days\n12,2\n"})
        self.assertIn("by how much.\n  Held back: b_12.", self.by_course("class", status=3))
        self.assertIn("does not say by how much", self.output("index.html"))
        self.assertEqual([row[-1] for row in self.table("grades.csv")], ["held", "", "warm-up 80 (late-in-canvas)"])
        self.assertNotIn("by how much", self.by_course("class", "--times", "times.csv"))
        self.assertEqual(self.scores(), {"a_11": 80, "b_12": 72})

    def test_the_instructors_file_comes_first(self):
        self.put({"export": gradescope_export(dict.fromkeys("abcde", THREE_DAYS_LATE)),
                  "course/grade.json": '{"late": {"days": {"a": 5, "d": 4}}}',
                  "times.csv": "student;submitted;days;assignment\r\na;;0;\r\nb;2049-03-14 00:00;;\r\n"
                               "c;;1;\r\nc;;6;warm-up\r\nz;;1;\r\n".encode("utf-16")})
        said = self.by_course("export", "--times", "times.csv", "--confirm", "earlier-attempt")  # c's is punctual
        self.assertIn('row 6: "z" matches no submission', said)
        self.assertEqual(self.scores(), {"a": 80, "b": 72, "c": 0, "d": 56, "e": 64})

    def test_bad_files(self):
        self.put({"class/a": work()})
        for text, error in (("a,2\n", "the first row must name the columns"),
                            ("student,days\na,1.5\n", 'row 2: "1.5" is not a whole number'),
                            ("student,days\na,1,5\n", "row 2: it has more cells"),
                            ("student,submitted\na,3/4/2049 10:00\n", "is not a time such as"),
                            ("student,submitted\na,2049-02-30 10:00\n", "is not a time such as"),
                            ("student,days,assignment\na,1,raft\n", 'row 2: the course has no assignment "raft"')):
            self.put({"times.csv": text})
            self.assertIn(error, self.by_course("class", "--times", "times.csv", status=2))
        self.put({"times.csv": "student,days\na,1\nA,2\n"})
        self.assertIn("rows 2 and 3 disagree", self.by_course("class", "--times", "times.csv", status=3))

    def test_metadata_in_a_students_folder_gives_no_time(self):
        forged = gradescope_export({"a": "2049-01-01 00:00:00"})["assignment_12_export"]
        self.put({"class/a": forged, "other/b": work()})
        self.assertEqual(self.by_course("class", "--dry-run").count("time unknown"), 1)
        self.assertEqual(self.by_course("class/a", "other/b", "--dry-run").count("time unknown"), 2)

    def test_each_assignment_keeps_its_own_time(self):
        later = ONE_TEST.replace("warm-up", "second").replace("03-12", "04-12").replace("80", "20")
        self.put({"course": course(ONE_TEST + later), "first": gradescope_export({"a": THREE_DAYS_LATE}),
                  "next": gradescope_export({"a": "2049-04-12 12:00:00"})})
        self.assertIn("takes any of warm-up,second", self.by_course("first", labs="", status=2))
        self.by_course("first", "--assignment", "warm-up", labs="")
        self.by_course("next", labs="second")
        self.assertEqual(self.table("grades.csv")[1], ["a", "64", "20", "84", "100"])

    def test_shards_and_slurm(self):
        self.put({"course": course(WITH_SCENARIOS),
                  "export": gradescope_export({"a": THREE_DAYS_LATE, "b": THREE_DAYS_LATE}, {"b": FORGETFUL})})
        self.put_program("sbatch", SBATCH)
        self.by_course("export", "--slurm", "2", "--out", "slurm")
        self.by_course("--merge", "slurm/part.1", "slurm/part.2")
        self.assertEqual(self.scores(), {"a": 64, "b": 38.4})
        self.assertEqual(self.output("grades.csv"), self.output("../slurm/grades.csv"))
        self.assertIn("crash", self.output("hidden/b/warm-up-crash.html"))
        self.assertIn("follow a course", self.grade("--merge", "slurm/part.1", "--out", "other", status=3))


class Changes(CourseGradingTest):
    def test_points_and_dates_only_recompute(self):
        self.put({"course": course(ONE_TEST), "export": gradescope_export({"a": THREE_DAYS_LATE})})
        self.by_course("export")
        self.put({"course": course(ONE_TEST.replace("80", "50") + "extension: a +1 day\nextension: z +1 day\n")})
        said = self.by_course("export")
        self.assertIn("The course has changed", said)
        self.assertIn('course.txt:15: "z" matches no submission', said)
        self.assertNotIn("graded again", said)
        self.assertEqual(self.scores(), {"a": 45})

    def test_changed_tests_never_mix(self):
        self.put({"course": course(WITH_SCENARIOS), "class": {"a": work(), "b": work(FORGETFUL)}})
        self.by_course("class")
        self.put({"course/hidden/crash.scenario": SECRET.replace("137", "138")})
        said = self.by_course("class/a", status=3)
        self.assertIn("graded again, because the course's tests changed", said)
        self.assertIn("belong to other tests", self.output("index.html"))
        self.assertEqual(self.scores(), {"a": 80})
        self.put({"course": course(WITH_SCENARIOS.replace("hidden: hidden/crash.scenario", ""))})
        self.by_course("class/a", status=3)
        self.assertNotIn("--test crash", self.all_text("grades/students"))
        self.put({"course": course(WITH_SCENARIOS.replace("test: ", "hidden: "))})
        self.by_course("class")
        self.assertEqual(self.scores(), {"a": 80, "b": 48})
        self.assertNotIn("LOG-OF-THE-NODE", self.all_text("grades/students"))

    def test_results_with_and_without_a_course_never_mix(self):
        self.put({"course": course(ONE_TEST), "class/a": work()})
        self.by_course("class")
        self.assertIn("has results that follow a course", self.grade("class", status=3))
        self.grade("class", "--out", "plain")
        self.assertIn("was graded without a course", self.by_course("class", "--out", "plain", status=3))
        self.put({"course": course(ONE_TEST.replace("warm-up", "other"))})
        self.assertIn("warm-up, which is not an assignment", self.by_course("class", labs="other", status=3))


class Rubrics(CourseGradingTest):
    def test_weights_and_the_cap_are_by_lab(self):
        wrong = NODE.replace(b'.get("echo")', b'.get("echo") if msg["dest"] == "n1" else 0')
        self.put({"course": course(ONE_TEST.replace("parts: one", "parts: one three-nodes")), "class/a": work(wrong),
                  "grade.json": '{"labs": {"echo": 999}}', "course/grade.json": '{"tests": {"echo/one": 30}}'})
        self.assertIn("ignored ./grade.json", self.by_course("class"))
        self.assertEqual(self.scores(), {"a": 60})
        self.put({"course/grade.json": '{"safety_cap": {"echo": 25}}'})
        self.by_course("class")
        self.assertEqual(self.scores(), {"a": 20})

    def test_each_violation_is_named_and_triggers_the_cap(self):
        wrong = NODE.replace(b'.get("echo")', b'.get("echo") if msg["dest"] == "n1" else 0')
        hidden = ONE_TEST + "hidden: hidden/crash.scenario\n"
        for text, tests in ((hidden, "warm-up/crash"),
                            (ONE_TEST.replace("parts: one", "parts: one storm"), "warm-up/storm"),
                            (hidden.replace("parts: one", "parts: one storm"), "warm-up/storm, warm-up/crash")):
            self.put({"course": course(text), "class/a": work(wrong),
                      "course/hidden/crash.scenario": SECRET.replace("nodes: 1", "nodes: 3") + "go 1000\n",
                      "course/grade.json": '{"safety_cap": 10, "storms": 2}'})
            self.assertIn(f"safety violation in {tests}\n", self.by_course("class", "--seed", "1"))
            self.assertIn(f"safety violation in {tests}<", self.output("index.html"))
            self.assertIn(f"violated in {tests}.", self.output("students/a/index.html"))
            self.assertEqual(self.scores(), {"a": 8})

    def test_conflicts_are_refused(self):
        self.put({"course": course(ONE_TEST), "class/a": work()})
        for rubric, error in (({"labs": {"echo": 1}}, 'remove "labs"'), ({"late": {"off_a_day": 5}}, "late policy"),
                              ({"tests": {"echo/one": 0}}, "the weight 0"), ({"assignments": {}}, "unknown key")):
            self.put({"rubric.json": json.dumps(rubric)})
            self.assertIn(error, self.by_course("class", "--rubric", "rubric.json", status=2))
        self.assertIn('no assignment "echo"', self.by_course("class", labs="echo", status=2))
        self.assertIn("not with --scenario", self.by_course("class", "--scenario", "course/tests/restart.scenario",
                                                            status=2))
        self.assertIn("--times needs --course", self.grade("class", "--times", "x", status=2))
        self.put({"course/course.txt": HEAD + "assignment: echo\npoints: many\n"})
        self.assertIn("course.txt:9:", self.by_course("class", status=2))


if __name__ == "__main__":
    main()
