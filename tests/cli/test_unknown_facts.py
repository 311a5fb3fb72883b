"""In generated terms, each read from Canvas fails in turn, and each cell that dlab parses is garbled in turn. Every
exported score must be that of the model, and a run that lacks one must say so.

The default is a sample of each table. DLAB_SOAK=1 runs all of it."""
import collections
import copy
import csv
import io
import itertools
import re
import shutil

import test_platform_term as terms
from canvas_server import NOT_FOUND, UNAUTHORIZED, Canvas
from class_fixtures import zipped
from harness import SOAK, main
from moodle_site import Moodle
from term_fixtures import export

USERS, SAMPLE = list(range(101, 107)), 5
FAILURES = {"unavailable": (503, {}, ("Retry-After", "3600")), "unauthorized": UNAUTHORIZED, "not found": NOT_FOUND,
            "login page": (200, "<title>Log in</title>"), "cut off": (200, '[{"id": 1')}
CANVAS_FIELDS = """id user_id grader_id group_category_id published excused late grade_group_students_individually
    points_possible score entered_score points_deducted seconds_late attempt due_at cached_due_date submitted_at
    late_policy_status grading_type submission_history submission_comments attachments users user group login_id
    sis_user_id name graded_at late_policy late_submission_deduction_enabled""".split()
GARBLES = {"spreadsheet error": lambda text: "#VALUE!", "other word": lambda text: "xyzzy",
           "letters for digits": lambda text: re.sub(r"\d", "x", text)}


def with_garbled_field(value, field):
    if isinstance(value, dict):
        return {key: "xyzzy" if key == field else with_garbled_field(item, field) for key, item in value.items()}
    return [with_garbled_field(item, field) for item in value] if isinstance(value, list) else value


def garbled_cells(text):
    """Yields a description and the table. An optional column cannot be missed, so its heading stays."""
    rows = list(csv.reader(io.StringIO(text)))
    for row, column, garble in itertools.product(range(len(rows)), range(len(rows[0])), GARBLES):
        changed, file = copy.deepcopy(rows), io.StringIO()
        changed[row][column] = GARBLES[garble](rows[row][column])
        if changed != rows and rows[row][column] not in ("Due date", "Cut-off date", "one (2)"):
            csv.writer(file).writerows(changed)
            yield f"row {row}, {rows[0][column]}: {garble}", file.getvalue()


