"""`dlab grade` from a platform's download to the file it imports; packages, shards, and gradebooks of 0.2.0."""
import gzip
import json
import subprocess
import zipfile

from class_fixtures import NODE, SBATCH, GradingTest, below, correct, mock_canvas, run_by, unbuildable, zipped
from harness import DLAB, ROOT, main

CANVAS_ROSTER = """Student;ID;SIS User ID;SIS Login ID;Section;Lab 1 (77)
;;;;;Manual Posting
    Points Possible;;;;;100,00
A, Student;12345;007;sa;Übung;
"B, Student";12346.0;008;sb;Übung;
C, Student;12347;009;sc;Übung;
;;;;;
"""
WORKSHEET = """Identifier,"Full name","Email address",Group,Grade,"Last modified (grade)"
"Participant 1234","Student A",a@example.org,Red,,-
"Participant 1235","Student Ü",b@example.org,Red,,"Monday, 3 March 2025, 9:00 AM"
"Participant 7","Student C",c@example.org,Blue,,-
"""
METADATA = """---
submission_1001:
  :submitters:
  - :name: Student A
    :sid: '1234'
    :email: a@example.org
  :results:
    output: |-
      :submitters:
      - :name: Forged
submission_1002:
  :created_at: 2025-03-01
  :submitters:
  - :sid: '2'
    :name: '../B''s'
    :email: b@example.org
  - :name: "Student \\u00DC"
    :email: c@example.org
"""


def late(*names):
    return json.dumps({"labs": {"echo": 40}, "late": {"off_a_day": 10, "days": dict.fromkeys(names, 3)}})


