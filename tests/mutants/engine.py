#!/usr/bin/env python3
"""Draws mutants of the engine at random, and reports the share that the tests kill. README.md gives the rule."""
import argparse
import json
import os
import random
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from mutations import instrument, mutants_of_file

ROOT = Path(__file__).resolve().parents[2]
MAX_MUTANTS = 255  # the first byte of the state file is 1 + the active mutant, and each further byte is a mutant's flag
FREES_MEMORY = re.compile(r"(\w+_free|json_decref|sqlite3_finalize)\(|\w+_done\(&")
# Sources, and the suites that may kill their mutants. Words after a unit test are its arguments.
PLACES = {
    "checkers": (["judge/check/*.c"], """
        unit/test_check_*, unit/test_txn_*, unit/test_history_*, unit/test_list_prefixes, unit/test_live_registers,
        unit/test_bank_unanswered, unit/test_order, unit/test_kv, unit/test_sessions, unit/test_rules,
        cli/check.sh, cli/test_*histories, cli/test_check_reports, cli/test_unanswered_*, cli/test_export_edn,
        cli/test_maelstrom_store, cli/test_live_checks"""),
    "progress": (["learner/progress/*.c", "cli/learn/cmd_reset.c", "cli/tool/cmd_clean.c"], """
        unit/test_progress*, unit/test_points, unit/test_home, cli/learn.sh, cli/test_roadmap, cli/test_hints,
        cli/test_optional_parts, cli/test_failure_memory, cli/test_deep_folders, cli/test_practice, cli/test_course,
        cli/test_command_advice, cli/test_stored_course"""),
    "fabric": (["fabric/*.c"], """
        unit/test_contract all sim:*, unit/test_contract all proc:*, unit/test_fabric_*, unit/test_link,
        unit/test_slow, unit/test_single_faults, unit/test_traitor, unit/test_machine_delay, unit/test_fault_kinds,
        unit/test_explore, unit/test_overflow,
        cli/replay.sh, cli/run.sh, cli/sockets.sh, cli/test_slow, cli/test_single_messages,
        cli/test_machine_faults, cli/test_fault_effects, cli/test_byzantine, cli/test_startup_messages,
        cli/test_connections, cli/test_server_hosts, cli/test_start_plan, cli/test_limits, cli/test_missing_program,
        cli/test_unbuffered_log, cli/test_live_faults"""),
    "scores": (["grade/score/**/*.c", "grade/publish/export_check/*.c"], """
        unit/test_ledger, unit/test_score*, cli/test_gradebook*, cli/test_export_check, cli/test_course_weights,
        cli/test_grade_absences, cli/test_grade_batches, cli/test_grade_blame, cli/test_grade_copies,
        cli/test_grade_cost, cli/test_grade_course, cli/test_grade_marks, cli/test_grade_names, cli/test_grade_owners,
        cli/test_grade_push, cli/test_grade_regrades, cli/test_grade_scenarios, cli/test_grade_storms,
        cli/test_grade_students, cli/test_platform_term"""),
}
# It precedes each mutated file. A file selects the mutant, because dlab and the tests clear the environment.
PRELUDE = """
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#pragma GCC diagnostic ignored "-Wnonnull"
#pragma GCC diagnostic ignored "-Warray-bounds"
#pragma GCC diagnostic ignored "-Wstringop-overflow"
#pragma GCC diagnostic ignored "-Wformat-overflow"
#pragma GCC diagnostic ignored "-Wformat-truncation"
#pragma GCC diagnostic ignored "-Wreturn-type"
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>
__attribute__((weak)) unsigned char *mutate_state;
__attribute__((constructor)) static void mutate_start(void)
{
    int fd = mutate_state ? -1 : open("STATE", O_RDWR);
    if (fd >= 0) { mutate_state = mmap(0, 256, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0); close(fd); }
}
static inline int mutate_condition(int id, int value, int forced)
{
    if (value == forced || !mutate_state) return value;
    mutate_state[1 + id] = 1;
    return mutate_state[0] == 1 + id ? forced : value;
}
#define mutate_call(id) mutate_condition(id, 1, 0)
#line 1
"""