class UnknownFacts(terms.CanvasTerm):
    test_terms = None

    def begin(self, seed):
        super().begin(seed)
        self.users, self.out = USERS, "grades"

    def cache_results(self, download):
        """Each case starts from a gradebook with the tests' results, but without times or a roster."""
        self.put({"class.zip": zipped(download)})
        self.grade_term("class.zip", "--labs", "one", status=(0, 3))
        (self.folder / "grades").rename(self.folder / "cached")

    def grade_case(self, *words):
        shutil.rmtree(self.folder / "grades", ignore_errors=True)
        self.put({"grades/grades.db": (self.folder / "cached/grades.db").read_bytes()})
        return self.grade_term("--labs", "one", *words, status=(0, 2, 3))

    def exported(self, file, *columns):
        """Maps users to scores. A platform knows a row by the first of these columns that has a user's ID."""
        scores = {}
        for row in self.rows(file) if (self.folder / "grades" / file).exists() else []:
            found = re.search(r"10\d", " ".join(row[column] for column in columns))
            if found:
                scores[int(found[0])] = float(list(row.values())[-1])
        return scores

    def check_table(self, cases, run, right):
        """`run(case)` returns dlab's output and the exported scores. `right` lacks the users who must get none."""
        counts, cases = collections.Counter(), list(cases)
        for name, case in cases if SOAK else self.random.sample(cases, SAMPLE):
            with self.subTest(name):
                said, scores = run(case)
                self.assertEqual(scores, {user: right.get(user) for user in scores}, said)
                if scores != right:
                    self.assertRegex(said, "dlab( grade)?: |no submission")
                counts.update(cases=1, right=len(scores), withheld=len(right) - len(scores))
        print(f"          {dict(counts)}")

    # Canvas

    def canvas_term(self, seed, groups=False, individually=False):
        """Returns the model and the right scores. One student is excused, and one has a score from Canvas."""
        self.begin(seed)
        model = self.open("one", self.new_groups(1) if groups else None, individually)
        self.events(model, 1)
        model.graded, canvas = model.submitted, model.canvas
        canvas.excuse(106)
        entered = canvas.set_score(105, 0.25)
        self.cache_results(canvas.download(lambda file: zipped(terms.WORK[model.kinds[file]][0])))
        return model, {user: model.score(user) for user in USERS if user not in {*canvas.excused, *entered}}

    def check_canvas(self, canvas, right, push=True):
        state = {name: getattr(canvas, name) for name in ("scores", "excused", "graders", "comments")}
        reads = []

        def run(change):
            """`change(number, reply)` gives the reply to each read before the first score."""
            def serve_changed(request, body):
                reply = Canvas.serve(canvas, request, body)
                if request.command != "GET" or canvas.steps["grade"]:
                    return reply
                reads.append(request.path)
                return change(len(reads) - 1, reply)
            reads.clear()
            vars(canvas).update(copy.deepcopy(state), serve=serve_changed, steps=collections.Counter())
            said = self.grade_case("class.zip", "--times", canvas.url, *["--push", canvas.url] * push)
            pushed = dict(canvas.scores.items() - state["scores"].items())
            return said, pushed if push else self.exported("canvas.csv", "ID")

        def failing(number, failure):
            return lambda n, reply: failure if n == number else reply

        def garbling(field):
            return lambda n, reply: (reply[0], with_garbled_field(reply[1], field), *reply[2:])

        self.assertEqual(run(lambda n, reply: reply)[1], right)
        self.check_table([(f"read {number}, {path}: {name}", failing(number, failure))
                          for number, path in enumerate(reads) for name, failure in FAILURES.items()
                          if not (path.endswith("late_policy") and failure is NOT_FOUND)], run, right)
        self.check_table([(field, garbling(field)) for field in CANVAS_FIELDS], run, right)

    def test_a_push_to_groups(self):
        model, right = self.canvas_term(1, groups=True)
        self.check_canvas(model.canvas, right)

    def test_a_push_to_other_points(self):
        model, _ = self.canvas_term(2, groups=True, individually=True)
        model.canvas.settings["points_possible"] = 100
        self.check_canvas(model.canvas, {})

    def test_canvas_with_a_late_policy(self):
        model, right = self.canvas_term(4)
        model.canvas.late_percent = 10
        on_time = {user: right[user] for user in right if model.kept(user, model.extensions) == 1}
        self.assertTrue(0 < len(on_time) < len(right))
        for push in False, True:
            self.check_canvas(model.canvas, on_time, push)

    # Files

    def late_term(self, seed, groups=False):
        """The first three students are late with correct work, and the first two of them have extensions."""
        self.begin(seed)
        model = terms.Model("one", USERS, self.new_groups(101) if groups else None)
        list(self.submissions(model, 1))
        for user in USERS[:3]:
            model.submitted.update(dict.fromkeys(model.team(user), (self.random.randint(50, 90), "good")))
        model.graded, model.extensions = model.submitted, {101: 48, 102: 24}
        return model, {user: model.score(user) for user in USERS}

    def check_file(self, text, words, export_columns, right):
        def run(table):
            self.put({"file.csv": table})
            return self.grade_case(*words, "file.csv"), self.exported(*export_columns)
        self.assertEqual(run(text)[1], right)
        self.check_table(garbled_cells(text), run, right)

    def check_moodle(self, model, right):
        site = Moodle({user: user for user in USERS}, model.groups, maximum=terms.POINTS, due=model.time(0))
        site.group_names = dict(zip(site.group_names, ["Lab 1 Team 2", "Lab 2 Team 1", "TCP/IP"]))
        for user, (hours, kind) in model.submitted.items():
            site.submit(user, model.time(hours), terms.WORK[kind][0])
        site.extensions[101], site.overrides[102], site.scores[106] = model.time(48), model.time(24), 0.25
        del right[106]
        self.cache_results({f"{name}/lab.zip": zipped(files) for name, files in site.download().items()})
        self.check_file(site.worksheet(), ["--roster"], ["moodle-worksheet.csv", "Identifier"], right)

    def test_moodles_worksheet(self):
        self.check_moodle(*self.late_term(5))

    def test_moodles_worksheet_with_groups(self):
        self.check_moodle(*self.late_term(6, groups=True))

    def extend_in_course(self, model, name):
        lines = "".join(f"extension: {name.format(user)} {model.time(hours):%F %R}\n"
                        for user, hours in model.extensions.items())
        self.put({"course/course.txt": terms.COURSE.replace("\n\n", f"\n{lines}\n", 1)})

    def test_a_times_file_and_canvass_gradebook(self):
        model, right = self.late_term(7)
        self.extend_in_course(model, "{}")
        self.cache_results({f"s_{user}_{user}9_lab.zip": zipped(terms.WORK[kind][0])
                            for user, (_, kind) in model.submitted.items()})
        times = "student,submitted,assignment\n" + "".join(
            f"{user},{model.time(hours)},one\n" for user, (hours, _) in model.submitted.items())
        self.check_file(times, ["--times"], ["canvas.csv", "ID"], right)
        self.put({"times.csv": times})
        cells = {105: "EX", 106: "0.25"}
        roster = "Student,ID,SIS User ID,one (2)\n" + "".join(
            f"Student {user},{user},2027{user},{cells.get(user, '')}\n" for user in USERS)
        self.check_file(roster, ["--times", "times.csv", "--roster"], ["canvas.csv", "ID"],
                        {user: right[user] for user in USERS if user not in cells})

    def test_gradescopes_metadata(self):
        model, right = self.late_term(8, groups=True)
        self.extend_in_course(model, "s{}@example.org")
        teams = {" ".join(f"s{member}" for member in model.team(user)): model.submitted[user] for user in USERS}
        folders = export("one", *[(team, hours, terms.WORK[kind][0]) for team, (hours, kind) in teams.items()],
                         numbers={f"s{user}": user for user in USERS})
        metadata = folders.pop("submission_metadata.yml")
        files = {f"{folder}/{name}": text for folder, work in folders.items() for name, text in work.items()}
        self.cache_results({**files, "submission_metadata.yml": metadata})
        self.query("cached", "DELETE FROM ledger")  # which has the right times

        def run(text):
            self.put({"class.zip": zipped({**files, "submission_metadata.yml": text})})
            return self.grade_case("class.zip"), self.exported("canvas.csv", "SIS User ID", "SIS Login ID")
        self.assertEqual(run(metadata)[1], right)
        self.check_table([(f"{value[0]}: {name}", metadata[:value.start()] + garble(value[0]) + metadata[value.end():])
                          for value in re.finditer(r"(?<=: ).+", metadata) for name, garble in GARBLES.items()
                          if garble(value[0]) != value[0]], run, right)


if __name__ == "__main__":
    main()
