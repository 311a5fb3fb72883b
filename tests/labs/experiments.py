#!/usr/bin/env python3
"""Plays the lesson screen's experiments, and checks what it says of each node.

The walk's node of the part must confirm the answer, also with renamed messages, and the node of the part before must
not. Any other correct node may differ in its design, but is never called unfinished and breaks no rule.
The Python and Go references and the nodes of tests/right run only with DLAB_SOAK=1, or when --nodes names them."""
import argparse
import json
import re
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import walk_files
from disguises import header
from harness import BUILD, DLAB, ROOT, SOAK, dlab, run, tally
from lab import Lab
from renamed_node import renamed
from walks import NO_NEW_CODE

CONFIRMED, DESIGN, UNFINISHED, UNCHECKED = "confirmed", "another design", "unfinished", "unchecked"
PHRASES = {DESIGN: "differs from the lesson's design", UNFINISHED: "differs from that of a finished node",
           UNCHECKED: "The expected answer was"}
OUTCOMES = {
    "walk": {CONFIRMED},
    "renamed": {CONFIRMED},
    "before": {DESIGN, UNFINISHED},
    "c": {CONFIRMED, DESIGN},
    "finished": {CONFIRMED, DESIGN},
    "python": {CONFIRMED, DESIGN},
    "go": {CONFIRMED, DESIGN},
    "right": {CONFIRMED, DESIGN},
}
QUICK_KINDS = ["renamed", "before", "c"]


def experiments_of(lab_id):
    """{part: {key: [values]}}"""
    experiments = {}
    for path in ROOT.glob(f"stages/*/{lab_id}/experiments.txt"):
        for section in re.split(r"^part: ", re.sub(r"\n +", " ", path.read_text()), flags=re.M)[1:]:
            for key, value in re.findall(r"^(\w+): (.*)", section, re.M):
                experiments.setdefault(section.split()[0], {}).setdefault(key, []).append(value)
    return experiments


def built(lab, language, source):
    command, complaint = lab.build(language, source)
    assert not complaint, complaint
    return command


def nodes_of(lab, index, kind):
    """Yields (name, the source of a Python node or a command)."""
    starter, walk = walk_files.read(lab.id)
    sources = [starter] + [source for name, source in walk.items() if not walk_files.step_of(name)]
    part = lab.parts[index]["id"]
    if kind == "right":
        for path in sorted(ROOT.glob(f"tests/right/{lab.id}/*.*")):
            if part in map(lab.part_of, (header(path, "part") or part).split()) and path.stem != "first_step":
                yield path.stem, built(lab, "c" if path.suffix == ".c" else "python", path)
    elif kind in ("c", "python", "go"):
        yield kind, built(lab, kind, ROOT / "solutions" / lab.id / kind)
    elif kind != "before" or (lab.id, part) not in NO_NEW_CODE:
        yield kind, {"before": sources[index], "walk": sources[index + 1], "finished": sources[-1],
                     "renamed": renamed(lab.id, sources[index + 1])}[kind]


def play(work, lab, index, node):
    if isinstance(node, str):
        (work / lab.id / f"{lab.id}.py").write_text(node)
    command = [] if isinstance(node, str) else ["--", *node]
    return run(BUILD / "tests/labs/experiment_screens", lab.id, index, *command, cwd=work,
               env={"DLAB": str(DLAB), "DLAB_HOME": str(ROOT)})


def outcome_of(screen):
    return next((outcome for outcome, phrase in PHRASES.items() if phrase in screen), CONFIRMED)


def check(name, kind, experiment, output):
    screens = output.stdout.split("\f")
    asked, _, answered, _, _ = (" ".join(screen.split()) for screen in screens)
    outcome = outcome_of(answered)
    if kind == "before" and "✗ a node answers init" in answered:
        tally.check(f"{name}: crashes at its start", experiment["answer"][0] not in answered, screens[2])
        return
    labels = [line.split(" | ")[0] for line in experiment["check"]]
    demands = {
        f"the outcome is one of {OUTCOMES[kind]}": outcome in OUTCOMES[kind],
        "the question and its measurements fit": all(text in asked for text in experiment["text"] + labels),
        "the answer fits": experiment["answer"][0] in answered,
        "the answer is not given away": "expected:" not in asked,
        "a difference says what was expected": outcome == CONFIRMED or "(expected:" in answered,
        "no command is refused": kind == "before" or not output.stderr,
        "no rule is broken": kind == "before" or not screens[2].splitlines()[2].startswith(" ✗"),
    }
    unmet = [demand for demand, holds in demands.items() if not holds]
    tally.check(f"{name}: {outcome}", not unmet, f"{unmet}\n{output.stderr}{screens[2]}")


def check_lab(work, lab, options):
    for part, experiment in experiments_of(lab.id).items():
        if options.names and not {lab.id, f"{lab.id}/{part}"} & set(options.names):
            continue
        index = [one["id"] for one in lab.parts].index(part)
        for kind in options.nodes:
            for name, node in nodes_of(lab, index, kind):
                output = play(work, lab, index, node)
                check(f"{lab.id}/{part}, {name}", kind, experiment, output)
                if options.screens:
                    (options.screens / f"{lab.id}.{part}.{name}.txt").write_text(output.stdout)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="LAB[/PART]")
    parser.add_argument("--nodes", nargs="+", choices=OUTCOMES, default=list(OUTCOMES) if SOAK else QUICK_KINDS)
    parser.add_argument("--screens", type=Path, metavar="FOLDER", help="also write the final screens there")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder, "work")
        dlab("new", work, "--lang", "python")
        for row in json.loads(dlab("list --json").stdout)["labs"]:
            check_lab(work, Lab(row, "-O0"), options)
    tally.finish()


if __name__ == "__main__":
    main()
