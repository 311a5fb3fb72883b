#!/usr/bin/env python3
"""Checks that each built-in check names its rule and its kind, and that a wrong node's verdict cites the right rule.

A wrong node states its rules in a line `# rule: 12, 26`, or `# rule: protocol`. Its verdict may cite one of those,
or a general property: one that the lesson lists under "Properties", or one with a standard name. If the mistake can
only show as a violation of another rule, the line says so: `# rule: 12 then 7`. Each claim of the verdict must agree
with its event.

check-labs.py makes these checks too. This script makes only them, with each node's recorded seed.

usage: findings.py [-j N] [-v] [--screens] [LAB [NODE...]]...      findings.py --static | --properties
"""
import argparse
import collections
import concurrent.futures
import contextlib
import functools
import json
import os
import pathlib
import re
import sqlite3
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
import citations
import contracts
import first_screen
import harness
import recorded_seeds
from job import Job
from lab import DLAB, ROOT, Lab

STRING = r'"(?:[^"\\\n]|\\.)*"'
COMMENT_OR_LITERAL = re.compile(rf"/\*.*?\*/|//[^\n]*|{STRING}|'(?:[^'\\\n]|\\.)+'", re.S)
NAMES_RULE = re.compile(r"[.>](lesson_rule|property) *=")
NAMES_KIND = re.compile(r"[.>]kind *= *[^,]*(FINDING_(?!UNDECLARED)|kind(_of)?\b)")
PROPERTY_VALUE = re.compile(rf"(?:\bproperty *= *|#define PROPERTY_\w+ +)((?:{STRING}|[^,;}}\"\n])*)")
GENERAL = re.compile(r"liveness|availab|progress|terminat|convergence|eventual|safety", re.I)
SILENCE = re.compile(r"((not|never) (answer|repl)|unanswered)(?!.* in time)")
STATED, CONSEQUENCE, GENERAL_PROPERTY = "the stated rule", "its stated consequence", "a general property"


# --- the graders' source ---

def blanked(source):
    """Comments and the insides of literals become spaces, so that brackets can be matched."""
    def blank(match):
        quote = '"' if match[0][0] == '"' else " "
        return quote + re.sub(r"[^\n]", " ", match[0][1:-1]) + quote
    return COMMENT_OR_LITERAL.sub(blank, source)


def bracketed(code, at):
    depth = 0
    for bracket in re.compile(r"[({]|[)}]").finditer(code, at):
        depth += 1 if bracket[0] in "({" else -1
        if depth == 0:
            return code[at:bracket.end()]
    return code[at:]


def findings_without(field, code):
    """A finding in a variable may get the field later in the function."""
    for start in re.finditer(r"\bFAIL(?:_OPS)?\(|struct finding(?: \w+ = |\) ?)\{", code):
        text = bracketed(code, start.end() - 1)
        scope = code[start.start():code.find("\n}", start.start())] if " = " in start[0] else text
        if re.search(r"\.rule *=", scope) and not field.search(scope):
            yield start.start()


def wordings_without(field, code):
    """A wording may get the field from each FAIL_AS that names it."""
    calls = [bracketed(code, call.end() - 1) for call in re.finditer(r"\bFAIL_AS\(", code)]
    for declaration in re.finditer(r"struct wording\b[^;{}()]*?\w+(?:\[\w*\])* = \{|\(struct wording\)\{", code):
        end = code.find(";", declaration.start())
        for start in re.compile(r'(\w*)\]?(?: = |\))?\s*\{(?=\s*(?:"|\.rule\b|[A-Z_]+ *[,"]))').finditer(
                code, declaration.start(), end):
            uses = [call for call in calls if start[1] and re.search(rf"\b{start[1]}\b", call)]
            has_field = field.search(bracketed(code, start.end() - 1))
            if not has_field and not (uses and all(map(field.search, uses))):
                yield start.end()


def sources(folder):
    return sorted(path for path in folder.rglob("*.[ch]"))


