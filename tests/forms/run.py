#!/usr/bin/env python3
"""Checks that a verdict does not depend on how a node writes its messages.

Each lab's C reference and wrong nodes run as they are, and then in each combination of the forms in forms.h. Every run
must have the same verdict, rule and skipped checks, and every test must reach the same situations. For a difference,
this names the forms that cause it alone, and prints a command that repeats it.

Build the filter first: make build/tests/forms/dlab
"""
import argparse
import collections
import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import sys
import tempfile

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("", "labs")]
import harness
import recorded_seeds
from job import Job
from lab import Lab
from tiers import BUILD, ROOT

DLAB = BUILD / "tests/forms/dlab"
FIELDS = BUILD / "tests/forms/fields"
SETTINGS = {"DLAB_HOME": str(ROOT), "DLAB_RERUN": "0", "DLAB_CONFIRM": "0", "DLAB_NO_SHRINK": "1"}
FORMS = dict(re.findall(r'X\(\w+, "([\w-]+)", "(\w+)"\)', (ROOT / "tests/forms/forms.h").read_text()))
COMBINATIONS = {name: [form for form in FORMS if FORMS[form] == name] for name in FORMS.values()}
ZEROS = {"int": "0", "text": '""', "bool": "false"}
EXPLAINED_MAX = 3  # differences of one node in one combination

# A longer form really costs more, so a test with a budget for the bytes of messages gets only the others.
SAME_LENGTH = ("sorted-keys", "reversed-keys", "crlf", "ids-from-zero", "ids-per-peer")


class Node:
    """A program, with the file of the fields that its messages have (struct_fields.h)."""

    def __init__(self, lab, name, command, known_fields):
        self.lab, self.name, self.command = lab, name, command
        self.fields = FIELDS / f"{lab.id}-{name}"
        self.fields.write_text(known_fields)
        self.counts_bytes = set()  # tests, as far as they have run

    def invocation(self, forms, tests, seed, seeds):
        settings = {**SETTINGS, "FORMS": ",".join(forms), "FORMS_FIELDS": str(self.fields)}
        options = [word for test in tests for word in ("-t", test)]
        return settings, [DLAB, "test", self.lab.id, "--fabric", "sim", "-j", "1", *options,
                          "--seed", str(seed), "--seeds", str(seeds)]

    def outcomes(self, forms, tests, seed, seeds):
        """For each (test, seed): what must not differ, and what the verdict saw."""
        settings, words = self.invocation(forms, tests, seed, seeds)
        with tempfile.TemporaryDirectory() as folder:
            report = pathlib.Path(folder, "report.json")
            job = self.lab.run("forms", [*words, "--json", report, "--", *self.command], cwd=folder,
                               env={**os.environ, **settings})
            graded = json.loads(report.read_text() or "{}") if report.exists() else {}
        if not graded.get("tests"):
            return {(test, seed): ({"verdict": f"no report, status {job.status}"}, job.text[-500:]) for test in tests}
        self.counts_bytes |= {test["id"] for test in graded["tests"] for run in test["runs"]
                              if any(map(is_byte_budget, run.get("measures", [])))}
        return {(test["id"], run["seed"]): (outcome(test, run, seeds), run.get("seen", ""))
                for test in graded["tests"] for run in test["runs"]}


def is_byte_budget(measure):
    words = f"{measure['what']} {measure['unit']}"
    return measure["bound"] and re.search(r"bytes|\bkB\b", words) and not re.search("disk|stored|folder", words)


def outcome(test, run, seeds):
    unreached = [one["what"] for one in test["situations"] if not one["reached"] and seeds == 1]
    return {"verdict": run["verdict"], "rule": run.get("rule"), "unreached": unreached,
            "skipped": sorted(one["what"] for one in run.get("skipped", []))}


