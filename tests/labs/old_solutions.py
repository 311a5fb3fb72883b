#!/usr/bin/env python3
"""Runs the solutions that the last two supported releases showed, from git, with their own SDK copy and with today's.

They are each lab's references and its finished walk. One may fail only for a bug that the changelog lists.
A solution that is the same in the last release runs with today's SDK only once.
"""
import argparse
import concurrent.futures
import json
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import walk_files
from harness import RELEASES, ROOT, SUPPORTED_RELEASES, dlab, run, tally
from lab import Lab

KINDS = ("walk", "python", "c", "go")
SETTINGS = {"DLAB_RERUN": "0", "DLAB_NO_SHRINK": "1"}
# (commit, lab, kind): the tests that fail, and the words with which the changelog lists the bug.
KNOWN_BUGS = {}


def check_out(commit, tree, has_own_sdk):
    tree.mkdir()
    run("git", "-C", ROOT, "archive", "-o", tree / "source.tar", commit, "solutions", "core/sdk")
    shutil.unpack_archive(tree / "source.tar", tree)
    if not has_own_sdk:
        shutil.copytree(ROOT / "core/sdk", tree / "core/sdk", dirs_exist_ok=True)


def is_same_in_last_release(commit, source):
    """Also compares the other labs' folders that it uses."""
    text = "".join(path.read_text() for path in source.iterdir() if path.is_file())
    labs = {source.parent.name, *re.findall(rf"\.\./([\w-]+)/{source.name}\b", text)}
    folders = [f"solutions/{lab}/{source.name}" for lab in labs]
    return not run("git", "-C", ROOT, "diff", "--quiet", commit, RELEASES[-1], "--", *folders, status=None).returncode


def build(source, tree):
    """Returns the node's command."""
    if source.name == "walk":  # as in a workspace, the SDK is in the folder above
        shutil.copytree(tree / "core/sdk/python", source.parent, dirs_exist_ok=True)
        (source / "node.py").write_text(list(walk_files.unpack(sorted(source.glob("*.patch"))).values())[-1])
    if source.name == "c":
        run("cc", "-I", tree / "core/sdk/c", "-o", "node", *source.glob("*.c"), "-lpthread", "-lm", cwd=source)
    elif source.name == "go":
        run("go", "build", "-o", "node", ".", cwd=source, env={"GOFLAGS": "-mod=mod", "GOPROXY": "off"})
    else:
        return ["python3", min(source.glob("*.py"))]
    return [source / "node"]


def is_listed(lab, words):
    page = (ROOT / ".github/CHANGELOG.md").read_text()
    return any(f"`{lab.id}`" in line and words in line for line in page.splitlines())


def check(commit, tree, lab, kind, storms):
    source, failed = tree / "solutions" / lab.id / kind, {}
    command = build(source, tree)
    for is_storm, seeds in (False, 1), (True, storms):
        tests = [test["id"] for test in lab.tests if test["points"] and test["id"].endswith("storm") == is_storm]
        if tests:
            job = lab.grade(kind, command, *(f"--test={test}" for test in tests), "--seeds", seeds, cwd=source,
                            env={**os.environ, **SETTINGS})
            assert job.runs, job.text
            failed.update({one["test"]: one for one in job.runs if one["verdict"] != "passed"})
    excused, words = KNOWN_BUGS.get((commit, lab.id, kind), ((), ""))
    problems = [f"{test}, seed {one['seed']}: {one['rule']}: {one['seen']}" for test, one in failed.items()
                if test not in excused or not is_listed(lab, words)]
    tally.check(f"{tree.name}: {lab.id}/{kind}", not problems, "\n".join(problems))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("labs", nargs="*", metavar="LAB")
    parser.add_argument("-k", "--kind", action="append", choices=KINDS)
    parser.add_argument("-j", type=int, default=len(os.sched_getaffinity(0)), help="nodes at a time")
    parser.add_argument("--storms", type=int, default=500)
    options = parser.parse_args()
    labs = {row["id"]: Lab(row) for row in json.loads(dlab("list --json", cwd=ROOT).stdout)["labs"]}
    if unknown := set(options.labs) - set(labs):
        parser.error(f"no such lab: {', '.join(unknown)}")
    with tempfile.TemporaryDirectory() as folder, concurrent.futures.ThreadPoolExecutor(options.j) as pool:
        for commit in SUPPORTED_RELEASES[-2:]:
            if run("git", "-C", ROOT, "cat-file", "-e", commit, status=None).returncode:
                tally.skip(commit, "the git history is not available")
                continue
            for sdk in "own", "current":
                tree = Path(folder, f"{commit}-{sdk}-sdk")
                check_out(commit, tree, sdk == "own")
                sources = [source for name in options.labs or labs for kind in options.kind or KINDS
                           if (source := tree / "solutions" / name / kind).is_dir()]
                if sdk == "current" and commit != RELEASES[-1]:
                    sources = [source for source in sources if not is_same_in_last_release(commit, source)]
                nodes = [(commit, tree, labs[source.parent.name], source.name) for source in sources]
                list(pool.map(lambda node: check(*node, options.storms), nodes))
    tally.finish()


if __name__ == "__main__":
    main()