class Downloads(GradingTest):
    def test_canvas(self):
        files = {"astudent_LATE_12345_678901_lab-1.zip": zipped(correct()), "bstudent_12346_678902_echo-1.py": NODE,
                 "bstudent_12346_678903_report.pdf": "%PDF"}
        self.put({"submissions.zip": zipped(files), "canvas": files, "late.json": late("sa")})
        self.grade("submissions.zip")
        expected = [["Student", "ID", "SIS User ID", "SIS Login ID", "Section", "echo"],
                    ["    Points Possible", "", "", "", "", "100"],
                    ["astudent", "12345", "", "", "", "100"], ["bstudent", "12346", "", "", "", "100"]]
        self.assertEqual(self.table("canvas.csv"), expected)
        with mock_canvas("12345", "12346") as (url, pushed):
            self.grade("canvas", "--push", url)
        self.assertEqual((self.table("canvas.csv"), pushed), (expected, {"12345": "100", "12346": "100"}))
        roster = "Spring term\n\n" + CANVAS_ROSTER.replace("100,00", "40,00")
        for encoding in "utf-8-sig", "cp1252", "utf-16":
            self.put({"roster.csv": roster.replace("\n", "\r\n").encode(encoding)})
            said = self.grade("canvas", "--roster", "roster.csv", "--rubric", "late.json", "--assignment", "Lab 1 (77)")
            self.assertIn("Missing: C, Student (sc).", said)
            self.assertEqual(self.table("canvas.csv")[0][5:], ["Lab 1 (77)"])
            self.assertEqual(self.table("canvas.csv")[2:], [["A, Student", "12345", "007", "sa", "Übung", "28"],
                                                            ["B, Student", "12346", "008", "sb", "Übung", "40"]])

    def test_push_failures(self):
        self.put({"class/LATE_anon_x7Yz2_55_lab.zip": zipped(unbuildable())})
        with mock_canvas("anonymous_submissions/x7Yz2") as (url, pushed):
            self.assertIn("did not confirm 1 of 1 scores", self.grade("class", "--push", url + "9", status=3))
            self.grade("class", "--push", url + "/")
            self.env["CANVAS_TOKEN"] = "wrong"
            self.assertIn("check the token", self.grade("class", "--push", url, status=3))
        self.assertEqual(list(pushed.values()), ["0"])

    def test_one_refused_score_does_not_stop_the_push(self):
        self.put({"class": {f"s_{i}_{i}_lab.zip": zipped(unbuildable()) for i in (1, 2, 3, 4)}})
        with mock_canvas("4", refusing={"1": 401, "2": 403, "3": 400}) as (url, pushed):
            self.assertIn("did not confirm 3 of 4 scores", self.grade("class", "--push", url, status=3))
        self.assertEqual(pushed, {"4": "0"})

    def test_an_earlier_assignment_in_the_output_folder(self):
        raft = {"dlab.json": unbuildable()["dlab.json"].replace("echo", "raft")}
        self.put({"first": {"sa": correct(), "sb": unbuildable()}, "second": {"sa": raft, "sc": raft}})
        self.grade("first")
        self.assertIn("also has results for echo", self.grade("second", labs="raft"))
        self.assertEqual([row[3:] for row in self.table("canvas.csv")], [
            ["SIS Login ID", "Section", "raft"], ["", "", "100"], ["sa", "", "0"], ["sc", "", "0"]])
        self.grade("second", "--assignment", "Lab 2", labs="raft")
        self.assertEqual(self.table("moodle.csv")[1:], [["sa", "", "0"], ["sc", "", "0"]])
        with mock_canvas("sis_login_id:sa", "sis_login_id:sb", "sis_login_id:sc") as (url, pushed):
            said = self.grade("--merge", "grades", "--push", url, labs="echo,raft", status=3)
        self.assertRegex(said, "(?s)no work for another exported lab.*Left out: sb.*--labs echo .*Left out: sc")
        self.assertEqual(pushed, {"sis_login_id:sa": "100"})

    def test_a_renamed_submission_replaces_the_earlier_one(self):
        self.put({"first/sa": unbuildable(), "second/a@example.org": correct(), "late.json": late("Student A"),
                  "roster.csv": "Name,Username,Email address\nStudent A,sa,a@example.org\n"})
        self.grade("first")
        said = self.grade("second", "--roster", "roster.csv", "--rubric", "late.json")
        self.assertIn('"a@example.org" replaces "sa"', said)
        self.assertEqual(self.table("moodle.csv")[1:], [["", "a@example.org", "28"]])
        self.assertEqual(self.scores(), {"a@example.org": 28})
        self.assertIn("attempt 2 counts", self.output("index.html"))

    def test_accents_and_grouped_digits_in_a_roster(self):
        names = ["Student U\u0308", "student \u00e9", "Student E\u0302\u0303x"]
        self.put({"class": dict.fromkeys(names, unbuildable()),
                  "roster.csv": "Student;ID;SIS User ID;Email\n-;-;-;-\n\u00dc, Student;1.001;20,250,001;\n"
                                "\u00c9, Student;1 002;20.250.002;\n\u1ec4x, Student;1003;3;\n"})
        self.assertNotIn("matches no", self.grade("class", "--roster", "roster.csv"))
        self.assertEqual(sorted(row[1:3] for row in self.table("canvas.csv")[2:]),
                         [["1001", "20250001"], ["1002", "20.250.002"], ["1003", "3"]])

    def test_moodles_maximum_grade(self):
        self.put({"class/Student A_1_assignsubmission_file": unbuildable(), "rubric.json": '{"labs": {"echo": 12.5}}',
                  "sheet.csv": 'Identifier,Full name,Maximum grade,Grade can be changed\n'
                               'Participant 1,Student A,"12,50",Yes\n'})
        said = self.grade("class", "--roster", "sheet.csv", status=3)
        self.assertFalse((self.folder / "grades/moodle-worksheet.csv").exists())
        self.assertIn("maximum grade of 12.5, but the scores are out of 100", said)
        self.assertIn('{"labs": {"echo": 12.5}} in ./grade.json', said)
        said = self.grade("class", "--roster", "sheet.csv", "--rubric", "rubric.json")
        self.assertRegex(said, "(?s)For Moodle, .*/moodle-worksheet.csv.*/moodle-feedback.zip")
        self.assertNotIn("canvas.csv", said)
        self.assertNotIn("Warning", said)

    def test_moodle(self):
        files = {"Student A_1234_assignsubmission_file/lab.zip": zipped(below("lab", correct())),
                 "Student A_1234_assignsubmission_onlinetext_/onlinetext.html": "",
                 "Student Ü_1235_assignsubmission_file_echo.py": NODE}
        self.put({"moodle": files, "moodle.zip": zipped(files), "sheet.csv": WORKSHEET})
        self.grade("moodle")
        self.assertEqual(self.table("moodle-worksheet.csv"), [
            ["Identifier", "Full name", "Last modified (grade)", "Grade"],
            ["Participant 1234", "Student A", "", "100"], ["Participant 1235", "Student Ü", "", "100"]])
        self.grade("moodle.zip", "--roster", "sheet.csv")
        self.assertEqual(self.table("moodle-worksheet.csv")[2][2], "Monday, 3 March 2025, 9:00 AM")
        self.assertEqual(self.table("moodle.csv")[1:], [["", "a@example.org", "100"], ["", "b@example.org", "100"]])

    def test_a_moodle_group_number_is_not_a_participant(self):
        self.put({"moodle/Red_7_assignsubmission_file": unbuildable(),
                  "moodle/Renamed_1234_assignsubmission_file": unbuildable(), "sheet.csv": WORKSHEET})
        self.grade("moodle", "--roster", "sheet.csv")
        self.assertEqual([row[0] for row in self.table("moodle-worksheet.csv")[1:]],
                         ["Participant 1234", "Participant 1235"])

    def test_gradescope_export(self):
        files = {**below("submission_1001", correct()), **below("submission_1002", unbuildable()),
                 "submission_metadata.yml": METADATA}
        self.put({"export.zip": zipped(below("assignment_1_export", files)), "export": files})
        for path in "export.zip", "export":
            self.grade(path)
            self.assertEqual(self.scores(), {"Student A": 100, "submission_1002": 0})
        self.assertEqual([row[0] for row in self.table("canvas.csv")[2:]], ["Student A", "../B's", "Student Ü"])
        self.assertEqual([row[:2] for row in self.table("moodle.csv")[1:]], [["", f"{x}@example.org"] for x in "abc"])

    def test_classroom(self):
        self.put({"class": {"lab-1-sa": correct(), "Team #3": unbuildable(), "other-sb": unbuildable()},
                  "late.json": late("sa", "sb"), "hw.zip": zipped(below("hw-submissions/hw-s-a", correct())),
                  "roster.csv": '"identifier","github_username","github_id","name"\n"a@example.org","S-A","1",""\n'})
        self.assertIn('late.days: "sb" matches no submission', self.grade("class", "--rubric", "late.json"))
        self.assertEqual(self.scores()["lab-1-sa"], 28)
        self.assertIn('href="students/Team%20%233/index.html"', self.output("index.html"))
        self.assertIn("Late deduction: 12 of the 40 points", self.output("students/lab-1-sa/index.html"))
        self.assertIn("a@example.org", self.grade("hw.zip", "--roster", "roster.csv", "--dry-run"))

    def test_ambiguous_and_damaged_rosters(self):
        self.put({"class": dict.fromkeys(["student a", "sb", "b@example.org", "unknown"], unbuildable()),
                  "roster.csv": "First name,Last name,Username,Email address\nStudent,A,a1,a1@example.org\n"
                                "Student,A,a2,a2@example.org\nStudent,B,sb,b@example.org\n"})
        said = self.grade("class", "--roster", "roster.csv", status=3)
        for warning in '"student a" matches several', '"unknown" matches no student', "belong to the same student":
            self.assertIn(warning, said)
        self.assertEqual(self.table("moodle.csv")[1:], [])
        for text, error in {CANVAS_ROSTER.replace("007", "1,23E+11"): "row 4", "a,b\n1,2\n": "header row",
                            'ID,Name\n1,"Student': "closing quote", "PK\3\4\0": "save it as CSV"}.items():
            self.put({"roster.csv": text})
            self.assertIn(error, self.grade("class", "--roster", "roster.csv", status=2))


