#!/usr/bin/env python3
"""Follows the "Use it" sections of the lessons, the capstone and the front pages."""
import argparse
import json
import sys
import tempfile
from pathlib import Path

sys.path[1:1] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("", "labs")]
from harness import ROOT, SOAK, dlab, tally
from lab import Lab
from soak import nodes_of
from use_it_steps import follow, section_of

LABS = "shard", "quorum", "raft-kv", "two-phase-commit", "mapreduce", "kafka", "chat"


def follow_lesson(lab, language, source, fabric):
    page, = ROOT.glob(f"stages/*/{lab.id}/guide.md")
    command, complaints = lab.build(language, source)
    assert not complaints, complaints
    with tempfile.TemporaryDirectory() as folder:
        Path(folder).chmod(0o755)  # for the containers
        Path(folder, "book.txt").write_text(page.read_text())
        follow(section_of(page), folder, "--fabric", fabric, "--", *command)


def follow_capstone(fabric):
    with tempfile.TemporaryDirectory() as folder:
        dlab("new work --lang python", cwd=folder)
        work = Path(folder, "work")
        dlab("new-lab shop", cwd=work)
        solution, = work.glob("labs/shop/solution/python/*.py")
        dlab("next shop", cwd=work)
        (work / "shop/shop.py").write_text(solution.read_text())
        follow(section_of(ROOT / "stages/manual/capstone.md"), work, "--fabric", fabric)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("labs", nargs="*", default=[*LABS, "capstone", "readme"])
    parser.add_argument("-f", "--fabric", default="sim")
    parser.add_argument("--all-nodes", action="store_true", default=SOAK, help="not only the C references")
    options = parser.parse_args()
    for lab in (Lab(row) for row in json.loads(dlab("list --json").stdout)["labs"] if row["id"] in options.labs):
        nodes = [node for *node, only_part in nodes_of(lab) if not only_part]
        for name, language, source in nodes if options.all_nodes and options.fabric != "docker" else nodes[:1]:
            tally.attempt(name, follow_lesson, lab, language, source, options.fabric)
    if "capstone" in options.labs:
        tally.attempt("capstone", follow_capstone, options.fabric)
    if "readme" in options.labs:
        page = "stages/README.md"
        with tempfile.TemporaryDirectory() as folder:
            tally.attempt(page, follow, section_of(ROOT / page), folder, "--fabric", options.fabric)
    tally.finish()


if __name__ == "__main__":
    main()
