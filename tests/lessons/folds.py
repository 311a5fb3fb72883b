"""The form of a lesson's properties, folds, rule numbers and protocol page. form.py runs these checks."""
import re

from lesson_kit import HERE

FOLD = re.compile(r"^<details>\n<summary>(?!Answer<)([^<>`*\n]+)</summary>\n\n"
                  r"((?:(?!<details>|^###? ).)+?)\n\n</details>\n", re.M | re.S)
PROPERTIES = re.compile(r"\n\*\*Properties\.\*\*\n\n(?:- \*\*[^*]+\*\*: .+\n(?:  .+\n)*){2,3}\n")
CONTRACT = re.compile(r"^### Contract\n(.*?)(?=^###? |\Z)", re.M | re.S)
RULE = re.compile(r"^(\d+)\. \*\*([^*]+)\.\*\*", re.M)
PROTOCOL = "## The protocol on one page"
SPEED = "## How fast is it?"
PROTOCOL_SECTIONS = ["State", "Messages", "Handlers", "Invariant"]
PROTOCOL_WORDS_MAX = 600
TITLES = HERE / "rule_titles.txt"


def rules_of(text):
    return {int(number): " ".join(title.split()) for number, title in RULE.findall("".join(CONTRACT.findall(text)))}


def problems_of_rule_numbers(lab, text):
    """Courses, hints and students' notes refer to rules by number, so a published number keeps its meaning."""
    rules = rules_of(text)
    for number, title in re.findall(rf"^{lab} (\d+) (.*)", TITLES.read_text(), re.M):
        if rules.get(int(number)) != title:
            yield f"rule {number} must remain \"{title}\"; if only its title changed, update {TITLES.name}"


def problems_of_part(text):
    if not PROPERTIES.match(text):
        yield "it must open with **Properties.** and two or three items \"- **Name**: statement\""
    for contract in CONTRACT.findall(text):
        if RULE.search(FOLD.sub("", contract)):
            yield "its rules must be folded"
        for title, body in FOLD.findall(contract):
            numbers, named = [number for number, _ in RULE.findall(body)], re.findall(r"\d+", title)
            if numbers and named[:1] + named[-1:] != [numbers[0], numbers[-1]]:
                yield f"the fold \"{title}\" must name its rules, {numbers[0]} to {numbers[-1]}"


def problems_of_protocol(text):
    before, _, rest = text.partition(f"\n{PROTOCOL}\n")
    page = rest.partition("\n## ")[0]
    if not page:
        return
    if not re.findall(r"^## .*", before, re.M)[-1].startswith(("## Part ", SPEED)) or "\n## Part " in rest:
        yield "the protocol's page must follow the last part, or the section on speed"
    if re.findall(r"^### (.*)", page, re.M) != PROTOCOL_SECTIONS:
        yield f"the protocol's page needs exactly these sections: {', '.join(PROTOCOL_SECTIONS)}"
    words = len(re.findall(r"\S*\w\S*", page))
    if words > PROTOCOL_WORDS_MAX:
        yield f"the protocol's page has {words} words, and {PROTOCOL_WORDS_MAX} fit on a page"


def problems(lab, text, parts):
    yield from problems_of_rule_numbers(lab, text)
    yield from problems_of_protocol(text)
    for name, part in parts.items():
        yield from (f"part {name}: {problem}" for problem in problems_of_part(part))