class Services(GradingTest):
    def autograde(self):
        subprocess.run(["sh", self.folder / "autograder/run_autograder"], env=self.env, check=True, capture_output=True)
        return json.loads((self.folder / "autograder/results/results.json").read_text())

    def test_gradescope_autograder(self):
        self.put({"late.json": late("a@example.org"), "autograder/submission/report.pdf": "",
                  "autograder/submission_metadata.json": '{"users": [{"email": "a@example.org", "sid": null}]}'})
        self.put({"a.deb": "!<arch>\ndebian-binary"})
        self.grade("--package", "gradescope", "a.deb", "--languages", "python", "--rubric", "late.json", "--out", ".")
        with zipfile.ZipFile(self.folder / "autograder.zip") as files:
            self.assertLessEqual({"setup.sh", "dlab_package.deb"}, set(files.namelist()))
            files.extract("run_autograder", self.folder / "autograder")
            files.extract("grade.json", self.folder / "autograder/source")
        self.put_program("dlab", "exit 3")
        self.assertIn("autograder stopped", self.autograde()["output"])
        self.put_program("dlab", f'exec "{DLAB}" "$@" --box {self.box}')
        self.assertIn("Not graded: found no code", self.autograde()["output"])
        self.put({"autograder/submission/lab": correct()})
        self.assertEqual(self.autograde()["score"], 28)
        (self.folder / "autograder/grades").rename(self.folder / "grades")
        self.grade("autograder/submission", "--forget", "rubric")
        self.assertEqual(json.loads(self.output("students/submission/results.json"))["score"], 100)

    def test_unreadable_metadata_gives_no_score(self):
        self.put({"autograder/submission": correct(), "autograder/submission_metadata.json": '{"users": ['})
        self.assertIn("submission_metadata.json", self.grade("autograder/submission", status=2))

    def test_github_ignores_the_students_rubric(self):
        self.put({"late.json": late("student-a"), "repo": {**unbuildable(), "grade.json": '{"labs": {"echo": 999}}'}})
        self.grade("--package", "actions", "--rubric", "late.json", "https://example.org/dlab.deb", storms=())
        self.assertRegex(self.output("dlab.yml"),
                         """(?s)RUBRIC: '{"labs":{"echo":40}}'.*apt-get update.*--rubric /tmp/rubric.json""")
        self.assertIn("0 of 100 points", self.grade(".", cwd="repo"))
        self.assertNotIn("graded again", self.grade(".", cwd="repo"))

    def test_slurm(self):
        self.put({"class": {"sb": correct(), "sc": unbuildable()}, "late.json": late("sb")})
        self.put_program("sbatch", SBATCH)
        self.grade("class", "--slurm", "2", "-j", "3", "--rubric", "late.json")
        self.assertEqual(self.scores(), {"sb": 28, "sc": 0})
        self.assertIn("28 of 40 points", self.output("students/sb/index.html"))
        self.assertRegex(self.output("../sbatch-arguments"),
                         "--cpus-per-task=3 .* --jobs 3 --storms 7 --rubric late.json")
        self.put({"class": {"sa": {}, "sb": unbuildable(), "sc": correct()}})  # moves both to the other shard
        self.assertIn("sa: the submission contains no files", self.grade("class", "--slurm", "2", status=3))
        self.assertEqual(self.scores(), {"sb": 0, "sc": 40})
        self.put_program("sbatch", "exit 1")
        self.assertIn("3 of 3 submissions could not be graded", self.grade("class", "--slurm", "2", status=3))

    def test_regrade(self):
        self.put({"class": dict.fromkeys(["sa", "sb"], run_by("python3", "echo/echo.py", build=["compiler"]))})
        self.put_program("sbatch", SBATCH)
        self.box = "none"  # the sandbox would hide the compiler
        self.put_program("compiler", "exit 1")
        self.grade("class", "--slurm", "1")
        self.put_program("compiler", "exit 0")
        self.assertIn('no submission is named "sc"', self.grade("class", "--regrade", "sc", status=2))
        self.grade("class", "--slurm", "1", "--regrade", "sa")
        self.assertEqual(self.scores(), {"sa": 100, "sb": 0})

    def test_seed_range(self):
        self.put({"class/sa": unbuildable()})
        self.grade("class", "--seed", "1000000000000000000")
        self.grade("class", "--seed", "99999999999999999999", status=2)