class Test(NamedTuple):
    suite: str
    arguments: list
    cpu: float
    wall: float
    reached: list  # the mutants that would change its run

    def __str__(self):
        return " ".join([self.suite, *self.arguments])


def draw(tree, seed, count):
    """The same number for each place, as (place, mutant)."""
    generator = random.Random(seed)
    for place, (patterns, _) in PLACES.items():
        paths = sorted(path for pattern in patterns for path in (tree / "core").glob(pattern))
        mutants = [mutant for path in paths for mutant in mutants_of_file(path) if not FREES_MEMORY.match(mutant.text)]
        yield from ((place, mutant) for mutant in generator.sample(mutants, count // len(PLACES)))


def suites_of(tree, place):
    """Each is a path in tests/, with arguments."""
    for entry in PLACES[place][1].split(","):
        pattern, *arguments = entry.split()
        suffix = ".c" if pattern.startswith("unit/") else "" if pattern.endswith(".sh") else ".py"
        for path in sorted((tree / "tests").glob(pattern + suffix)):
            yield str(path.relative_to(tree / "tests")), arguments


def words_of(path):
    return {word[:5] for word in Path(path).stem.split("_")} - {"test", "cmd", "grade"}


def tests_for(number, mutant, tests):
    """Unit tests, then scripts that share a word with the mutant's file name, then the rest; each cheapest first."""
    def rank(test):
        is_script = not test.suite.startswith("unit/")
        return is_script, is_script and not words_of(test.suite) & words_of(mutant.path), test.cpu
    return sorted((test for test in tests if number in test.reached), key=rank)


class Copy:
    """A commit in a folder of its own, built once with all mutants of a draw."""

    def __init__(self, folder):
        self.folder, self.tree, self.state = folder, folder / "tree", folder / "state" / "mutants"

    def extract(self, commit):
        subprocess.run(["git", "clone", "-q", "--no-checkout", ROOT, self.tree], check=True)
        subprocess.run(["git", "-C", self.tree, "checkout", "-q", "--detach", commit], check=True)
        self.state.parent.mkdir()

    def restore_sources(self):
        subprocess.run(["git", "-C", self.tree, "checkout", "-q", "core"], check=True)

    def plant(self, mutants):
        for path in {mutant.path for mutant in mutants}:
            path.write_text(PRELUDE.replace("STATE", str(self.state)) + instrument(path, mutants))

    def build(self, suites):
        units = {f"build/tests/{Path(suite).stem}" for suite, _ in suites if suite.startswith("unit/")}
        subprocess.run([os.environ.get("MAKE", "make"), "-s", "build/dlab", "build/tests/cli/dlab", *sorted(units)],
                       cwd=self.tree, check=True)

    def command(self, suite):
        if suite.startswith("unit/"):
            return [self.tree / "build/tests" / Path(suite).stem]
        return ["bash" if suite.endswith(".sh") else sys.executable, self.tree / "tests" / suite]

    def run(self, command, active=None, cpu_limit=120, wall_limit=1800):
        """Returns how the command ended, its CPU time, and its output."""
        self.state.write_bytes(bytes([0 if active is None else 1 + active]) + bytes(MAX_MUTANTS))
        self.state.chmod(0o666)  # tests also run dlab as other users
        namespaces = ["unshare", "--mount", "--pid", "--net", "--ipc", "--fork", "--kill-child", "--mount-proc"]
        confined = [sys.executable, "-S", Path(__file__).resolve().with_name("confined.py"), cpu_limit, wall_limit]
        settings = {"DLAB_HOME": str(self.tree), "CMOCKA_TEST_ABORT": "1", "LC_ALL": "C.UTF-8",
                    "PATH": f"{os.path.dirname(shutil.which('cc'))}:/usr/bin:{os.environ['PATH']}"}
        output = subprocess.run([str(word) for word in (*namespaces, *confined, self.state.parent, *command)],
                                cwd=self.tree, env=settings, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, errors="replace", check=True).stdout
        ending, cpu = output.split()[-2:]
        return ending, float(cpu), output

    def survey(self, suite, arguments):
        """Runs a suite without a mutant. Only the tests that pass here may kill one."""
        command = self.command(suite)
        is_unittest = suite.endswith(".py") and re.search(r"^ +main\(\)$", command[1].read_text(), re.M)
        if is_unittest:
            command[1:1] = [self.state.with_name("each_test.py"), self.state]
            command[1].write_text(Path(__file__).with_name("each_test.py").read_text())
        began = os.times().elapsed
        ending, cpu, output = self.run(command + arguments)
        if ending != "passed":
            log = self.folder / f"{Path(suite).stem}.log"
            log.write_text(output)
            print(f"{suite} {ending} without a mutant; see {log}", flush=True)
        if is_unittest:
            rows = map(json.loads, re.findall(r"^each_test (.*)", output, re.M))
            return [Test(suite, [name], *figures) for name, *figures in rows]
        reached = [number for number, flag in enumerate(self.state.read_bytes()[1:]) if flag]
        return [Test(suite, arguments, cpu, os.times().elapsed - began, reached)] if ending == "passed" else []

    def try_to_kill(self, number, tests, cap):
        """Returns the outcome and its detail."""
        spent = 0
        for tried, test in enumerate(tests):
            if spent >= cap:
                return "survived", f"{tried} of {len(tests)} tests"
            command = self.command(test.suite) + test.arguments
            ending, cpu, output = self.run(command, number, 3 * test.cpu + 3, 3 * test.wall + 60)
            if ending != "passed":
                (self.folder / f"{number}.log").write_text(output)
                return "killed", f"{test} {ending}"
            spent += cpu
        return ("survived", f"all {len(tests)} tests") if tests else ("unreached", "no test")


def remembered(path, compute):
    """An interrupted draw continues where it stopped."""
    if not path.exists():
        path.write_text(json.dumps(compute()))
    return json.loads(path.read_text())


def rate_place(copy, place, drawn, cap):
    suites = list(suites_of(copy.tree, place))
    copy.build(suites)
    tests = [Test(*row) for suite, arguments in suites
             for row in remembered(copy.folder / ("-".join([Path(suite).stem, *arguments]) + ".json"),
                                   lambda: copy.survey(suite, arguments))]
    for number, mutant in drawn:
        outcome, detail = remembered(copy.folder / f"{number}.json",
                                     lambda: copy.try_to_kill(number, tests_for(number, mutant, tests), cap))
        change = "deleted" if mutant.forced is None else ("false", "true")[mutant.forced]
        print(f"{outcome:<9} {number:>3} {mutant.path.name}:{mutant.line} {mutant.function}: "
              f"{' '.join(mutant.text.split())[:80]} -> {change}  ({detail})", flush=True)
        yield outcome == "killed"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="for the copy, the results and the logs; one for each draw")
    parser.add_argument("--seed", type=int, required=True)
    parser.add_argument("--count", type=int, default=60, choices=range(4, MAX_MUTANTS, 4), metavar="MULTIPLE_OF_4")
    parser.add_argument("--commit", default="HEAD")
    parser.add_argument("--cap", type=float, default=15, help="CPU seconds after which a mutant starts no further test")
    options = parser.parse_args()
    copy = Copy(options.folder.resolve())
    if not copy.tree.exists():
        copy.extract(options.commit)
    settings = [options.seed, options.count, options.commit, options.cap]
    if remembered(copy.folder / "draw.json", lambda: settings) != settings:
        parser.error(f"{copy.folder} holds a draw with other options")
    copy.restore_sources()
    drawn = list(draw(copy.tree, options.seed, options.count))
    copy.plant([mutant for _, mutant in drawn])
    killed = 0
    for place in PLACES:
        own = [(number, mutant) for number, (where, mutant) in enumerate(drawn) if where == place]
        count = sum(rate_place(copy, place, own, options.cap))
        print(f"{place}: {count} of {len(own)} killed", flush=True)
        killed += count
    print(f"{killed} of {len(drawn)} killed")


if __name__ == "__main__":
    main()
