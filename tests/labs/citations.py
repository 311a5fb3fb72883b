"""Checks the events, faults and times that a verdict cites against its run file, without using dlab to read it."""
import collections
import contextlib
import functools
import re
import sqlite3

Event = collections.namedtuple("Event", "seq time kind src dst type text")
STORY_LINES, SHOWN_PRIORITY = 22, 20
SCREEN_ROWS, SCREEN_COLUMNS = 22, 80
TIME = r"(?P<time>\d+\.\d{3}) s"
SRC, DST, TYPE = r"\b(?P<src>n\d+)", r"\b(?P<dst>n\d+)", r"(?P<type>[a-z_]+)"
LINK = r"(\S+) -> (\S+)  "
# A sentence, and the kinds of event that make it true.
CLAIMS = [(re.compile(pattern), kinds.split()) for pattern, kinds in [
    (rf"{SRC} sent {TYPE} to {DST} at {TIME}", "send"),
    (rf"{DST} (?:received|got it in) {TYPE} from (?P<src>[nc]\d+) at {TIME}", "recv call"),
    (rf"{DST} received the {TYPE} request at {TIME}", "call"),
    (rf"{SRC} (?:answered \S+|acknowledged it) at {TIME}", "reply send"),
    (rf"from {SRC} to {DST} was lost at {TIME}", "drop"),
    (rf"{SRC} (?:was killed|crashed) at {TIME}", "kill exit"),
    (rf"{SRC} (?:was started|restarted|crashed at \S+ s and restarted) at {TIME}", "start"),
    (rf"{SRC} was paused (?:at|from) {TIME}", "pause"),
    (rf"{SRC} (?:last reported|last applied|reported its state) at {TIME}", "state apply show"),
    (rf"{SRC} last logged at {TIME}", "log"),
    (rf"^- {SRC} .*; last sent it at {TIME}", "send"),
    (rf"^- {SRC} .*; last returned it at {TIME}", "reply"),
    (rf"^- {SRC} .*; crashed at {TIME}", "kill"),
    (rf"(?:a network partition|message \w+ing|message loss|message duplication|changed latency) from {TIME}", "fault"),
    (rf"(?:a network partition|message loss) from \S+ s to {TIME}", "fault"),
    (rf"\((?:sent; )?arrived at {TIME}", "recv"),
    (rf"\((?:sent|last sent again) at {TIME}\)", "send"),
    (rf"did reach {DST}, in {TYPE} from (?P<src>[nc]\d+) at {TIME}", "recv call"),
    (rf"messages carrying it to {DST} were lost, the last at {TIME}", "drop"),
    (rf"a reply still had it at {TIME}", "reply"),
]]
PRONOUNS = ("it", "one", "them", "that", "this", "nothing")
# The grader computes these times, so no event need have them.
DEADLINE = re.compile(r"(expir\w+|due|deadline|ends?|ended|r[au]n out|timed out)\b[^.;]{0,30}$")


class Events:
    """Reads only those that are asked for, because a verdict cites a few among thousands."""

    def __init__(self, db):
        self.db = db
        db.text_factory = lambda data: data.decode(errors="replace")
        self.at = functools.lru_cache(maxsize=None)(self.read_at)

    def select(self, condition, *values):
        rows = self.db.execute("SELECT r.seq, e.t, r.kind, r.src, r.dst, r.type, substr(r.text, 1, 200) "
                               f"FROM events e JOIN readable r USING (seq) WHERE {condition}", values)
        return [Event(seq, f"{t / 1e9:.3f}", *rest) for seq, t, *rest in rows]

    def numbered(self, seq):
        return next(iter(self.select("e.seq = ?", seq)), None)

    def read_at(self, time):
        near = self.select("e.t BETWEEN ? AND ?", float(time) * 1e9 - 1e6, float(time) * 1e9 + 1e6)
        return [event for event in near if event.time == time]

    def has_crash(self):
        return bool(self.select("r.kind IN ('kill', 'exit') LIMIT 1"))


def false_claims(text, events):
    for pattern, kinds in CLAIMS:
        for claim in pattern.finditer(text):
            fields = [(key, value) for key, value in claim.groupdict().items() if value not in PRONOUNS]
            if not any(e.kind in kinds and all(getattr(e, key) == value for key, value in fields)
                       for e in events.at(claim["time"])):
                yield f"no such event: {claim[0]}"
    for claim in re.finditer(rf"\bat {TIME}", text):
        if not events.at(claim["time"]) and not DEADLINE.search(text[:claim.start()]):
            yield f"nothing happened then: {text[max(0, claim.start() - 60):claim.end()]}"
    for claim in re.finditer(rf"\bevent (\d+) \({TIME}\)", text):
        if events.numbered(int(claim[1])) not in events.at(claim["time"]):
            yield f"no such event: {claim[0]}"


def link_of(event):
    """A message of a generated history is stored as a note, whose text starts with the sender and the receiver."""
    noted = event.kind == "note" and re.match(LINK, event.text)
    return noted.groups() if noted else (event.src, event.dst)