class Formats(GradingTest):
    def old_gradebook(self, folder):
        """Written by dlab 0.2.0 with --labs echo -n 1 --seed 7, next to the grades.csv that it produced."""
        old = ROOT / "tests/golden/gradebook-0.2.0"
        self.put({f"{folder}/grades.db": gzip.decompress((old / "grades.db.gz").read_bytes())})
        return (old / "grades.csv").read_text().splitlines()

    def test_migration_keeps_every_result(self):
        table, rows = self.old_gradebook("old"), "SELECT * FROM grades ORDER BY who, n"
        before = [row[1:] for row in self.query("old", rows)]
        self.assertIn("cstudent_12_34_echo.py: it is neither", self.grade("--merge", "old", status=3))
        self.grade("--out", "old", status=3)
        for folder in "old", "grades":
            self.assertEqual([row[1:-1] for row in self.query(folder, rows)], before)
            self.assertEqual(self.query(folder, "PRAGMA user_version"), [(7,)])
        self.assertTrue((self.folder / "old/grades-format-1.db").exists())
        self.assertEqual(self.output("grades.csv").splitlines(), [line for line in table if "cstudent" not in line])

    def test_grading_continues_in_an_old_gradebook(self):
        self.old_gradebook("grades")
        self.put({"class/cstudent_12_34_echo.py": NODE})
        self.assertIn("Held back: student-a, student-b", self.grade("class", status=3))
        self.assertEqual({row[0]: row[-1] or row[1] for row in self.table("grades.csv")[1:]},
                         {"cstudent_12": "100", "student-a": "echo 100 (other-build)",
                          "student-b": "echo 0 (other-build)"})
        self.assertNotIn("Not graded", self.output("index.html"))
        self.assertIn(("seed", "7"), self.query("grades", "SELECT * FROM begun"))
        self.query("grades", "PRAGMA user_version = 8")
        self.assertIn("upgrade dlab", self.grade("class", status=3))

    def test_rubric_versions_and_former_test_names(self):
        self.put({"class/sa/dlab.json": unbuildable()["dlab.json"].replace("echo", "raft-kv"),
                  "grade.json": '\ufeff{"format": 1, "tests": {"raft-kv/basic": 77}}'})
        self.grade("class", labs="raft-kv")
        tests = json.loads(self.output("students/sa/results.json"))["tests"]
        self.assertEqual([test["name"] for test in tests if test["max_score"] == 77], ["raft-kv map-basic"])
        self.put({"grade.json": '{"format": 2}'})
        self.assertIn("newer dlab", self.grade("class", status=2))


if __name__ == "__main__":
    main()
