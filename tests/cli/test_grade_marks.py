"""Marks and times as people type them, and what the gradebook gives out for each assignment."""
import html
import re
import subprocess

from harness import main
from term_fixtures import GOOD, UNREADABLE, TermTest, course, export

COURSE = course(one="manual: report 5\nmanual: code-style 3")


class Marks(TermTest):
    def setUp(self):
        super().setUp()
        self.put({**COURSE, "class": export("one", ("a", 0, GOOD), ("b", 30, GOOD))})
        self.dlab("class", "--course", "course", "--labs", "one", "--confirm", "missing-points")

    def adjust(self, text, labs="one", status=0):
        self.put({"marks.csv": text})
        return self.dlab("--labs", labs, "--adjust", "marks.csv", status=status)

    def scores_on_page(self, student):
        page = self.output(f"students/{self.term('folder')[student]}/index.html")
        table = re.search(r'<table id="scores"(.*?)</table>', page, re.S)[1]
        return [[html.unescape(re.sub("<.*?>", "", cell)) for cell in re.findall("<td.*?>(.*?)</td>", row)]
                for row in table.splitlines()[2:]]

    def test_a_column_for_each_item(self):
        said = self.adjust("Name;Email;Section;Report (5);Code style / 3;Total;Comment\n"
                           "Pupil A;a@example.org;2;4,333333333;2,125;6,46;\n"
                           "Pupil B;b@example.org;2;;1,0E+00;1;no report\n"
                           ";Average;;4,33;1,56;3,73;\n", status=3)
        self.assertIn("Held back: Pupil B (report).", said)
        self.assertIn('ignored the columns "Name", "Section", "Total"', said)
        self.assertEqual(self.term("one"), {"a": "16.46", "b": "held"})

    def test_the_students_copy_leaves_marks_out_until_the_course_is_back(self):
        self.adjust("Email,Report,Code style\na@example.org,4,0\nb@example.org,2,0\n")
        subprocess.run([self.program, "new", "work", "--course", "course"], cwd=self.folder, env=self.env, check=True,
                       capture_output=True)
        said = self.dlab("--course", "work/.course/1", "--labs", "one", status=3)
        self.assertRegex(said, "one: the students' copy of the course leaves out .* manual points")
        self.dlab("class", "--course", "course", "--labs", "one")
        self.assertEqual(self.term("one"), {"a": "14", "b": "10"})

    def test_a_score_column_sets_the_score(self):
        self.adjust("Email,Score,Comment\na@example.org,7.5,oral exam\nb@example.org,3,\n", labs="two")
        self.assertEqual(self.term("two"), {"a": "7.5", "b": "3"})
        self.adjust("Email,Item,Mark,Feedback\na@example.org,Report,4,\na@example.org,code-style,0,\n", status=3)
        self.assertEqual(self.term("one")["a"], "14")

    def test_an_unknown_heading_never_gives_extra_credit(self):
        for text, error in {
                "student,itme,points,reason\na,report,4,r": '"itme" is unknown; did you mean "item"',
                "student,Part,points,reason\na,reprot,4,r": '"Part" is unknown.*added to the score',
                "student,asignmnet,item,points,reason\na,two,score,4,r": 'did you mean "assignment"',
                "student,item,pionts,reason\na,report,4,r": 'did you mean "points"',
                "email,Reprot,Code style\na@example.org,4,2": 'no item for the column "Reprot"',
                "email,Score,Comment\na@example.org,4,r": "could be the whole score of one, or the mark for report",
                "email,Report\na@example.org,4/5": 'row 2: Report: "4/5" is not a number',
                "email,Comment\na@example.org,good": "no column has points"}.items():
            self.assertRegex(self.adjust(text, status=2), error)
        self.assertIn('"kind" is unknown', self.adjust("student,kind,points,reason\na,score,4,r", "two", 2))
        self.assertEqual(self.term("one"), {"a": "10", "b": "8"})

    def test_three_decimals_are_refused_if_thousands_are_possible(self):
        self.put(course(one="manual: report 2000"))
        self.assertIn("thousands separator", self.adjust('student,report\na,"1,250"', status=2))

    def test_twelve_hour_times(self):
        self.put({"course/course.txt": COURSE["course/course.txt"].replace("03-12 23:59", "03-12 11:59 PM"),
                  "times.csv": "Email,Date,Time\na@example.org,3/13/2049,12am\nb@example.org,3/12/2049,11:59 PM\n"})
        self.dlab("--times", "times.csv")
        self.assertEqual(self.term("one"), {"a": "9", "b": "10"})
        for text, error in {"student,submitted\na,2049-03-12 13:00 PM": "time of day is invalid",
                            "student,days,asignment\na,1,two": 'did you mean "assignment"'}.items():
            self.put({"times.csv": text})
            self.assertIn(error, self.dlab("--times", "times.csv", status=2))

    def test_exports_have_only_the_chosen_assignments(self):
        self.put({"second": export("two", ("a", 0, GOOD), ("b", 0, GOOD), first=3)})
        self.dlab("second", "--labs", "two")
        for labs in "two", "one", "one,two":
            self.dlab("--labs", labs)
            self.assertEqual(self.table("canvas.csv")[0][5:], labs.split(","))
            self.assertEqual(self.table("moodle.csv")[0][2:], labs.split(","))

    def test_a_students_page_begins_with_each_assignments_score(self):
        self.assertEqual(self.scores_on_page("a"), [["one", "10", "", "", "10 of 18 points"]])
        self.put({"second": export("two", ("a", 0, UNREADABLE), ("b", 0, GOOD), first=3)})
        self.dlab("second", "--labs", "two", status=3)
        self.adjust("student,item,points,reason\nb,report,4.5,\nb,code-style,0,\nb,,-1,copied\n", status=3)
        self.assertEqual(self.scores_on_page("b"), [["one", "14.5", "-2", "-1", "11.5 of 18 points"],
                                                    ["two", "10", "", "", "10 of 10 points"],
                                                    ["Total", "24.5", "-2", "-1", "21.5 of 28 points"]])
        self.assertEqual(self.scores_on_page("a")[1], ["two", "", "", "", "not graded"])


if __name__ == "__main__":
    main()
