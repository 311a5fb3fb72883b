"""A mock of Canvas's submissions, comments and file uploads, with a storage service on another port.

It follows doc/api/file_uploads.md, pagination.md and throttling.md, and submissions_api_controller.rb, in Canvas's
source. Requests fail at random, before or after they take effect."""
import collections
import email.parser
import http.server
import itertools
import json
import random
import re
import threading
import urllib.parse

from class_fixtures import canvas_submission

API = "/api/v1/courses/1/assignments/2"
TEACHER, PAGE_SIZE = 9, 4
THROTTLED = [(403, "403 Forbidden (Rate Limit Exceeded)"), (429, "429 Forbidden (Rate Limit Exceeded)")]
ERRORS = [(500, {"errors": [{"message": "An error occurred."}]}), (504, "<h1>Gateway Timeout</h1>"), (None, "")]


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


class Canvas:
    """`history` maps each user to their attempts, as (time, attachment). `after(step)` may replace a step's reply, and
    `instead` maps a step to the reply that it gets without taking effect."""

    def __init__(self, history, failure_rate=0, seed=1):
        self.history, self.failure_rate, self.random = history, failure_rate, random.Random(seed)
        self.scores, self.files, self.comments = {}, {}, collections.defaultdict(list)
        self.steps, self.faults, self.leaked = collections.Counter(), collections.Counter(), []
        self.ids, self.lock = itertools.count(1000), threading.Lock()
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
        path, _, query = request.path.partition("?")
        numbers = [int(number) for number in re.findall(r"\d+", path.removeprefix(API).removeprefix("/api/v1"))]
        if request.server is self.storage:
            return "store", f"Content-Type: {request.headers['Content-Type']}\r\n\r\n".encode() + body
        form = {key: value for key, [value] in urllib.parse.parse_qs(query or body.decode()).items()}
        step = {"GET /submissions": "index", "GET /submissions/N": "show",
                "GET /api/vN/files/N/create_success": "confirm",
                "PUT /submissions/N": "comment" if "comment[text_comment]" in form else "grade",
                "POST /submissions/N/comments/files": "permit", "DELETE /submissions/N/comments/N": "delete",
                }[request.command + " " + re.sub(r"\d+", "N", path.removeprefix(API))]
        return step, form, *numbers

    def submission(self, user, include):
        attempts = [{"attempt": number, "submitted_at": time, "attachments": [{"id": attachment}]}
                    for number, (time, attachment) in enumerate(self.history[user], 1)]
        extra = {"submission_history": attempts, "submission_comments": self.comments[user]}
        return {**canvas_submission(str(user), self.scores.get(user, 0)), **attempts[-1],
                **({include: extra[include]} if include else {})}

    def index(self, form):
        page, users = int(form.get("page", 1)), sorted(self.history)
        url = f"{self.link_origin}{API}/submissions?include%5B%5D={form['include[]']}&page="
        links = {"current": page, **({"next": page + 1} if page * PAGE_SIZE < len(users) else {}), "first": 1}
        return (200, [self.submission(user, form["include[]"]) for user in users[(page - 1) * PAGE_SIZE:][:PAGE_SIZE]],
                ("link", ",".join(f'<{url}{number}>; rel="{name}"' for name, number in links.items())))

    def show(self, form, user):
        return 200, self.submission(user, form.get("include[]"))

    def grade(self, form, user):
        self.scores[user] = float(form["submission[posted_grade]"])
        return 200, self.submission(user, "submission_comments")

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
        self.comments[user].append({
            "id": next(self.ids), "author_id": TEACHER, "comment": form["comment[text_comment]"], "edited_at": None,
            "attempt": int(form["comment[attempt]"]),
            "attachments": [{key: file[key] for key in ("id", "display_name")}]})
        return 200, self.submission(user, "submission_comments")

    def delete(self, form, user, number):
        before = self.comments[user]
        self.comments[user] = [comment for comment in before if comment["id"] != number]
        return (200, {"id": number}) if before != self.comments[user] else (404, {"errors": [{"message": "not found"}]})
