#!/usr/bin/env python3
"""Writes into each main-path lesson how much code its parts take, counted in the lab's walk.

usage: walk_sizes.py [LAB...]             (`make guides`; check-labs.py reports an old size, or a long gap)
       walk_sizes.py --table [LAB...]     prints the lines between two green marks, for each part that needs several
"""
import re
import sys

import walk_files
from messages import ROOT

GAP_MAX = 40
OPENING = re.compile(r"^(## Part \d+, ([\w-]+):.*\n\n\*\*Properties\.\*\*\n\n(?:.+\n)+\n)"
                     r"(?:\*\*Size\.\*\* .*\n\n)?", re.M)


def gaps(lab_id, starter, nodes):
    """For each part, the lines that each of its nodes adds to the one before."""
    found = {}
    for name, before in zip(nodes, [starter, *nodes.values()]):
        found.setdefault(walk_files.part_of(name), []).append(walk_files.new_lines(lab_id, before, nodes[name]))
    return found


def sizes(lab_id, starter, nodes):
    parts = {name: source for name, source in nodes.items() if not walk_files.step_of(name)}
    return {part: lines for part, (lines,) in gaps(lab_id, starter, parts).items()}


def size_in_words(lines):
    if lines < 5:
        return "A few lines of code." if lines else "No new code."
    return f"About {(lines + 2) // 5 * 5 if lines < 50 else (lines + 5) // 10 * 10} lines of Python."


def renewed(lab_id, guide):
    """The lesson with its sizes as they should be."""
    words = {part: size_in_words(lines) for part, lines in sizes(lab_id, *walk_files.read(lab_id)).items()}
    if not words:
        return guide
    if lab_id in walk_files.COPIED_FROM:
        words[next(iter(words))] += f" They are added to your code from `{walk_files.COPIED_FROM[lab_id]}`."
    return OPENING.sub(lambda part: f"{part[1]}**Size.** {words[part[2]]}\n\n", guide)


def long_gaps(lab_id, starter, nodes):
    for part, lines in gaps(lab_id, starter, nodes).items():
        if max(lines) > GAP_MAX:
            yield f"part {part} needs {max(lines)} lines between two green marks, and {GAP_MAX} is the limit"


def problems_of_lab(lab_id, guide):
    yield from long_gaps(lab_id, *walk_files.read(lab_id))
    if renewed(lab_id, guide) != guide:
        yield "a part's size differs from its walk; run `make guides`"


def print_table(lab_ids):
    print(f"{'part':30}{'lines':>6}{'most':>6}  between marks")
    for lab_id in lab_ids:
        walk = walk_files.read(lab_id)
        total = sizes(lab_id, *walk)
        for number, (part, lines) in enumerate(gaps(lab_id, *walk).items(), 1):
            is_copy = number == 1 and lab_id in walk_files.COPIED_FROM
            if len(lines) > 1 or total[part] > GAP_MAX or is_copy:
                print(f"{f'{lab_id} {part}':30}{total[part]:6}{max(lines):6}  {' '.join(map(str, lines))}")


def main():
    lab_ids = [word for word in sys.argv[1:] if word != "--table"]
    lab_ids = lab_ids or sorted(folder.parent.name for folder in ROOT.glob("solutions/*/walk"))
    if "--table" in sys.argv:
        print_table(lab_ids)
        return
    for path in (path for lab_id in lab_ids for path in ROOT.glob(f"stages/*/{lab_id}/guide.md")):
        new = renewed(path.parent.name, path.read_text())
        if new != path.read_text():
            path.write_text(new)
            print(f"  {path.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
