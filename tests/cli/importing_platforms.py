"""Mocks of Canvas's and Moodle's gradebooks for a course of several assignments, with their imports of CSV files.

`cells` maps an assignment to each user's score, or "EX". Students hand in individual work."""
import csv
import io

from class_fixtures import zipped
from moodle_site import Moodle


def read_rows(path):
    return list(csv.reader(io.StringIO(path.read_text(encoding="utf-8"))))


class CanvasCourse:
    """The import follows lib/gradebook_importer.rb in Canvas's source."""
    patterns, has_excuses, has_extensions = ("canvas*.csv",), True, False

    def __init__(self, users, assignments):
        self.users, self.assignments, self.uploads = users, assignments, 5000
        self.cells = {name: {} for name in assignments}
        self.work = {name: {} for name in assignments}

    def id_of(self, user):
        return f"s{user}"

    def submit(self, name, user, time, files):
        self.uploads += 1
        self.work[name][user] = time, self.uploads, zipped(files)

    def download(self, name):
        return {f"student{'_LATE' * (time > self.assignments[name].due)}_{user}_{upload}_lab.zip": archive
                for user, (time, upload, archive) in self.work[name].items()}

    def times(self, name):
        """The download has none, so the instructor copies those of the late work."""
        return [(self.id_of(user), time) for user, (time, *_) in self.work[name].items()
                if time > self.assignments[name].due]

    def roster(self, name):
        def shown(cell):
            return f"{cell:.2f}" if isinstance(cell, float) else cell
        rows = [["Student,ID,SIS User ID,SIS Login ID,Section",
                 *[f"{title} ({i})" for i, title in enumerate(self.cells, 1)]],
                ["    Points Possible,,,,", *[f"{a.maximum:.2f}" for a in self.assignments.values()]]]
        rows += [[f"Student {user},{user},2027{user},s{user},A",
                  *[shown(column.get(user, "")) for column in self.cells.values()]] for user in self.users]
        return "".join(",".join(row) + "\n" for row in rows)

    def find_student(self, name, canvas_id, number, login):
        """process_student tries these in order. Canvas asks about a row that matches no student."""
        for value, form in (canvas_id, "{}"), (number, "2027{}"), (login, "s{}"), (name, "Student {}"):
            for user in self.users:
                if value == form.format(user):
                    return user
        raise AssertionError(f"Canvas has no student {name}")

    def import_file(self, path, name):
        """For no_change_to_value?, an empty cell differs from any score or excuse, and so removes it."""
        header, *rows = read_rows(path)
        assert header[:5] == ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"], header
        for row in rows:
            if "Points Possible" in row[0]:
                continue
            user = self.find_student(*row[:4])
            for title, cell in zip(header[5:], row[5:], strict=True):
                self.cells[title].pop(user, None)
                if cell.strip():
                    self.cells[title][user] = "EX" if cell.upper() == "EX" else float(cell)


class MoodleCourse:
    """The import follows grade/import/csv/classes/load_data.php and grade/import/lib.php in Moodle's source. Unlike
    Moodle, it does not mark an imported grade as overridden, so a worksheet can still change it."""
    patterns, has_excuses, has_extensions = ("moodle-worksheet.csv", "moodle.csv", "moodle.*.csv"), False, True

    def __init__(self, users, assignments):
        self.sites = {name: Moodle({user: user + 1000 * i for user in users}, maximum=a.maximum, due=a.due)
                      for i, (name, a) in enumerate(assignments.items(), 1)}
        self.cells = {name: site.scores for name, site in self.sites.items()}
        self.users = {self.id_of(user): user for user in users}

    def id_of(self, user):
        return f"s{user}@example.org"

    def submit(self, name, user, time, files):
        self.sites[name].submit(user, time, files)

    def download(self, name):
        return self.sites[name].download()

    def times(self, name):
        return []

    def roster(self, name):
        return self.sites[name].worksheet()

    def import_file(self, path, name):
        """A row without an address goes to the student above it. update_grade_item turns an empty cell into null,
        which grade_import_commit stores as "no grade". A worksheet is uploaded to the assignment `name`."""
        if path.name == "moodle-worksheet.csv":
            self.sites[name].upload_worksheet(path)
            return
        (header, *rows), user = read_rows(path), None
        for _, address, *cells in rows:
            user = self.users[address] if address else user
            assert user, "Moodle aborts the import at a row without a student"
            for title, cell in zip(header[2:], cells, strict=True):
                self.cells[title].pop(user, None)
                if cell.strip() not in ("", "-"):
                    self.cells[title][user] = float(cell)
