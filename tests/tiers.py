"""Which suites there are, and which command runs each. tests/README.md describes the commands."""
import os
import pathlib
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parent.parent
TESTS = ROOT / "tests"
BUILD = ROOT / os.environ.get("BUILD", "build")
SANITIZED_BUILD = ROOT / "build-asan"
SANITIZED = {"ASAN_OPTIONS": "detect_leaks=1:abort_on_error=1", "UBSAN_OPTIONS": "print_stacktrace=1:halt_on_error=1"}
OWN_FILES = {"DLAB_HOME": str(ROOT)}  # a program in build/tests would otherwise use the files of an installed dlab
LONG = {"DLAB_SOAK": "1"}
FUZZ_SECONDS, SEARCH_MINUTES = 20, 10

# A suite's lane says what it may run beside. The lanes run side by side, and those that need the machine come last.
COMPUTES, WAITS, DOCKER, ALONE = "computes", "waits", "docker", "alone"

# The scripts in tests/cli, and the unit tests, that do not belong to their usual tier.
QUICK_SCRIPTS = ("run.sh", "learn.sh", "replay.sh", "screen.sh", "check.sh", "steps.sh", "test_grade_scenarios.py",
                 "test_live_paths.py", "test_tiers.py")
# Those that take more than about seven seconds of CPU time, apart from the main guards of grades and stored work.
SLOW_SCRIPTS = ("demo.sh", "polling.sh", "test_actions.py", "test_bench.py", "test_branched_storms.py",
                "test_by_hand.py", "test_byzantine.py",
                "test_case_studies.py", "test_closed_steps.py", "test_code_findings.py", "test_current_build.py",
                "test_decisive_steps.py", "test_demo_nodes.py", "test_diagnosis.py", "test_edit_live.py",
                "test_evidence.py", "test_explanations.py", "test_export_check.py", "test_fork_snapshots.py",
                "test_grade_absences.py", "test_grade_autograders.py", "test_grade_entries.py", "test_grade_imports.py",
                "test_grade_intake.py", "test_grade_names.py", "test_grade_owners.py", "test_grade_platforms.py",
                "test_grade_versions.py", "test_gradebook_runs.py", "test_hash_order.py", "test_interview.py",
                "test_live_rules.py", "test_machine_trouble.py", "test_maelstrom.py", "test_needs.py",
                "test_node_names.py", "test_phases.py", "test_platform_dates.py", "test_platform_facts.py",
                "test_portfolio.py", "test_practice.py", "test_prints.py", "test_quiz.py", "test_real_bugs.py",
                "test_short_verdict.py", "test_situations.py", "test_target_faults.py", "test_twin_puzzles.py",
                "test_unknown_facts.py")
RELEASE_SCRIPTS = ("threads.sh", "test_grade_course_cases.py", "test_grade_own_lab.py", "test_own_lab_soak.py",
                   "builds.sh", "lesson_walk.sh", "test_demo_pace.py", "test_file_systems.py", "test_mit.py",
                   "test_suggested_commands.py", "test_finished_labs.py", "test_bench_target.py",
                   "test_lesson_screen.py")
SLOW_ELSEWHERE = ("sdk/test_editors.py", "sdk/test_fast_starts.py", "sdk/test_imports.py", "sdk/test_slips.py",
                  "sdk/test_java_main.py", "page/test_site.py", "page/test_activities.py", "page/test_shop_page.py")
SLOW_UNIT_TESTS = ("test_check_linear", "test_shrink", "test_board", "test_controls", "test_store", "test_vtime")

# Where all labs share a mechanism, these stand for the others.
REAL_TIME_LABS = ("sockets", "broadcast", "raft")  # real sockets, client load under loss, and timers with restarts
GRADED_LABS = ("echo", "lsm")  # a workspace in each language, and the disk model
FORMS_LABS = ("broadcast", "raft-kv", "two-phase-commit")  # lists, reports of logs, and nested objects
DEBUG_LABS = ("hotstuff", "two-phase-commit")  # forged messages, and crashes after a file write
WALK_LABS = ("broadcast", "raft")  # a short walk, and one with steps
BENCH_LABS = ("crdt", "raft-kv")  # local answers, and a quorum
LIVE_RULES_LABS = ("broadcast", "raft-kv", "two-phase-commit")  # sets, linearizability, and reports of nodes
RELEASE_LABS = ("two-phase-commit", "kademlia")


class Suite(NamedTuple):
    name: str
    command: list
    minutes: int = 20      # its time limit, which is only meant to end a suite that hangs
    env: dict = {}
    lane: str = COMPUTES
    needs: tuple = ()      # make targets, besides `programs`
    labs: tuple = ()       # the labs that it checks, which follow the command as arguments
    by_name: bool = False  # it runs only if it or one of its labs is named


