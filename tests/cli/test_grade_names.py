"""`dlab grade` keeps track of who submitted what, and treats names as text."""
import json
import re
from xml.etree import ElementTree

from class_fixtures import NODE, GradingTest, below, correct, run_by, unbuildable
from harness import main

UUID = "5d2f8c1a-7b3e-4c90-a6d4-19e0b7f3c255"
ROSTER_COLUMNS = ["identifier", "name", "student_number", "login", "email", "section"]


class Rosters(GradingTest):
    def test_the_identifier_of_a_classroom_roster_is_in_every_table(self):
        self.put({"repos": dict.fromkeys(["hw2-blue-otter", "hw2-k9000", "hw2-third", "hw2-unknown"], unbuildable()),
                  "roster.csv": '"identifier","github_username","github_id","name"\n'
                                '"Student One","blue-otter","71","otter"\n"Student Two","k9000","72",""\n'
                                '"s3","third","73","Student Two"\n```\n',
                  "grade.json": '{"late": {"off_a_day": 10, "days": {"otter": 1, "Student Two": 2}}}'})
        said = self.grade("repos", "--roster", "roster.csv")
        self.assertEqual(self.table("grades.csv"), [
            ["submission", "echo", "total", "of", *ROSTER_COLUMNS],
            ["hw2-blue-otter", "0", "0", "100", "Student One", "Student One", "", "", "", ""],
            ["hw2-k9000", "0", "0", "100", "Student Two", "Student Two", "", "", "", ""],
            ["hw2-third", "0", "0", "100", "s3", "", "", "s3", "", ""],
            ["hw2-unknown", "0", "0", "100", "", "", "", "", "", ""]])
        for name in "canvas.csv", "moodle.csv":
            self.assertEqual([row[0] for row in self.table(name) if row[0].lower().startswith(("student ", "s3"))],
                             ["Student One", "Student Two", "s3"])
        self.assertRegex(self.output("index.html"), "(?s)>Student One<.*>Student Two<.*>s3<")
        self.assertNotIn(">otter<", self.output("index.html"))
        self.assertEqual(dict(re.findall(r"hw2-(\S+) .*late: (\d+)", said)), {"blue-otter": "10", "k9000": "20"})
        self.assertEqual(re.findall(r"(?:Warning|Note): (.*?)(?:\. If|\n)", said), [
            'roster.csv: ignored the column "github_id"', 'submission "hw2-unknown" matches no student in the roster'])
        table = self.table("grades.csv")
        self.grade("--merge", "grades")
        self.assertEqual(self.table("grades.csv"), table)
        self.grade("--forget", "roster")
        self.assertEqual(self.table("grades.csv")[0], ["submission", "echo", "total", "of"])

    def test_groups_formulas_and_spreadsheet_errors(self):
        self.put({"class": dict.fromkeys(["Red", "sc"], unbuildable()),
                  "roster.csv": "Name,Username,ID number,Group\nStudent A,sa,1,Red\nStudent B,sb,2,Red\n"
                                "=Student C,sc,#N/A,\nStudent B,sb,2,Red\n"})
        self.assertNotIn("Warning: \"", self.grade("class", "--roster", "roster.csv"))
        self.assertEqual([row[4:8] for row in self.table("grades.csv")[1:]],
                         [["1; 2", "Student A; Student B", "1; 2", "sa; sb"], ["sc", "'=Student C", "", "sc"]])

    def test_empty_and_oversized_rosters(self):
        self.put({"class/sa": unbuildable(), "empty.csv": "", "large.csv": "ID\n" + " " * (16 << 20)})
        self.assertIn("the file is empty", self.grade("class", "--roster", "empty.csv", status=2))
        self.assertIn("longer than 16777216 bytes", self.grade("class", "--roster", "large.csv", status=2))


