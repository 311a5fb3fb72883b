#!/usr/bin/env python3
"""Runs CI's suites on an instrumented build (`make coverage`), and reports the line coverage of core/ and tui/.

usage: line_coverage.py [--report] [NAME...]

NAME chooses suites, as in suites.py. Counts add up over several calls, until BUILD/profiles is deleted. --report runs
nothing. The counters are in files that all processes map, so forked and killed processes count too.
"""
import argparse
import collections
import json
import pathlib
import subprocess
import sys

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
import suites
from job import drop_user_settings, prefer_plain_python
from tiers import BUILD, DOCKER, ROOT, choose, commit, quick, script, slow

PROFILES, MERGED, PAGES = BUILD / "profiles", BUILD / "merged.profdata", BUILD / "html"
LARGEST = 20


def ci_suites():
    """Without those that run another build, or no dlab."""
    for suite in (*quick(), *commit(), *slow(), script("docker/run.py", lane=DOCKER, minutes=30)):
        if "sanitized" not in suite.needs and not suite.name.startswith(("lint/", "tools/", "make ")):
            yield suite._replace(minutes=3 * suite.minutes)


def programs():
    tests = BUILD / "tests"
    found = [BUILD / "dlab", tests / "cli/dlab", *tests.glob("test_*"), *tests.glob("replay_*")]
    return [path for path in found if not path.suffix]


def share_profiles():
    """Creates dlab's counter files so that every user may write them, because some tests run it as other users."""
    for program in programs()[:2]:
        subprocess.run([program, "--version"], stdout=subprocess.DEVNULL, check=True)
    PROFILES.chmod(0o777)
    for path in PROFILES.iterdir():
        path.chmod(0o666)


def llvm_cov(*words):
    first, *others = programs()
    objects = [f"-object={path}" for path in others]
    command = ["llvm-cov-22", *words, f"-instr-profile={MERGED}", first, *objects, ROOT / "core", ROOT / "tui"]
    return subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout


def print_folders(files):
    run, lines = collections.Counter(), collections.Counter()
    for file in files:
        parts = pathlib.Path(file["filename"]).relative_to(ROOT).parts
        for folder in (parts[0], "/".join(parts[:2])):
            run[folder] += file["summary"]["lines"]["covered"]
            lines[folder] += file["summary"]["lines"]["count"]
    print(f"{'folder':<18} {'lines':>7} {'run':>7}")
    for folder in sorted(+lines):
        print(f"{folder:<18} {lines[folder]:>7,} {run[folder] / lines[folder]:>7.1%}")


def print_unused(functions):
    calls, length = collections.Counter(), {}
    for function in functions:
        path = pathlib.Path(function["filenames"][0])
        if path.is_relative_to(ROOT / "core") or path.is_relative_to(ROOT / "tui"):
            first, _, last, *_ = function["regions"][0]
            place = f"{path.relative_to(ROOT)}:{first} {function['name'].rpartition(':')[2]}"
            calls[place] += function["count"]
            length[place] = last - first + 1
    unused = sorted((place for place in length if not calls[place]), key=length.get, reverse=True)
    print(f"\n{len(unused):,} of {len(length):,} functions never ran. The largest, in lines:")
    for place in unused[:LARGEST]:
        print(f"{length[place]:>5}  {place}")


def report():
    subprocess.run(["llvm-profdata-22", "merge", "--failure-mode=all", "-o", MERGED, *PROFILES.iterdir()],
                   check=True)
    [data] = json.loads(llvm_cov("export", "-skip-expansions"))["data"]
    print_folders(data["files"])
    print_unused(data["functions"])
    llvm_cov("show", "-format=html", f"-output-dir={PAGES}")
    print(f"\nEach line: {PAGES / 'index.html'}")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--report", action="store_true")
    parser.add_argument("names", nargs="*")
    options = parser.parse_args()
    try:
        chosen = [] if options.report else choose(list(ci_suites()), options.names)
    except LookupError as name:
        parser.error(f"no suite is called {name}")
    prefer_plain_python()
    drop_user_settings()
    share_profiles()
    failed = sum(result.counts[1] for result in suites.run_all(chosen).values())
    report()
    if failed:
        print(f"{failed} tests failed, so more lines may be covered than this report shows.")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main())