def script(path, *arguments, name=None, **settings):
    program = "bash" if path.endswith(".sh") else "python3"
    return Suite(name or " ".join([path, *arguments]), [program, TESTS / path, *arguments], **settings)


def long_form(path, *arguments, **settings):
    suite = script(path, *arguments, env=LONG, **{"minutes": 120, **settings})
    return suite._replace(name=f"{suite.name}, long form")


def make(target, **settings):
    """A target that prints no totals counts as one check."""
    command = f'make -s -C "$ROOT" {target} && echo "1 passed, 0 failed"'
    return Suite(f"make {target}", ["sh", "-c", command], **settings)


def scripts_in(folder):
    """Paths relative to tests/."""
    paths = (path for pattern in ("*.sh", "test_*.py", "run.py") for path in (TESTS / folder).glob(pattern))
    return sorted(f"{folder}/{path.name}" for path in paths)


def fuzz_targets():
    for source in sorted((TESTS / "fuzz").glob("fuzz_*.c")):
        yield source.stem, source.with_name("corpus") / source.stem.removeprefix("fuzz_")


def unit_tests(build=BUILD):
    """By their sources, because a build folder may hold programs that have since been renamed."""
    for source in sorted((TESTS / "unit").glob("test_*.c")):
        yield Suite(f"unit/{source.stem}", [build / "tests" / source.stem], env=OWN_FILES)
    for target, corpus in fuzz_targets():
        yield Suite(f"unit/corpus of {target}", [build / "tests" / f"replay_{target}", corpus], env=OWN_FILES)


def is_slow(unit_test):
    return unit_test.command[0].name in SLOW_UNIT_TESTS


def lab_ids():
    folders = [path.name for path in (ROOT / "labs").iterdir() if (path / f"{path.name}.c").exists()]
    return tuple(sorted(folders + [path.stem for path in (ROOT / "labs").glob("*.c")]))


def main_path():
    return tuple(lab for lab in lab_ids() if (ROOT / "solutions" / lab / "walk").is_dir())


def electives():
    return tuple(lab for lab in lab_ids() if lab not in main_path())


def labs_with_experiments():
    return tuple(path.parent.name for path in sorted(ROOT.glob("stages/*/*/experiments.txt")))


def labs_with_marks():
    lines = (TESTS / "labs/bug_steps.txt").read_text().splitlines()
    return tuple(dict.fromkeys(line.split()[0] for line in lines if not line.startswith("#")))


def lab_script(path, *arguments, labs, **settings):
    return script(path, *arguments, labs=labs, **{"minutes": 60, **settings})


def split_lab_checks(labs, which):
    """`make test-slow` runs these on the main path, and a release runs them on the electives."""
    yield lab_script("labs/check-labs.py", "--correct", name=f"labs/check-labs.py --correct, {which}", labs=labs)
    for path in "labs/live_pictures.py", "labs/old_data.py":
        yield lab_script(path, name=f"{path}, {which}", labs=labs)


def quick():
    """`make test`. It needs a C compiler and Python, and no other language."""
    yield script("labs/check-labs.py", "--sample")
    yield lab_script("labs/check-labs.py", "--texts", labs=lab_ids(), by_name=True)
    yield lab_script("labs/check-labs.py", "--short", labs=lab_ids(), by_name=True)
    yield from (script(f"cli/{name}") for name in QUICK_SCRIPTS)
    yield from (suite for suite in unit_tests() if not is_slow(suite))
    yield script("tools/layers.py")


def commit_lab_checks():
    yield lab_script("labs/check-labs.py", "--c-reference", labs=lab_ids())
    yield lab_script("labs/check-labs.py", "--cheapest", labs=main_path())
    for path in "labs/live.py", "labs/served.py", "labs/slow_load.py":
        yield lab_script(path, labs=main_path())
    yield lab_script("labs/twins.py", name="labs/twins.py, a few labs", labs=REAL_TIME_LABS)
    yield script("labs/disguises.py", "--ci")
    yield script("labs/timeouts.py")
    yield script("forms/test_forbidden.py")
    yield lab_script("labs/real_time.py", "--brief", "-f", "proc", labs=REAL_TIME_LABS, lane=WAITS)
    yield lab_script("labs/real_time.py", "--brief", "-f", "docker", labs=("broadcast",), lane=DOCKER)