def incomplete_checks(folder):
    for path in sources(folder):
        code = blanked(path.read_text())
        lacks = [(at, name) for field, name in ((NAMES_RULE, "lesson_rule or property"), (NAMES_KIND, "kind"))
                 for at in (*findings_without(field, code), *wordings_without(field, code))]
        lacks += [(call.start(), "kind; use sock_fail_as") for call in re.finditer(r"(?<!#define )\bsock_fail\(", code)]
        for at, name in lacks:
            yield f"{path.relative_to(ROOT)}:{code.count(chr(10), 0, at) + 1}: a check has no {name}"


@functools.lru_cache(maxsize=None)
def properties_in(folder):
    """The files that name each property, in `.property = ...` or as a macro PROPERTY_..."""
    found = collections.defaultdict(set)
    for path in sources(folder):
        for value in PROPERTY_VALUE.findall(path.read_text()):
            for name in re.findall(STRING, value):
                found[name[1:-1]].add(path.name)
    return found


def guide_of(lab_id):
    return contracts.FENCED.sub("", next(ROOT.glob(f"stages/*/{lab_id}/guide.md")).read_text()) + "\n"


def rules_of_lesson(lab_id):
    return [rule for title, text in contracts.SECTION.findall(guide_of(lab_id)) if title == "Contract"
            for rule in contracts.rules_of(text)]


@functools.lru_cache(maxsize=None)
def lesson_of(lab_id):
    """Each rule's title by its number, and the names of the parts' properties."""
    listed = "".join(re.findall(r"^\*\*Properties\.\*\*\n\n(.*?)\n\n", guide_of(lab_id), re.M | re.S))
    return ({rule.number: rule.title for rule in rules_of_lesson(lab_id)},
            {name.lower() for name in re.findall(r"\*\*(.*?)\*\*", listed)})


def problems_of_grader(lab):
    folder, (titles, _) = ROOT / "labs" / lab.id, lesson_of(lab.id)
    yield from incomplete_checks(folder)
    source = "".join(path.read_text() for path in sources(folder))
    for number in re.findall(r'\b(?:RULE_\w+ = |lesson_rule = |RULE\(|RULE_IN\("[^"]*", )(\d+)', source):
        if int(number) and int(number) not in titles:
            yield f"the grader names rule {number}, which the lesson lacks"
    places = {row["id"] for row in (*lab.parts, *lab.tests)} | {test["part"] for test in lab.tests}
    places |= {f"{test['id']}/{phase['id']}" for test in lab.tests for phase in test["phases"]}
    for where in re.findall(r'\bRULE_IN\("([^"]*)"', source):
        if where not in places:
            yield f"its rules name `{where}`, which is no part, test or phase"
    elsewhere = re.sub(r"\bRULE(_IN)?\([^)]*\)", "", source) + shared_source()
    for name in re.findall(rf"\bRULE(?:_IN)?\([^)]*({STRING})\)", source):
        if name not in elsewhere:
            yield f"its rules have the property {name}, which no check names"


@functools.lru_cache(maxsize=None)
def shared_source():
    return "".join(path.read_text() for path in sources(ROOT / "core/judge"))


def problems_of_shared_checks():
    return incomplete_checks(ROOT / "core/judge")


# --- a wrong node's verdict ---

@functools.lru_cache(maxsize=None)
def standard_properties():
    return set(re.findall(r'"([a-z -]+)",', (ROOT / "core/judge/lab/finding_kind.c").read_text()))


def stated_rules(path):
    """The rules that the mistake breaks, and those through which it shows."""
    line = re.search(r"^\W+rule: *(.*)", path.read_text(), re.M)
    own, _, then = (line[1] if line else "").partition(" then ")
    return re.findall(r"\w+", own), re.findall(r"\w+", then)


def finding_of(run):
    return (run.get("explanation") or {}).get("finding") or {}


def cited_rule(run):
    finding = finding_of(run)
    return str(finding.get("lesson_rule") or ("protocol" if finding.get("property") == "protocol" else ""))


