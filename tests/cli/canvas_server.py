"""A mock of one Canvas assignment, with a storage service on another port.

`Assignment` follows the models in Canvas's source (abstract_assignment.rb, submission.rb), and not what dlab assumes.
`Canvas` adds the API: submissions_api_controller.rb, lib/api/v1/submission.rb and group.rb, and doc/api/ on uploads,
pages and throttling. Requests fail at random, before or after they take effect."""
import collections
import datetime
import email.parser
import http.server
import itertools
import json
import math
import random
import re
import threading
import urllib.parse

COURSE = "/api/v1/courses/1"
API = COURSE + "/assignments/2"
TEACHER, PAGE_SIZE = 9, 4
THROTTLED = [(403, "403 Forbidden (Rate Limit Exceeded)"), (429, "429 Forbidden (Rate Limit Exceeded)")]
ERRORS = [(500, {"errors": [{"message": "An error occurred."}]}), (504, "<h1>Gateway Timeout</h1>"), (None, "")]
UNAUTHORIZED = 401, {"status": "unauthorized", "errors": [{"message": "user not authorized to perform that action"}]}
NOT_FOUND = 404, {"errors": [{"message": "The specified resource does not exist."}]}
GROUP_SET = 5


def seconds(time):
    return datetime.datetime.fromisoformat(time.replace("Z", "+00:00")).timestamp()


class Assignment:
    """`history` maps each user to their attempts, as (time, attachment). User N has the login sN and the SIS ID 2027N.

    Tests change the attributes as an instructor or student would."""

    def __init__(self, history, groups=None, **settings):
        self.history, self.groups = history, groups or {}  # a user's current group, as a number
        self.settings = {"id": 2, "name": "Lab", "points_possible": None, "grading_type": "points", "due_at": None,
                         "published": True, "post_manually": False, "moderated_grading": False,
                         "grades_published": True, "group_category_id": GROUP_SET if groups else None,
                         "grade_group_students_individually": False, **settings}
        self.overrides, self.excused, self.late_percent = {}, set(), 0
        self.statuses = {}  # (user, attempt): (late_policy_status, seconds_late_override)
        self.scores, self.graders, self.graded_at, self.posted = {}, {}, {}, set()
        self.comments, self.saved_groups = collections.defaultdict(list), dict(self.groups)
        self.ids = itertools.count(1000)

    def members(self, user):
        group = self.groups.get(user)
        return sorted(other for other in self.history if other == user or (group and self.groups.get(other) == group))

    def together(self):
        return bool(self.groups) and not self.settings["grade_group_students_individually"]

    def submit(self, user, time, attachment):
        for member in self.members(user):
            self.history[member].append((time, attachment))
            self.saved_groups[member] = self.groups.get(member)

    def excuse(self, user):
        self.excused.add(user)
        self.scores.pop(user, None)

    def set_score(self, user, score, grader=TEACHER):
        """Returns who got it. The addressed student's excuse is cleared; other excused members are skipped."""
        members = self.members(user) if self.together() else [user]
        graded = [member for member in members if member == user or member not in self.excused]
        now = datetime.datetime(2049, 6, 1) + datetime.timedelta(seconds=next(self.ids))
        for member in graded:
            self.excused.discard(member)
            self.scores[member], self.graders[member] = score, grader
            self.graded_at[member] = f"{now:%FT%TZ}"
            self.saved_groups[member] = self.groups.get(member)
            if not self.settings["post_manually"]:
                self.posted.add(member)
        return graded

    def download(self, content):
        """One file for each student, or for the first member of a group who has submitted and is not excused."""
        files = {}
        for user, attempts in sorted(self.history.items()):
            as_group = self.together() and self.groups.get(user)
            authors = [member for member in self.members(user) if self.history[member]] if as_group else [user]
            if attempts and user == min(authors, key=lambda member: member in self.excused):
                name = f"team{self.groups[user]}" if as_group else f"s{user}"
                late = "_LATE" if self.attempt(user, len(attempts))["late"] else ""
                files[f"{name}{late}_{user}_{attempts[-1][1]}_lab.zip"] = content(attempts[-1][1])
        return files

    def gradebook(self):
        """The export (lib/gradebook_exporter.rb), which has each score after the late deduction."""
        rows = [f"Student,ID,SIS User ID,SIS Login ID,Section,{self.settings['name']} (2),Current Score",
                f"    Points Possible,,,,,{self.settings['points_possible']},(read only)"]
        for user, attempts in self.history.items():
            score = self.attempt(user, len(attempts))["score"]
            cell = "EX" if user in self.excused else "" if score is None else f"{score:.2f}"
            rows.append(f"Student {user},{user},2027{user},s{user},A,{cell},50")
        return "\n".join(rows) + "\n"

    def attempt(self, user, number):
        time, attachment = self.history[user][number - 1] if number else (None, None)
        due = self.overrides.get(user, self.settings["due_at"])
        status, override = self.statuses.get((user, number), (None, None))
        late_s = override or 0 if status == "late" else max(0, seconds(time) - seconds(due)) if time and due else 0
        late = user not in self.excused and (status == "late" if status else late_s > 0)
        score, days = self.scores.get(user), math.ceil(late_s / 86400)
        deducted = min(score, (self.settings["points_possible"] or 0) * self.late_percent * days / 100) if (
            late and score and self.late_percent) else None
        return {"id": user + 7000, "assignment_id": 2, "user_id": user, "attempt": number or None, "submitted_at": time,
                **({"attachments": [{"id": attachment}]} if number else {}), "cached_due_date": due, "late": late,
                "seconds_late": late_s, "late_policy_status": status, "excused": user in self.excused,
                "score": score and score - (deducted or 0), "entered_score": score, "points_deducted": deducted,
                "grader_id": self.graders.get(user), "graded_at": self.graded_at.get(user),
                "posted_at": self.graded_at[user] if user in self.posted else None}

    def submission(self, user, includes=()):
        attempts, group = len(self.history[user]), self.saved_groups.get(user)
        extra = {"submission_history": [self.attempt(user, n) for n in range(min(attempts, 1), attempts + 1)],
                 "submission_comments": self.comments[user], "group": {"id": group, "name": group and f"Team {group}"},
                 "user": {"id": user, "name": f"Student {user}", "login_id": f"s{user}", "sis_user_id": f"2027{user}"}}
        return {**self.attempt(user, attempts), **{name: extra[name] for name in includes}}

    def find(self, name):
        return next((user for user in self.history if name.lower() in (
            str(user), f"sis_user_id:2027{user}", f"sis_login_id:s{user}", f"anonymous x{user * 7:x}")), None)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def serve(self):
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        status, reply, *headers = self.server.canvas.serve(self, body)
        if not status:
            self.close_connection = True
            return
        data = (reply if isinstance(reply, str) else json.dumps(reply)).encode()
        self.send_response(status)
        for header in ("Content-Length", len(data)), *headers:
            self.send_header(*header)
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_PUT = do_DELETE = serve

    def log_message(self, *words):
        pass


