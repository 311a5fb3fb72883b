"""Each rule of a lesson needs a check that cites it and a wrong node that breaks it, unless the lesson ends the rule
with "Not tested: " and the reason. places.py starts from the checks, so it cannot notice a rule that has none.

A check cites a rule by its constant RULE_..., by `lesson_rule = N`, or through a row of the lab's `rules`. A wrong node
breaks the rules of its line `# rule:`. findings.py compares that line with the node's verdict.
"""
import re

import findings
from lab import ROOT

CONSTANT = re.compile(r"\b(RULE_\w+) = (\d+)")
NUMBER = re.compile(r'\b(?:lesson_rule = |RULE(?:_AFTER_RESTART)?\(|RULE_(?:IN|FOR)\("[^"]*", )(\d+)')
USE = re.compile(r"\bRULE_\w+\b(?! = \d)")
MAIN_PATH_UNTESTED_PERCENT = 2


def demands(lab_id):
    return [rule for rule in findings.rules_of_lesson(lab_id) if not rule.is_assumption]


def cited_rules(lab_id):
    code = "".join(findings.blanked(path.read_text()) for path in findings.sources(ROOT / "labs" / lab_id))
    constants = dict(CONSTANT.findall(code))
    return {*NUMBER.findall(code), *(constants.get(name) for name in USE.findall(code))}


def broken_rules(lab_id):
    return {number for path in (ROOT / "tests/wrong" / lab_id).glob("*.*") for number in findings.stated_rules(path)[0]}


def gaps(lab_id):
    cited, broken = cited_rules(lab_id), broken_rules(lab_id)
    for rule in demands(lab_id):
        name, number = f"rule {rule.number} ({rule.title})", str(rule.number)
        if not rule.tests and number in broken:
            yield f"{name} is stated as not tested, but a wrong node breaks it"
        elif rule.tests and number not in cited:
            yield f"{name} is cited by no check"
        elif rule.tests and number not in broken:
            yield f"{name} is broken by no wrong node"


def roadmap(tracks):
    return re.findall(rf'\{{ "([\w-]+)", (?:{tracks})', (ROOT / "core/learner/catalogue/roadmap.c").read_text())


def built_in_labs():
    return roadmap("MAIN_PATH|PROMOTED|ELECTIVE")


def problems_of_main_path():
    rules = [rule for lab_id in roadmap("MAIN_PATH|PROMOTED") for rule in demands(lab_id)]
    untested = sum(not rule.tests for rule in rules)
    if 100 * untested > MAIN_PATH_UNTESTED_PERCENT * len(rules):
        yield f"{untested} of the main path's {len(rules)} rules are not tested"