def kind_of_citation(lab_id, path, run):
    """None if the verdict cites another rule, or none."""
    (own, then), cited, (titles, listed) = stated_rules(path), cited_rule(run), lesson_of(lab_id)
    if cited in own:
        return STATED
    title = titles.get(int(cited), "").lower() if cited.isdigit() else ""
    if cited == "protocol" or title in listed | standard_properties() or GENERAL.search(title):
        return GENERAL_PROPERTY
    return CONSEQUENCE if cited in then else None


def rule_problems(lab_id, path, run):
    (own, then), cited, (titles, _) = stated_rules(path), cited_rule(run), lesson_of(lab_id)
    if not own or not {*own, *then} <= {"protocol", *map(str, titles)}:
        yield "it needs a line `# rule: N`, with rules of the lesson"
    elif not cited:
        yield f"its verdict cites no rule; the check's property is {finding_of(run).get('property')!r}"
    elif not kind_of_citation(lab_id, path, run):
        yield f"it breaks rule {', '.join(own)}, but its verdict cites rule {cited} ({titles.get(int(cited))})"


def lists_value(text, name):
    """As an item of a list in the body. A scalar field may equal the subject by coincidence."""
    try:
        body = json.loads(text)
    except (TypeError, ValueError):
        return False
    return any(name in map(str, field) for field in body.values() if isinstance(field, list))


def node_of(event):
    is_request = event.kind in ("send", "drop") and event.src.startswith("c")
    return event.dst if event.kind in ("recv", "call") or is_request else event.src


def body_of(db, seq):
    text, = db.execute("SELECT text FROM readable WHERE seq = ?", [seq]).fetchone()
    with contextlib.suppress(TypeError, ValueError):
        return body if isinstance(body := json.loads(text), dict) else {}
    return {}


def has_reply(db, call):
    request = body_of(db, call.seq).get("msg_id")
    replies = db.execute("SELECT seq FROM readable WHERE kind = 'reply' AND dst = ? AND seq > ?", [call.src, call.seq])
    return request is not None and any(body_of(db, seq).get("in_reply_to") == request for seq, in replies.fetchall())


def claim_problems(run, file):
    finding = finding_of(run)
    subject, claims = finding.get("subject"), finding.get("claims", [])
    if subject and not subject["name"]:
        yield f"its subject, a {subject['kind']}, has no name"
    if subject and not any(claim["wrong"] for claim in claims):
        yield "it has a subject, but no claim that breaks the rule"
    with contextlib.closing(sqlite3.connect(f"file:{file}?mode=ro", uri=True)) as db:
        events = citations.Events(db)
        for claim in (claim for claim in claims if claim["seq"]):
            event, said = events.numbered(claim["seq"]), f"the claim \"{claim['node']} {claim['says']}\""
            if not event or claim["node"] != node_of(event):
                yield f"{said} is not about the node of its event, {event}"
            elif not claim["says"].strip() or re.search(r"\{@?\w\}", claim["says"]):
                yield f"{said} is empty, or has a gap"
            elif event.kind == "call" and SILENCE.search(claim["says"]) and has_reply(db, event):
                yield f"{said} cites a request whose reply came late: {event}"
            elif claim["lacks"] and subject:
                text, = db.execute("SELECT text FROM readable WHERE seq = ?", [claim["seq"]]).fetchone()
                if lists_value(text, subject["name"]):
                    yield f"{said} cites an event that has {subject['name']}: {event}"


def problems_of_verdict(lab_id, path, run, file):
    return [*rule_problems(lab_id, path, run), *claim_problems(run, file)]


def summary(kinds):
    counts = collections.Counter(kinds)
    return f"of {len(kinds)} verdicts, " + ", ".join(
        f"{counts[kind]} cite {kind}" for kind in (STATED, GENERAL_PROPERTY, CONSEQUENCE))


# --- as a script ---