def commit():
    """`make test-all`, which .ci/run calls after `make test`."""
    yield from commit_lab_checks()
    elsewhere = [f"cli/{name}" for name in (*QUICK_SCRIPTS, *SLOW_SCRIPTS, *RELEASE_SCRIPTS, "test_docker_engines.py")]
    for folder in ("cli", "sdk", "determinism", "page", "otlp", "lint"):
        yield from (script(path) for path in scripts_in(folder) if path not in (*elsewhere, *SLOW_ELSEWHERE))
    yield script("cli/test_docker_engines.py", lane=DOCKER)
    yield script("docker/compose.py", lane=DOCKER)
    for suite in unit_tests(SANITIZED_BUILD):
        yield suite._replace(name=f"{suite.name}, sanitizers", env={**suite.env, **SANITIZED}, needs=("sanitized",))
    yield script("sdk/run.py", "--more")
    yield script("sdk/languages.py")
    yield script("sdk/short_route.py")
    yield script("arm64/first_steps.py")
    yield script("debug/run.py", "FromTheVerdict.test_python", "Python.test_a_node_that_now_exits_early",
                 "Python.test_a_launcher", "OtherRuns.test_a_forwarded_request_keeps_its_src",
                 "OtherRuns.test_a_crash_after_a_write", name="debug/run.py, pdb")
    yield from (script(f"lessons/{name}") for name in ("form.py", "syllabus.py", "test_diagram.py", "use_it.py"))
    yield script("hostile/boxes.py")
    yield make("run-lint", minutes=60)


def slow_lab_checks():
    yield from split_lab_checks(main_path(), "main path")
    yield lab_script("labs/check-labs.py", "--cheapest", name="labs/check-labs.py --cheapest, all labs", labs=lab_ids())
    for path in "labs/live.py", "labs/served.py", "labs/slow_load.py":
        yield lab_script(path, name=f"{path}, electives", labs=electives())
    yield lab_script("labs/live_blame.py", labs=lab_ids())
    yield lab_script("labs/twins.py", labs=lab_ids())
    yield lab_script("labs/walks.py", labs=WALK_LABS)
    yield lab_script("labs/bench.py", labs=BENCH_LABS)
    yield lab_script("labs/live_rules.py", labs=LIVE_RULES_LABS)
    yield lab_script("forms/run.py", labs=FORMS_LABS)
    yield lab_script("labs/debug_replays.py", labs=DEBUG_LABS)
    yield lab_script("labs/grading_ways.py", "--brief", labs=GRADED_LABS, lane=DOCKER)


def slow():
    """`make test-slow`: ordinary suites for which .ci/run has no time."""
    yield from slow_lab_checks()
    yield from (script(f"cli/{name}") for name in SLOW_SCRIPTS)
    yield from map(script, SLOW_ELSEWHERE)
    yield script("debug/test_java.py", "Java.test_project", "Java.test_changed_code_and_an_editor",
                 name="debug/test_java.py, jdb")
    yield make("strict", minutes=60)


def memory_checks():
    yield script("cli/sockets.sh", str(SANITIZED_BUILD), name="cli/sockets.sh, sanitizers", env=SANITIZED,
                 needs=("sanitized",))
    options = f'-max_total_time={FUZZ_SECONDS} -verbosity=0 -artifact_prefix="$0-"'  # keeps a failing input in build/
    fuzz = f'mkdir new-inputs && "$0" {options} new-inputs "$1" && echo "1 passed, 0 failed"'
    for target, corpus in fuzz_targets():
        yield Suite(f"fuzz/{target}", ["sh", "-c", fuzz, BUILD / "fuzz" / target, corpus], needs=("fuzzers",))


def other_labs(path, labs, done):
    return lab_script(path, name=f"{path}, other labs", labs=tuple(lab for lab in labs if lab not in done))


def release():
    """`make release-check` runs these with the slow ones: all wrong nodes, and a sample of everything else."""
    yield lab_script("labs/check-labs.py", "--release", labs=lab_ids(), minutes=120)
    yield from split_lab_checks(electives(), "electives")
    yield lab_script("labs/experiments.py", labs=labs_with_experiments())
    yield script("labs/check-tutorial.py")
    yield other_labs("labs/live_rules.py", lab_ids(), LIVE_RULES_LABS)
    yield other_labs("labs/walks.py", main_path(), WALK_LABS)
    yield other_labs("labs/bench.py", lab_ids(), BENCH_LABS)
    yield other_labs("forms/run.py", lab_ids(), (*FORMS_LABS, "sockets"))
    yield other_labs("labs/debug_replays.py", lab_ids(), DEBUG_LABS)
    yield lab_script("labs/marks.py", labs=labs_with_marks())
    yield script("labs/soak.py", "--minutes", str(SEARCH_MINUTES), minutes=SEARCH_MINUTES + 30, lane=ALONE)
    yield lab_script("labs/old_solutions.py", "--storms", "5", labs=RELEASE_LABS)
    yield lab_script("labs/real_time.py", "--brief", labs=RELEASE_LABS, lane=DOCKER)
    yield from (script(f"cli/{name}") for name in RELEASE_SCRIPTS)
    yield from filter(is_slow, unit_tests())
    yield from (script(path) for folder in ("faults", "debug") for path in scripts_in(folder))
    yield long_form("cli/test_bench_target.py")
    yield long_form("cli/test_current_build.py")
    yield long_form("lessons/speed.py")
    yield long_form("sdk/short_route.py")
    yield script("compat/run.py", minutes=60)
    yield from (script(f"lessons/{name}") for name in ("breaks.py", "snippets.py"))
    yield script("lessons/figures.py", "--check")
    yield from (script("lessons/speed.py", "--language", language) for language in ("c", "go"))
    yield script("bench/run.py", env={"BENCH_TINY": "1", "BUILD": str(BUILD)}, needs=("bench-programs",))
    yield from memory_checks()
    yield from (script(path, lane=ALONE) for path in (*scripts_in("hostile"), "hostile/grading.py"))
    yield from (script(path, minutes=60, lane=DOCKER) for path in scripts_in("package"))
    # Beside other suites, the engine in netem's emulated machine is too slow for dlab's time limits.
    yield from (script(f"docker/{name}", minutes=60, lane=lane, needs=("docker-test-programs",))
                for name, lane in (("run.py", DOCKER), ("lab.py", DOCKER), ("netem.py", ALONE)))
    yield script("arm64/run.py", "sample", minutes=120)