class Downloads(GradingTest):
    def test_canvas_renames_repeated_uploads(self):
        node = b"import wire\n" + NODE
        self.put({"class": {"a_11_701_echo.py": node, f"a_11_702_wire-{UUID}.py": "",
                            "b_12_703_echo.py": node, "b_12_704_wire-3.py": ""},
                  "more": {f"c_13_705_echo-{UUID}.py": NODE,
                           f"c_13_706_dlab-{UUID}.json": run_by("python3", "-u", "echo.py")["dlab.json"],
                           "d_14_707_echo-2.v1.py": NODE, "e_15_708_echo-1.2.py": NODE}})
        self.grade("class")
        self.assertEqual(self.scores(), {"a_11": 100, "b_12": 100})
        self.assertCountEqual(re.findall(r'"run":\["python3",(.*)\]', self.grade("more", "--dry-run")),
                              ['"-u","echo.py"', '"echo.v1.py"', '"echo-1.2.py"'])

    def suspects(self, names, *options):
        folder = f"class{len(list(self.folder.iterdir()))}"
        self.put({folder: dict.fromkeys(names, {"echo.py": ""})})
        said = self.grade(folder, "--dry-run", *options)
        self.assertIn(f"Found {len(names)} submissions", said)
        return sorted(sorted(re.findall('"(.*?)"', line)) for line in said.splitlines() if "look like attempts" in line)

    def test_attempts_of_one_student(self):
        classes = [
            [["101-77 - Student A - Mar 1, 2025 930 AM", "101-77 - Student A - Mar 2, 2025 1159 PM - lab"],
             ["102-77 - Student A - Mar 1, 2025 930 AM"],
             ["a@example.org_1_handin", "a@example.org_2_handin"], ["b@example.org_1_handin"],
             ["sa", "sa (1)", "SA_final_v2"], ["sb", "sb-2"], ["sc_attempt1", "sc_attempt2"], ["sd"], ["sd2"],
             ["se_2025-03-01T09-30-00", "se_2025-03-02T10-00-00"], ["2025-03-01_sf", "2025-03-02_sf"]],
            [["sa_1", "sa_2"], ["sb_1"], ["sc_1"]],
            [["Lab_1_12345_attempt_2025-03-01-09-30-00_a"], ["Lab_1_12346_attempt_2025-03-01-09-30-00_a"]],
        ]
        for students in classes:
            self.assertEqual(self.suspects(sum(students, [])), sorted(sorted(s) for s in students if len(s) > 1))

    def test_ordinary_classes_get_no_warning(self):
        classes = [
            [f"student-{i}" for i in range(1, 13)], ["team 1", "team 2"], ["red_1", "red_2", "blue_1", "blue_2"],
            ["lab", "lab (1)", "lab (2)", "lab (3)"],
            ["jsmith", "jsmith2", "20250301", "20250302", "smith_12", "smith_47", "li-wei", "wei-li", "student-v",
             "student-a", "hw1_2025-03-01_sa", "hw1_2025-03-01_sb", "sc_final", "sd_final", "submission_1001",
             "submission_1002"],
        ]
        for names in classes:
            self.assertEqual(self.suspects(names), [])
        self.put({"roster.csv": "Username\nsa\nsa-2\n"})
        self.assertEqual(self.suspects(["sa", "sa-2"], "--roster", "roster.csv"), [])


class Formats(GradingTest):
    def test_markup_in_a_name_stays_text(self):
        name = "<h1>big"
        failing = run_by("bin/echo", build=["sh", "-c", "echo '<h1>big]]>&'; exit 1"])
        self.put({"class": {name: below(name, failing)}, "roster.csv": f"Name,Username\n{name} A,{name}\n"})
        self.env["CLASSROOM"] = name
        self.grade("class", "--roster", "roster.csv")
        results = json.loads(self.output(f"students/{name}/results.json"))
        self.assertIn(f"found the work in {name}/", results["output"])
        self.assertIn(name, results["tests"][0]["output"])
        for key in "output_format", "test_output_format", "test_name_format":
            self.assertEqual(results[key], "text")
        suite = ElementTree.fromstring(self.output(f"students/{name}/junit.xml"))
        self.assertEqual((suite.get("name"), suite.find("testcase/failure").text), (name, "<h1>big]]>&\n"))
        self.assertEqual(json.loads(self.output(f"students/{name}/autolab.json")), {"scores": {"echo": 0}})
        self.assertEqual(json.loads(self.output(f"students/{name}/result.json"))["classroom"], name)
        for page in "index.html", f"students/{name}/index.html":
            self.assertIn("&lt;h1&gt;big", self.output(page))
            self.assertNotIn(name, self.output(page))

    def test_a_malformed_version_is_not_called_newer(self):
        self.put({"class/sa": {**correct(), "dlab.json": '{"format": "1", "labs": {}}'}})
        self.assertIn('"format" must be a number without quotes', self.grade("class", "--dry-run"))
        for value, message in {'"1"': "number without quotes", "0": "positive integer", "1.5": "positive integer",
                               "null": "positive integer"}.items():
            self.put({"grade.json": f'{{"format": {value}}}'})
            said = self.grade("class", status=2)
            self.assertIn(f'"format" must be a {message}', said)
            self.assertNotIn("newer", said)

    def test_a_rubrics_error_names_the_cause(self):
        self.put({"class/sa": unbuildable()})
        for text, message in {"\n": "the file is empty", '{"labs": {"echo": 1,}}': "trailing commas",
                              "// Lab 1\n{}": "no comments", "{\u201clabs\u201d: {}}": "straight quotes",
                              '{"labs": {"echo": "60"}}': "without quotes",
                              '{"safety_cap": "50%"}': "or a unit"}.items():
            self.put({"grade.json": text})
            self.assertIn(message, self.grade("class", status=2))

    def test_the_workflow(self):
        for url, line in {"https://example.org/dlab.deb\n": "https://example.org/dlab.deb",
                          "https://example.org/a #it's.deb": "'https://example.org/a #it''s.deb'"}.items():
            self.grade("--package", "actions", url)
            self.assertIn(f"\n  PACKAGE: {line}\n  SEEDS: 1\n", self.output("dlab.yml"))
        versions = dict(re.findall(r"uses: actions/(\S+)@v(\d+)", self.output("dlab.yml")))
        self.assertEqual(set(versions), {"checkout", "upload-artifact"})
        self.assertGreaterEqual(min(map(int, versions.values())), 6, "older versions need Node.js 20")
        self.assertIn("on one line", self.grade("--package", "actions", "https://example.org/\non: x", status=2))


if __name__ == "__main__":
    main()
