"""Checks that each event that a verdict marks or labels concerns the finding's subject. It reads the run file itself.

A message or report is about something else if it, or the request that it answers, has another value in the field for
the subject's kind. It may then be marked only if the verdict names that value, or its label says it is another one.
An unmarked event whose label does not refer to the subject is only context.
"""
import contextlib
import json
import re
import sqlite3

FIELDS = {"sequence number": "number", "log index": "index", "checkpoint": "number", "request": "type"}
# In these messages, the field is one end of a range of positions.
RANGE_FIELDS = {"prepare_ok": "slot", "view_change": "number", "new_view": "number", "state": "number"}
WORDS_FOR_OTHERS = r"\b(an)?other|\b(later|earlier|older|newer|old|new|higher|lower|stale|next|concurrent)\b"


def parsed(text):
    with contextlib.suppress(TypeError, ValueError):
        return body if isinstance(body := json.loads(text), dict) else {}
    return {}


def bodies_of(db, seq):
    """The event's own body, and that of the request that it answers."""
    query = "SELECT src, dst, text FROM readable WHERE seq = coalesce((SELECT min(seq) FROM events " \
            "WHERE msg > 0 AND msg = (SELECT msg FROM events WHERE seq = :seq)), :seq)"
    src, dst, text = db.execute(query, {"seq": seq}).fetchone()
    body = parsed(text)
    if "in_reply_to" in body:
        for text, in db.execute("SELECT text FROM readable WHERE seq < ? AND src = ? AND dst = ? ORDER BY seq DESC",
                                [seq, dst, src]):
            if parsed(text).get("msg_id") == body["in_reply_to"]:
                return [body, parsed(text)]
    return [body]


def values_of(field, bodies):
    return {str(body[field]) for body in bodies if isinstance(body.get(field), (int, str))}


def covers_subject(field, name, bodies):
    """The message spans a range of positions, returns the whole state, or has the subject's name in another field."""
    if any(RANGE_FIELDS.get(body.get("type")) == field for body in bodies):
        return True
    if field != "key" and "in_reply_to" in bodies[0] and isinstance(bodies[0].get("value"), list):
        return True
    quoted = f'"{name[:-3]}' if name.endswith("...") else f'"{name}"'
    return not name.isdigit() and quoted in json.dumps(bodies)


def spellings(name):
    """A subject may be "7 or 8", or "1, version 2"."""
    return {name, *name.split(",")[0].split(" or ")}


def is_named(field, value, label, sentences):
    word = rf"(?<![\w.]){re.escape(value)}s?(?!\w|\.\d)"
    noun = "(index|entry)" if field == "index" else re.escape(field)
    return re.search(word, label) or re.search(rf"{noun}s?[ =]{word}" if len(value) < 3 else word, sentences)


def identity(db, subject):
    """The field that tells this subject from others, and its value. A stored value belongs to the key of its write."""
    if subject["kind"] == "value":
        keys = values_of("key", bodies_of(db, subject["origin"])) if subject["origin"] else ()
        return ("key", min(keys)) if keys else (None, None)
    if subject["kind"] == "request" and re.fullmatch(r"c\d+-\d+", subject["name"]):
        return None, None  # an ID that the grader made up; no field has it
    return FIELDS.get(subject["kind"], subject["kind"]), subject["name"]


def problems(run, file):
    subject = run["explanation"].get("finding", {}).get("subject")
    if not subject:
        return
    sentences = " ".join(run.get(key, "") for key in ("expected", "seen"))
    with contextlib.closing(sqlite3.connect(f"file:{file}?mode=ro", uri=True)) as db:
        db.text_factory = lambda data: data.decode(errors="replace")
        field, name = identity(db, subject)
        for line in (line for line in run["explanation"]["story"] if "claim" in line):
            if field == "type" and not (line["wrong"] and re.match(r"c\d+ -> |\S+ -> c\d", line["text"])):
                continue  # the nodes' own messages about a request have other types
            if field == "term" and " reports apply " in line["text"]:
                continue  # that is the term in which the entry was created
            bodies = bodies_of(db, line["seq"])
            others = values_of(field, bodies)
            if not others or others & spellings(name) or re.search(WORDS_FOR_OTHERS, line["claim"]):
                continue
            is_context = not line["wrong"] and not re.search(r"\b(its?|that)\b", line["claim"])
            if is_context or covers_subject(field, name, bodies):
                continue
            if not any(is_named(field, other, line["claim"], sentences) for other in others):
                yield (f"the subject is {subject['kind']} {subject['name']}, but event {line['seq']} is marked, and is "
                       f"about {field} {min(others)}: {line['text']}  [{line['claim']}]")