def lab_sweeps():
    labs = lab_ids()
    for path in ("labs/check-labs.py", "labs/always_ends.py", "labs/walks.py", "labs/old_solutions.py", "labs/live.py",
                 "labs/old_data.py", "labs/disguises.py", "labs/timeouts.py", "labs/scenario_soak.py", "forms/run.py",
                 "labs/grading_ways.py", "labs/real_time.py", "mutants/mutants.py"):
        yield long_form(path, labs=labs, lane=ALONE, minutes=24 * 60)
    yield long_form("labs/bench.py", labs=labs, minutes=24 * 60)
    yield long_form("labs/slow_load.py", "--parts", "--nodes", labs=labs, minutes=24 * 60)
    yield long_form("labs/live_rules.py", "--all-tests", labs=labs, minutes=24 * 60)
    yield long_form("labs/live_blame.py", "--runs", "100", "--saves", "20", labs=labs, minutes=24 * 60)


def sweeps():
    """`make sweep ONLY=NAME`. A release needs none of them."""
    yield from lab_sweeps()
    yield long_form("labs/real_time.py", "-f", "docker", "--wrong", "60", lane=ALONE)
    for path in ("labs/large_runs.py", "labs/known_misses.py", "labs/real_libraries.py", "forms/libraries.py",
                 "determinism/compilers.py", "sdk/newest_runtimes.py"):
        yield script(path, env=LONG, minutes=120)
    for study in sorted(ROOT.glob("stages/*/case-studies/*/lab.txt")):
        yield long_form("cli/test_case_studies.py", study.parent.name, lane=ALONE)
    yield long_form("cli/test_decisive_steps.py")
    yield long_form("cli/test_target_faults.py")
    yield script("cli/demo.sh", name="cli/demo.sh, 10 seeds", minutes=120, env={"DEMO_SEEDS": "10"})
    for path in "docker/course.py", "docker/main_path.py", "docker/terminals.py":
        yield script(path, env=LONG, minutes=120, lane=DOCKER)
    for path in "lessons/use_it.py", "page/test_activities.py":
        yield script(path, "-f", "docker", minutes=120, lane=DOCKER)
    yield long_form("docker/netem.py", "demo", lane=ALONE, needs=("docker-test-programs",))
    yield script("arm64/run.py", name="arm64/run.py, all", env=LONG, minutes=13 * 60, lane=ALONE)
    valgrind = ["valgrind", "-q", "--error-exitcode=9", "--leak-check=full", "--child-silent-after-fork=yes"]
    for name in ("lanes", "progress", "text", "check_set", "fault", "link", "proto", "services", "store"):
        yield Suite(f"unit/test_{name}, valgrind", [*valgrind, BUILD / "tests" / f"test_{name}"], 60, OWN_FILES)
    yield make("lint", env=LONG, minutes=120)._replace(name="path analysis")


TIERS = {"quick": quick, "commit": commit, "slow": slow, "release": release, "sweep": sweeps}


def choose(suites, names):
    """A lab's id stands for that lab's checks, and other names match parts of suites' names. If both are given, the
    named suites check only those labs."""
    if not names:
        return [suite for suite in suites if not suite.by_name]
    labs = [name for name in names if name in lab_ids()]
    words = [name for name in names if name not in labs]
    for word in words:
        if not any(word in suite.name for suite in suites):
            raise LookupError(word)
    chosen = [suite for suite in suites if any(word in suite.name for word in words) or not words and suite.labs]
    if not labs:
        return chosen
    narrowed = [(suite, tuple(lab for lab in suite.labs if lab in labs)) for suite in chosen]
    return [suite._replace(labs=own) for suite, own in narrowed if own or not suite.labs]