class Server(http.server.ThreadingHTTPServer):
    def __init__(self, canvas):
        super().__init__(("127.0.0.1", 0), Handler)
        self.canvas, self.origin = canvas, f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def handle_error(self, request, client_address):
        """Tests kill the client."""


class Canvas(Assignment):
    """`after(step)` may replace a step's reply, and `instead` maps a step to the reply that it gets without taking
    effect."""

    def __init__(self, history, failure_rate=0, seed=1, **settings):
        super().__init__(history, **settings)
        self.failure_rate, self.random, self.files = failure_rate, random.Random(seed), {}
        self.steps, self.faults, self.leaked = collections.Counter(), collections.Counter(), []
        self.lock, self.is_section_limited = threading.Lock(), False
        self.after, self.instead = lambda step: None, {}
        self.api, self.storage = Server(self), Server(self)
        self.url, self.link_origin = self.api.origin + API.removeprefix("/api/v1"), self.api.origin

    def close(self):
        for server in self.api, self.storage:
            server.shutdown()
            server.server_close()

    def pages(self, user):
        return [self.files[file["id"]]["text"] for comment in self.comments[user] for file in comment["attachments"]]

    def serve(self, request, body):
        with self.lock:
            token = request.headers["Authorization"]
            if request.server is self.storage and token:
                self.leaked.append(request.path)
            if request.server is self.api and token != "Bearer secret":
                return 401, {"errors": [{"message": "Invalid access token."}]}
            step, *arguments = self.route(request, body)
            if step in self.instead:
                return self.instead[step]
            fails = self.random.random() < self.failure_rate
            fault = self.random.choice(["throttle", "before", "after"]) if fails else ""
            self.faults[fault] += 1
            if fault in ("throttle", "before"):
                return self.random.choice(THROTTLED if fault == "throttle" and request.server is self.api else ERRORS)
            self.steps[step] += 1
            reply = getattr(self, step)(*arguments)
            return self.after(step) or (self.random.choice(ERRORS) if fault else reply)

    def route(self, request, body):
        if request.server is self.storage:
            return "store", f"Content-Type: {request.headers['Content-Type']}\r\n\r\n".encode() + body
        path, _, query = request.path.partition("?")
        lists = urllib.parse.parse_qs(query or body.decode())
        form = {**{key: values[0] for key, values in lists.items()}, "include": lists.get("include[]", []),
                "path": path, "anonymous": "/anonymous_" in path}
        student = API + "/(?:anonymous_)?submissions/([^/]+)"
        for pattern, step in {
                f"GET {API}": "assignment", f"GET {API}/submissions": "index", f"GET {student}": "show",
                f"PUT {student}": "comment" if "comment[text_comment]" in form else "grade",
                f"POST {student}/comments/files": "permit", f"DELETE {student}/comments/(\\d+)": "delete",
                f"GET {COURSE}/groups": "list_groups", f"GET {COURSE}/late_policy": "late_policy",
                f"GET {COURSE}/enrollments": "enrollments",
                "GET /api/v1/files/(\\d+)/create_success": "confirm"}.items():
            found = re.fullmatch(pattern, f"{request.command} {path}")
            if found and student in pattern:
                user = self.find("anonymous " * form["anonymous"] + urllib.parse.unquote(found[1]))
                return (step, form, user, *map(int, found.groups()[1:])) if user else ("missing",)
            if found:
                return step, form, *map(int, found.groups())
        return ("missing",)

    def missing(self):
        return NOT_FOUND

    def paged(self, form, items):
        page = int(form.get("page", 1))
        url = f"{self.link_origin}{form['path']}?{urllib.parse.urlencode({'include[]': form['include']}, True)}&page="
        links = {"current": page, **({"next": page + 1} if page * PAGE_SIZE < len(items) else {}), "first": 1}
        return (200, items[(page - 1) * PAGE_SIZE:][:PAGE_SIZE],
                ("link", ",".join(f'<{url}{number}>; rel="{name}"' for name, number in links.items())))

    def assignment(self, form):
        return 200, {key: value for key, value in self.settings.items() if key != "grades_published"}

    def late_policy(self, form):
        policy = {"late_submission_deduction_enabled": True, "late_submission_deduction": self.late_percent}
        return (200, {"late_policy": policy}) if self.late_percent else NOT_FOUND

    def enrollments(self, form):
        assert form["user_id"] == "self"
        return 200, [{"user_id": TEACHER, "type": "TaEnrollment",
                      "limit_privileges_to_course_section": self.is_section_limited}]

    def list_groups(self, form):
        """The course also has a group in another set, with all students."""
        groups = [(number, GROUP_SET, [user for user in self.groups if self.groups[user] == number])
                  for number in sorted(set(self.groups.values()))] + [(999, GROUP_SET + 1, self.history)]
        return self.paged(form, [
            {"id": number, "name": f"Team {number}", "group_category_id": category,
             **({"users": [{"id": user} for user in users]} if "users" in form["include"] else {})}
            for number, category, users in groups])

    def index(self, form):
        status, users, links = self.paged(form, sorted(self.history))
        return status, [self.submission(user, form["include"]) for user in users], links

    def shown(self, form, user, includes=()):
        submission = self.submission(user, includes)
        if form["anonymous"]:
            submission["anonymous_id"] = f"x{submission.pop('user_id') * 7:x}"
        return submission

    def show(self, form, user):
        return 200, self.shown(form, user, form["include"])

    def grade(self, form, user):
        """The reply is about the first of those who got the score."""
        if not self.settings["published"] or not self.settings["grades_published"]:
            return UNAUTHORIZED
        graded = self.set_score(user, float(form["submission[posted_grade]"]))
        return 200, {**self.shown(form, graded[0], ["submission_comments"]),
                     "all_submissions": [self.shown(form, member) for member in graded]}

    def permit(self, form, user):
        file = next(self.ids)
        self.files[file] = {"id": file, "display_name": form["name"], "size": int(form["size"])}
        return 200, {"upload_url": self.storage.origin + "/", "upload_params": {"key": str(file), "policy": "a+b/c="}}

    def store(self, message):
        """S3 redirects to Canvas. Canvas's own service answers 201, with or without the file."""
        parts = {part.get_param("name", header="content-disposition"): part.get_payload(decode=True)
                 for part in email.parser.BytesParser().parsebytes(message).get_payload()}
        file = self.files[int(parts["key"])]
        as_signed = list(parts) == ["key", "policy", "file"] and parts["policy"] == b"a+b/c="
        if not as_signed or len(parts["file"]) != file["size"]:
            return 403, "<Error>AccessDenied</Error>"
        file["text"] = parts["file"].decode()
        location = "Location", f"{self.api.origin}/api/v1/files/{file['id']}/create_success?uuid=x"
        kind = self.steps["store"] % 3
        return (303, "", location) if kind == 0 else (201, "", location) if kind == 1 else (
            201, self.confirm({}, file["id"])[1], location)

    def confirm(self, form, file):
        self.files[file]["available"] = True
        return 200, {"id": file, "display_name": self.files[file]["display_name"]}

    def comment(self, form, user):
        file = self.files[int(form["comment[file_ids][]"])]
        if not file.get("available"):
            return 400, {"message": "the file is not available"}
        shared = next(self.ids) if "comment[group_comment]" in form and user in self.groups else None
        for member in self.members(user) if shared else [user]:
            if int(form.get("comment[attempt]", 0)) > max(len(self.history.get(member, ())), 1):
                return 400, {"message": "no such attempt"}
            self.comments[member].append({
                "id": next(self.ids), "author_id": TEACHER, "comment": form["comment[text_comment]"], "edited_at": None,
                "attempt": int(form.get("comment[attempt]", 0)) or None, "group_comment_id": shared,
                "attachments": [{key: file[key] for key in ("id", "display_name")}]})
        return 200, self.submission(user, ["submission_comments"])

    def delete(self, form, user, number):
        """A comment for a group is deleted for all who have it."""
        found = [comment for comment in self.comments[user] if comment["id"] == number]
        if not found:
            return NOT_FOUND
        shared = found[0]["group_comment_id"]
        for comments in self.comments.values():
            comments[:] = [comment for comment in comments if comment is not found[0]
                           and not (shared and comment["group_comment_id"] == shared)]
        return 200, {"id": number}