def false_story(run, events):
    story = run["explanation"]["story"]
    numbers = [line["seq"] for line in story]
    if len(story) > STORY_LINES or numbers != sorted(set(numbers)):
        yield f"the story is too long or out of order: {numbers}"
    if missing := {*run["evidence"], *run["explanation"]["hint_events"]} - set(numbers):
        yield f"the story lacks the cited events {missing}"
    for line in story:
        event, link = events.numbered(line["seq"]), re.match(LINK, line["text"])
        if event.time != f"{line['t_ns'] / 1e9:.3f}" or (link and link.groups() != link_of(event)):
            yield f"{line} is not {event}"


def marks_without_reason(run):
    """Only the check and the advice know what concerns the subject. All other events are context."""
    explanation = run["explanation"]
    cited = {*run["evidence"], *explanation["hint_events"],
             *(claim["seq"] for claim in explanation.get("finding", {}).get("claims", [])),
             *(seq for one in explanation.get("advice", []) for seq in one.get("events", []))}
    sentences = f"{run.get('expected')} {run.get('seen')}"
    for line in explanation["story"]:
        if line["evidence"] and line["seq"] not in cited and f"{line['t_ns'] / 1e9:.3f} s" not in sentences:
            yield f"nothing cites this evidence: {line['text']}"


def needless_crashes(run, events):
    explanation = run["explanation"]
    for line in explanation["story"] if explanation.get("needs_no_crash") else []:
        if events.numbered(line["seq"]).kind == "kill" and line["priority"] >= SHOWN_PRIORITY:
            yield f"the failure needs no crash, but the verdict shows: {line['text']}"


def refuted_advice(run, events):
    """A common cause may ask about anything, but it must not state a fault that the run did not have."""
    hint = run.get("hint", "")
    arrived = any(" did reach " in one["text"] for one in run["explanation"]["conclusions"])
    if arrived and re.search(r"\b(this|the) (write|value|message) was lost\b", hint):
        yield f"the value arrived, but the advice says: {hint}"
    if re.search(r"(^|[.?] )n\d+ (has restarted|crashed|restarted)\b", hint) and not events.has_crash():
        yield f"no node crashed, but the advice says: {hint}"


def screen_problems(run, output):
    """`output` is what `dlab test` printed for the run, at SCREEN_COLUMNS."""
    found = re.search(r"^  ✗ [\w-]+/.*?\n(?=\d+ of \d+ tests passed)", output, re.M | re.S)
    if not found:
        yield "the score does not follow the verdict"
        return
    lines = found[0].splitlines()
    if (rows := sum(max(1, -(-len(line) // SCREEN_COLUMNS)) for line in lines)) > SCREEN_ROWS:
        yield f"the verdict has {rows} rows"
    yield from (f"too wide: {line}" for line in lines
                if len(line) > SCREEN_COLUMNS and not re.match(r" +(look|debug|simplify|repeat|again) ", line))
    yield from (f"no {label}" for label in ("rule", "expected", "seen") if f"\n    {label} " not in found[0])
    if "\n    diagnosis " in found[0] and "\n    to check " in found[0]:
        yield "the common causes follow a diagnosis"
    if re.search(r"\n    note .*\n    to check ", found[0], re.S):
        yield "a note comes before the common causes"
    if run.get("kind") == "safety" and "\n    reached " in found[0]:
        yield "a safety violation shows its marks"
    story = {line["seq"]: f"{line['t_ns'] / 1e9:.3f}" for line in run["explanation"]["story"]}
    shown = {int(seq): time for seq, time in re.findall(r"^  [> ] +(\d+) +(\d+\.\d{3}) s  ", found[0], re.M)}
    if not shown.items() <= story.items():
        yield f"the events {shown} are not in the story"
    if run["evidence"] and not shown:
        yield "no event is shown"


def problems(run, path, faults=()):
    """`run` is a failed run of `dlab test --json`, and `faults` the sentences of its test's `depends_on`."""
    with contextlib.closing(sqlite3.connect(path)) as db:
        return list(untruths(run, Events(db), faults))


def untruths(run, events, faults):
    explanation = run["explanation"]
    if (explanation["hint_kind"] == "diagnosis") != bool(explanation["hint_events"]):
        yield "a diagnosis, and only a diagnosis, cites events"
    yield from false_story(run, events)
    yield from marks_without_reason(run)
    yield from needless_crashes(run, events)
    yield from (f"the run failed, but a warning says: {text}" for text in run["notices"] if "affect your score" in text)
    lines = [one["text"] for one in explanation["facts"] + explanation["story"] + explanation["conclusions"]]
    lines += [line["short"] for line in explanation["story"] if "short" in line]
    yield from refuted_advice(run, events)
    lines += [one["text"] for one in explanation.get("advice", [])]
    for text in [*(run.get(key, "") for key in ("expected", "seen", "hint")), *run["notices"], *lines, *faults]:
        yield from false_claims(text, events)
