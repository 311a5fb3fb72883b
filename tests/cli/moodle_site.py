"""A mock of one Moodle assignment: its two downloads and its two uploads.

It follows mod/assign in Moodle's source: classes/downloader.php (before 4.1, locallib.php), gradingtable.php,
feedback/offline/importgradeslib.php and feedback/file/importziplib.php."""
import csv
import html
import io
import re
import zipfile

# What the numbers of a group assignment mean, in the download and in the feedback archive.
RELEASES = {"before 4.1": ("participant", "participant"), "early 4.1": ("group", "participant"),
            "current": ("group", "group")}


def moodle_time(time):
    return f"{time:%A}, {time.day} {time:%B %Y}, {time.hour % 12 or 12}:{time:%M %p}"


def moodle_duration(time):
    """The largest unit and the next one, unless that is 0 (format_time in lib/moodlelib.php)."""
    parts = [(time.days, "day"), (time.seconds // 3600, "hour"), (time.seconds // 60 % 60, "min"),
             (time.seconds % 60, "sec")]
    first = next(index for index, (count, _) in enumerate(parts) if count)
    return " ".join(f"{count} {unit}{'s' * (count > 1)}" if count else "" for count, unit in parts[first:first + 2])


class Moodle:
    """`participants` maps each user to their number in this assignment, and `groups` to their group's."""

    def __init__(self, participants, groups=None, release="current", maximum=10, due=None):
        self.release, self.due, self.overrides, self.cutoffs = release, due, {}, {}
        self.participants, self.groups, self.maximum = participants, groups or {}, maximum
        self.downloads_by, self.uploads_by = RELEASES[release] if groups else ("participant", "participant")
        self.work, self.extensions, self.locked, self.scores, self.feedback = {}, {}, set(), {}, {}
        self.addresses = {user: f"s{user}@example.org" for user in participants}
        self.group_names = {n: f"Team {n}" if n else "Default group" for n in self.groups.values()}

    def members(self, user):
        return [other for other in self.groups if self.groups[other] == self.groups[user]] if self.groups else [user]

    def submit(self, user, time, files):
        self.work.update(dict.fromkeys(self.members(user), (time, files)))

    def prefix(self, user):
        group = self.group_names.get(self.groups.get(user))
        group = group and re.sub(r"""[&<>"`|':\\/]""", "", html.escape(group, quote=False).replace("_", " "))
        if self.downloads_by == "group":
            return f"{group}_{self.groups[user]}" if self.groups[user] else group
        return f"{group + '-' if group else ''}Student {user}_{self.participants[user]}"

    def download(self):
        return {f"{self.prefix(user)}_assignsubmission_file": files for user, (_, files) in self.work.items()}

    def status(self, user):
        due = self.extensions.get(user, self.overrides.get(user, self.due))
        items = ["Submitted for grading" if user in self.work else "No submission"]
        if due and user in self.work and self.work[user][0] > due:
            items.append(f"{moodle_duration(self.work[user][0] - due)} late")
        if user in self.scores:
            items.append("Graded")
        elif due and user not in self.work:
            items.append("Assignment is overdue by: 3 days 2 hours")
        if user in self.extensions:
            items.append(f"Extension granted until: {moodle_time(self.extensions[user])}")
        return " - ".join(items + ["", ""] * (self.release == "current"))

    def dates(self, user):
        """An override for anyone adds these columns."""
        return {"Due date": moodle_time(self.overrides.get(user, self.due)),
                "Cut-off date": moodle_time(self.cutoffs[user]) if user in self.cutoffs else ""}

    def worksheet(self):
        rows = []
        for user, number in self.participants.items():
            rows.append({
                "Identifier": f"Participant {number}", "Full name": f"Student {user}",
                "Email address": self.addresses[user], "Status": self.status(user),
                **(self.dates(user) if self.overrides else {}),
                **({"Group": self.group_names[self.groups[user]]} if self.groups else {}),
                "Grade": self.scores.get(user, ""), "Maximum grade": f"{self.maximum:.2f}",
                "Grade can be changed": "No" if user in self.locked else "Yes",
                "Last modified (submission)": moodle_time(self.work[user][0]) if user in self.work else "-",
                "Last modified (grade)": "-"})
        text = io.StringIO()
        writer = csv.DictWriter(text, rows[0])
        writer.writeheader()
        writer.writerows(rows)
        return text.getvalue()

    def upload_worksheet(self, path):
        """Each row grades one participant, also in a group."""
        users = {f"Participant {number}": user for user, number in self.participants.items()}
        for row in csv.DictReader(io.StringIO(path.read_text(encoding="utf-8"))):
            user = users.get(row["Identifier"])
            if user is not None and user not in self.locked and 0 <= float(row["Grade"]) <= self.maximum:
                self.scores[user] = float(row["Grade"])

    def upload_feedback(self, path):
        """A file replaces the one with the same name."""
        numbers = self.groups if self.uploads_by == "group" else self.participants
        with zipfile.ZipFile(path) as archive:
            for name in archive.namelist():
                _, number, kind, plugin, file = name.split("_", 4)
                for user in numbers:
                    if numbers[user] == int(number) and (kind, plugin) == ("assignsubmission", "file"):
                        self.feedback.setdefault(user, {})[file] = archive.read(name).decode()

    def pages(self, user):
        return list(self.feedback.get(user, {}).values())