def causes(node, forms, key, plain):
    """The forms that cause the difference alone. Halves that cause none are not searched."""
    if len(forms) == 1:
        return forms
    halves = forms[:len(forms) // 2], forms[len(forms) // 2:]
    return [form for half in halves if node.outcomes(half, [key[0]], key[1], 1).get(key, [None])[0] != plain
            for form in causes(node, half, key, plain)]


def explain(node, forms, key, plain, written):
    alone = node.outcomes([], [key[0]], key[1], 1)[key][0]
    found = causes(node, forms, key, alone)
    settings, words = node.invocation(found[:1] or forms, [key[0]], key[1], 1)
    lines = [f"{key[0]}, seed {key[1]}: caused by {', '.join(found) or 'several forms together'}"]
    lines += [f"  {what}: {plain[0].get(what)} -> {written[0].get(what)}" for what in {**plain[0], **written[0]}
              if plain[0].get(what) != written[0].get(what)]
    lines += [f"  seen: {written[1] or plain[1]}"] if written[1] or plain[1] else []
    command = [*(f"{name}={value}" for name, value in settings.items()), *words, "--", *node.command]
    return "\n".join(f"    {line}" for line in [*lines, "  " + shlex.join(map(str, command))])


def compare(node, forms, batch, plain):
    """Explains the differences between runs in these forms and the plain ones."""
    tests, seed, seeds = batch
    counting = [test for test in tests if test in node.counts_bytes]
    groups = [(forms, [test for test in tests if test not in counting]),
              ([form for form in forms if form in SAME_LENGTH], counting)]
    for fair, group in groups:
        written = node.outcomes(fair, group, seed, seeds) if fair and group else {}
        differing = [key for key in written if key in plain and written[key][0] != plain[key][0]]
        kinds = {repr((plain[key][0], written[key][0])): key for key in reversed(differing)}
        for key in list(kinds.values())[-EXPLAINED_MAX:]:
            yield explain(node, fair, key, plain[key], written[key])
        if len(differing) > 1:
            yield f"    {len(differing)} runs differ, in {' '.join(sorted({test for test, _ in differing}))}"


def check_node(tally, node, batches, combinations, verdict):
    plains = [node.outcomes([], *batch) for batch in batches]
    others = {key: one for plain in plains for key, one in plain.items() if one[0]["verdict"] != verdict}
    if others:  # otherwise a node that cannot start would show no difference
        tally.check(f"{node.lab.id}: {node.name} has {verdict} without forms", False, f"    {others}"[:1000])
    for name, forms in combinations.items():
        problems = [text for batch, plain in zip(batches, plains) for text in compare(node, forms, batch, plain)]
        tally.check(f"{node.lab.id}: {node.name} has the same results as {name}", not problems, "\n".join(problems))


def fields_of_replies(lab):
    """An optional field of a reply is a field of its type, even if no run has it."""
    return "".join(f"0 {call['answer'].split()[0]} {key} {ZEROS.get(kind, 'null')}\n" for call in lab.calls
                   for key, kind in re.findall(r"(\w+)\??:([^ }]+)", call["answer"] or ""))


def check_lab(tally, lab, options):
    command, error = lab.build("c", ROOT / "solutions" / lab.id / "c")
    if error:
        tally.check(f"{lab.id}: the reference builds", False, error)
        return
    tests = [test for test in lab.tests_of(None) if not options.test or test in options.test]
    storms = [test for test in tests if test.endswith("storm")]
    directed = [test for test in tests if test not in storms]
    batches = [(directed, 1, 1), (storms, 1, options.storms)]
    reference = Node(lab, "reference", command, fields_of_replies(lab))
    check_node(tally, reference, [batch for batch in batches if batch[0] and batch[2]], options.forms, "passed")
    paths = sorted(path for path in (ROOT / "tests/wrong" / lab.id).glob("*.*") if path.suffix in (".c", ".py"))
    own_test = {path: re.match(r"\W+test:\s*([\w-]+)", path.read_text())[1] for path in paths}
    for path in [path for path in paths if own_test[path] in tests][:options.wrong]:
        command, _ = lab.build("c" if path.suffix == ".c" else "python", path)
        node = Node(lab, path.name, command, reference.fields.read_text())
        check_node(tally, node, [([own_test[path]], recorded_seeds.seed_of(path), 1)], options.forms, "failed")


def chosen_forms(text):
    names = text.split(",")
    if unknown := [name for name in names if name not in FORMS and name not in COMBINATIONS]:
        raise argparse.ArgumentTypeError(f"{unknown[0]} is none of {', '.join([*COMBINATIONS, *FORMS])}")
    return {name: COMBINATIONS[name] for name in names} if set(names) <= set(COMBINATIONS) else {
        text: [form for name in names for form in COMBINATIONS.get(name, [name])]}


def count(text):
    return None if text == "all" else int(text)


def read_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("labs", nargs="*", metavar="LAB")
    parser.add_argument("-j", type=int, default=len(os.sched_getaffinity(0)), help="labs at a time")
    parser.add_argument("-t", "--test", action="append", help="only this test, and the wrong nodes that name it")
    parser.add_argument("--forms", type=chosen_forms, default=COMBINATIONS, help="forms or combinations, with commas")
    parser.add_argument("--storms", type=int, default=20 if harness.SOAK else 1, metavar="N")
    parser.add_argument("--wrong", type=count, default="all" if harness.SOAK else 1, metavar="all|N", help="per lab")
    return parser.parse_args()


def main():
    options = read_options()
    if not DLAB.exists():
        sys.exit(f"run `make {os.path.relpath(DLAB, ROOT)}` first")
    rows = json.loads(Job([DLAB, "list", "--json"], env={**os.environ, **SETTINGS}).text)["labs"]
    labs = {row["id"]: Lab(row, "-O1") for row in rows if row["kind"] == "lines"}
    if unknown := set(options.labs) - {row["id"] for row in rows}:
        sys.exit(f"there is no lab {unknown.pop()}")
    FIELDS.mkdir(exist_ok=True)
    tally = harness.Tally()
    with concurrent.futures.ThreadPoolExecutor(options.j) as pool:
        list(pool.map(lambda lab: check_lab(tally, lab, options),
                      [lab for name, lab in labs.items() if name in (options.labs or labs)]))
    costs = collections.Counter({name: lab.cost["forms"] for name, lab in labs.items() if lab.cost["forms"]})
    dearest = ", ".join(f"{name} {seconds:.1f}" for name, seconds in costs.most_common(5))
    print(f"{sum(costs.values()):.0f} s of processor time ({dearest})")
    tally.finish()


if __name__ == "__main__":
    main()