def describe(run):
    finding = finding_of(run)
    subject = finding.get("subject")
    claims = "; ".join(f"{'!' * one['wrong']}{one['node']} {one['says']}" for one in finding.get("claims", []))
    return (f"    [{cited_rule(run) or finding.get('property')}] {run.get('rule')}\n    seen: {run.get('seen')}\n"
            f"    {subject['kind'] + ' ' + subject['name'] if subject else 'no subject'}: {claims}")


def check_node(lab, with_screens, path):
    header = path.read_text()
    test, words = (re.search(rf"^\W+{key}", header, re.M)[1] for key in (r"test: *([\w-]+)", "next: *(.*)"))
    command, _ = lab.build("python" if path.suffix == ".py" else "c", path)
    with tempfile.TemporaryDirectory() as folder:
        job = lab.grade("wrong", command, "-t", test, "--seed", str(recorded_seeds.seed_of(path)), "--seeds", "1",
                        cwd=folder, env={**os.environ, "COLUMNS": str(citations.SCREEN_COLUMNS)})
        run = next((run for run in job.runs if run["verdict"] == "failed"), None)
        if not run:
            return [f"it does not fail {test}", job.text[-600:]], {}
        file = pathlib.Path(folder, run["file"])
        problems = [*problems_of_verdict(lab.id, path, run, file), *citations.problems(run, file),
                    *citations.screen_problems(run, job.text), *(first_screen.problems(file) if with_screens else [])]
    if words != "-" and words not in f"{run.get('seen')} | {run.get('hint', '').split('; or ')[0]}":
        problems.append(f"its verdict lacks the words of `# next:`; the hint is: {run.get('hint')}")
    return problems, run


def chosen_nodes(labs, words):
    chosen = {}
    for word in words or labs:
        if word in labs:
            names = chosen.setdefault(word, [])
        elif chosen:
            names.append(pathlib.Path(word).stem)
        else:
            sys.exit(f"no such lab: {word}")
    return {labs[lab_id]: [path for path in sorted((ROOT / "tests/wrong" / lab_id).glob("*.*"))
                           if path.suffix in (".py", ".c") and (not names or path.stem in names)]
            for lab_id, names in chosen.items()}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("-j", type=int, default=len(os.sched_getaffinity(0)))
    parser.add_argument("-v", action="store_true", help="print each finding")
    parser.add_argument("--screens", action="store_true", help="check each failure's first screen too")
    parser.add_argument("--static", action="store_true", help="read the source, and run no node")
    parser.add_argument("--properties", action="store_true", help="list the properties of the shared checks")
    parser.add_argument("names", nargs="*")
    options = parser.parse_args()
    if options.properties:
        for name, files in sorted(properties_in(ROOT / "core/judge").items()):
            print(f"{name:32} {' '.join(sorted(files))}")
        return
    os.environ.update(DLAB_CONFIRM="0", DLAB_NO_SHRINK="1", DLAB_RERUN="0")
    labs = {row["id"]: Lab(row) for row in json.loads(Job([DLAB, "list", "--json"]).text)["labs"]}
    tally, kinds = harness.Tally(), []

    def tell(what, problems, detail=""):
        if problems:
            tally.check(what, False, "\n".join([*(f"    {problem}" for problem in problems), detail]))
        else:
            tally.counts["ok"] += 1

    if not options.names:
        tell("shared checks name their rules", list(problems_of_shared_checks()))
    with concurrent.futures.ThreadPoolExecutor(options.j) as pool:
        for lab, paths in chosen_nodes(labs, options.names).items():
            tell(f"{lab.id}: the checks name their rules", list(problems_of_grader(lab)))
            paths, check = [] if options.static else paths, functools.partial(check_node, lab, options.screens)
            for path, (problems, run) in zip(paths, pool.map(check, paths)):
                kinds.append(kind_of_citation(lab.id, path, run))
                tell(f"{lab.id}: {path.name}", problems, describe(run))
                if options.v and not problems:
                    print(f"{path.name} (rule {', '.join(stated_rules(path)[0])})\n{describe(run)}")
    print(summary(kinds))
    tally.finish()


if __name__ == "__main__":
    main()
