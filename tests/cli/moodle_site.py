"""A mock of one Moodle assignment: its two downloads and its two uploads.

It follows mod/assign in Moodle's source: classes/downloader.php (before 4.1, locallib.php), gradingtable.php,
feedback/offline/importgradeslib.php and feedback/file/importziplib.php."""
import csv
import io
import zipfile

# What the numbers of a group assignment mean, in the download and in the feedback archive.
RELEASES = {"before 4.1": ("participant", "participant"), "early 4.1": ("group", "participant"),
            "current": ("group", "group")}


def moodle_time(time):
    return f"{time:%A}, {time.day} {time:%B %Y}, {time.hour % 12 or 12}:{time:%M %p}"


class Moodle:
    """`participants` maps each user to their number in this assignment, and `groups` to their group's."""

    def __init__(self, participants, groups=None, release="current", maximum=10):
        self.participants, self.groups, self.maximum = participants, groups or {}, maximum
        self.downloads_by, self.uploads_by = RELEASES[release] if groups else ("participant", "participant")
        self.work, self.extensions, self.locked, self.scores, self.feedback = {}, {}, set(), {}, {}
        self.addresses = {user: f"s{user}@example.org" for user in participants}
        self.group_names = {number: f"Team {number}" for number in self.groups.values()}

    def members(self, user):
        return [other for other in self.groups if self.groups[other] == self.groups[user]] if self.groups else [user]

    def submit(self, user, time, files):
        self.work.update(dict.fromkeys(self.members(user), (time, files)))

    def prefix(self, user):
        group = self.group_names.get(self.groups.get(user))
        if self.downloads_by == "group":
            return f"{group}_{self.groups[user]}"
        return f"{group + '-' if group else ''}Student {user}_{self.participants[user]}"

    def download(self):
        return {f"{self.prefix(user)}_assignsubmission_file": files for user, (_, files) in self.work.items()}

    def worksheet(self):
        rows = []
        for user, number in self.participants.items():
            status = "Submitted for grading" if user in self.work else "No submission"
            if user in self.extensions:
                status += f" - Extension granted until: {moodle_time(self.extensions[user])}"
            rows.append({
                "Identifier": f"Participant {number}", "Full name": f"Student {user}",
                "Email address": self.addresses[user], "Status": status,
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
            if user and user not in self.locked and 0 <= float(row["Grade"]) <= self.maximum:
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
