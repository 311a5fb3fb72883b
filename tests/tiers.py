"""Which suites there are, and which tier runs each. tests/README.md has the same as a table."""
import os
import pathlib
import re
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parent.parent
TESTS = ROOT / "tests"
BUILD = ROOT / os.environ.get("BUILD", "build")
SANITIZED_BUILD = ROOT / "build-asan"
SANITIZED = {"ASAN_OPTIONS": "detect_leaks=1:abort_on_error=1", "UBSAN_OPTIONS": "print_stacktrace=1:halt_on_error=1"}
OWN_FILES = {"DLAB_HOME": str(ROOT)}  # a program in build/tests would otherwise use the files of an installed dlab
FUZZ_SECONDS, SEARCH_MINUTES = 60, 20
SOAK_LABS = ("broadcast", "two-phase-commit")  # the sample of sweeps that take hours for all labs

# The scripts of tests/cli that `make test` runs, and those that only `make soak` runs. The others, and so each new one,
# belong to `make test-all`.
MAIN_PATHS = ("run.sh", "learn.sh", "replay.sh", "screen.sh", "check.sh", "test_maelstrom.py", "test_scenarios.py",
              "test_grade_scenarios.py", "test_tiers.py", "boards.sh", "steps.sh", "test_fork_server.py")
SOAK_ONLY = ("threads.sh", "test_grade_course_cases.py", "test_grade_own_lab.py", "test_own_lab_soak.py")
# Too slow for a plain `make test`, but every plain `.ci/run` runs them, with ONLY=costly.
COSTLY = ("cli/test_maelstrom.py", "cli/test_scenarios.py", "cli/boards.sh", "cli/test_fork_server.py",
          "test_check_linear", "test_shrink", "test_board", "test_controls", "test_store", "test_vtime")


class Suite(NamedTuple):
    name: str
    command: list
    minutes: int = 10
    env: dict = {}
    alone: bool = False    # it measures the wall clock, or uses Docker or every core; the others run side by side
    needs: tuple = ()      # make targets, besides `programs`
    labs: tuple = ()       # the labs that it checks, which follow the command as arguments
    group: str = ""        # the suites of a group need a long build, so they belong to one share
    by_name: bool = False  # it runs only if it or one of its labs is named
    narrows: bool = False  # if labs are named together with it, it checks only those, and they select nothing else
    endless: bool = False  # it keeps its own progress, and has more to do after a pass


def script(path, *arguments, name=None, **settings):
    program = "bash" if path.endswith(".sh") else "python3"
    return Suite(name or " ".join([path, *arguments]), [program, TESTS / path, *arguments], **settings)


def make(name, target, **settings):
    return Suite(name, ["make", "--no-print-directory", "-C", ROOT, target], alone=True, **settings)


def scripts_in(folder):
    """Paths relative to tests/."""
    paths = (path for pattern in ("*.sh", "test_*.py", "run.py") for path in (TESTS / folder).glob(pattern))
    return sorted(f"{folder}/{path.name}" for path in paths)


def fuzz_targets():
    for source in sorted((TESTS / "fuzz").glob("fuzz_*.c")):
        yield source.stem, source.with_name("corpus") / source.stem.removeprefix("fuzz_")


def unit_tests(build):
    """By their sources, because a build folder may hold programs that have since been renamed."""
    for source in sorted((TESTS / "unit").glob("test_*.c")):
        yield Suite(source.stem, [build / "tests" / source.stem], env=OWN_FILES)
    for target, corpus in fuzz_targets():
        yield Suite(f"corpus of {target}", [build / "tests" / f"replay_{target}", corpus], env=OWN_FILES)


def lab_ids():
    folders = [path.name for path in (ROOT / "labs").iterdir() if (path / f"{path.name}.c").exists()]
    return tuple(sorted(folders + [path.stem for path in (ROOT / "labs").glob("*.c")]))


# Within a tier the longest suites come first, so that no core is idle at the end.

def quick():
    """`make test`. It needs a C compiler and Python, and no other language."""
    yield script("labs/check-labs.py", "--sample", name="labs, a sample")
    yield script("labs/check-labs.py", "--texts", name="labs, their texts", labs=lab_ids(), by_name=True)
    yield script("labs/check-labs.py", "--short", name="labs, by name", minutes=60, labs=lab_ids(), by_name=True)
    yield script("labs/check-labs.py", "--cheapest", name="labs, the cheapest wrong nodes", minutes=45, by_name=True,
                 narrows=True)
    for suite in (*(script(f"cli/{name}") for name in MAIN_PATHS), *unit_tests(BUILD)):
        yield suite._replace(name=f"{suite.name}, costly", by_name=True) if suite.name in COSTLY else suite
    yield script("tools/layers.py", name="layers")


def labs_with_experiments():
    return tuple(path.parent.name for path in sorted(ROOT.glob("stages/*/*/experiments.txt")))


def labs_with_marks():
    lines = (ROOT / "tests/labs/bug_steps.txt").read_text().splitlines()
    return tuple(dict.fromkeys(line.split()[0] for line in lines if not line.startswith("#")))


def checks_of_labs():
    labs = lab_ids()
    yield script("labs/check-labs.py", "--ci", name="labs, every node", minutes=180, alone=True, labs=labs)
    yield script("labs/grading_ways.py", "--brief", name="labs, every way of grading", minutes=180, alone=True,
                 labs=labs, needs=("deps-docker",))
    yield script("labs/real_time.py", "--brief", name="labs, in real time", minutes=60, alone=True, labs=labs,
                 needs=("deps-docker",))
    yield script("forms/run.py", name="labs, in other forms", minutes=60, alone=True,
                 labs=tuple(lab for lab in labs if lab != "sockets"))
    yield script("labs/live.py", name="labs, live", minutes=20, labs=labs)
    yield script("labs/served.py", name="labs, served", minutes=20, labs=labs)
    yield script("labs/live_pictures.py", name="labs, live pictures", minutes=20, labs=labs)
    yield script("labs/live_rules.py", name="labs, live rules", minutes=30, labs=labs)
    yield script("labs/live_blame.py", name="labs, live blame", minutes=30, labs=labs)
    yield script("labs/experiments.py", name="labs, experiments", minutes=20, labs=labs_with_experiments())
    yield script("labs/marks.py", name="labs, marks", minutes=30, labs=labs_with_marks())
    yield script("labs/old_data.py", name="old data of the labs", minutes=30, labs=labs)
    yield script("labs/walks.py", name="labs, walks", minutes=20,
                 labs=tuple(lab for lab in labs if (ROOT / "solutions" / lab / "walk").is_dir()))


def slower():
    """`make test-all`, which CI runs in shares."""
    yield from checks_of_labs()
    yield script("forms/test_forbidden.py")
    yield script("labs/disguises.py", "--ci", name="labs, a sample in disguise")
    yield script("labs/timeouts.py", name="labs, a sample with other timeouts")
    elsewhere = [f"cli/{name}" for name in (*MAIN_PATHS, *SOAK_ONLY)]
    yield from (script(path, minutes=20) for path in scripts_in("cli") if path not in elsewhere)
    for suite in unit_tests(SANITIZED_BUILD):
        yield suite._replace(name=f"{suite.name}, sanitizers", env={**suite.env, **SANITIZED}, needs=("sanitized",),
                             group="sanitizers")
    for folder in ("sdk", "determinism", "page", "otlp", "lint"):
        yield from map(script, scripts_in(folder))
    yield script("compat/test_first_labs.py")
    yield script("arm64/first_steps.py")
    yield script("sdk/run.py", "--more")
    yield script("debug/run.py", "FromTheVerdict.test_python", "Python.test_a_node_that_now_exits_early",
                 "Python.test_a_launcher", name="pdb")
    yield script("debug/test_java.py", "Java.test_project", "Java.test_changed_code_and_an_editor", name="jdb")
    yield from (script(f"lessons/{name}") for name in ("form.py", "syllabus.py", "test_diagram.py"))
    yield script("lessons/use_it.py", minutes=20)
    yield script("labs/check-tutorial.py", name="the manual's examples")
    yield script("hostile/boxes.py", alone=True)
    yield Suite("strict", ["sh", "-c", 'make -s -C "$ROOT" strict && echo "1 passed, 0 failed"'], minutes=30,
                alone=True, group="strict")
    yield make("netem", "test-docker-netem", minutes=30, group="netem")


def memory_checks():
    valgrind = ["valgrind", "-q", "--error-exitcode=9", "--leak-check=full", "--child-silent-after-fork=yes"]
    for name in ("lanes", "progress", "text", "check_set", "fault", "link", "proto", "services", "store"):
        yield Suite(f"test_{name}, valgrind", [*valgrind, BUILD / "tests" / f"test_{name}"], minutes=60, env=OWN_FILES)
    yield script("cli/sockets.sh", str(SANITIZED_BUILD), name="cli/sockets.sh, sanitizers", env=SANITIZED,
                 needs=("sanitized",))
    options = f'-max_total_time={FUZZ_SECONDS} -verbosity=0 -artifact_prefix="$0-"'  # keeps a failing input in build/
    fuzz = f'mkdir new-inputs && "$0" {options} new-inputs "$1" && echo "1 passed, 0 failed"'
    for target, corpus in fuzz_targets():
        yield Suite(f"{target}, fuzzing", ["sh", "-c", fuzz, BUILD / "fuzz" / target, corpus], needs=("fuzzers",))


def sweeps():
    """Each would take hours, so only a sample runs unless it is named."""
    for path in ("labs/check-labs.py", "labs/grading_ways.py", "labs/always_ends.py", "labs/walks.py",
                 "labs/real_time.py", "labs/old_solutions.py", "mutants/mutants.py"):
        for lab in lab_ids():
            yield script(path, name=f"sweep {path} {lab}", minutes=240, alone=True, labs=(lab,),
                         by_name=lab not in SOAK_LABS)
    for lab in lab_ids():
        yield script("labs/live.py", name=f"sweep labs/live.py {lab}",
                     minutes=60, labs=(lab,), by_name=lab not in SOAK_LABS)
        yield script("labs/live_rules.py", "--all-tests", name=f"sweep labs/live_rules.py {lab}",
                     minutes=60, labs=(lab,), by_name=lab not in SOAK_LABS)
        yield script("labs/live_blame.py", "--runs", "100", "--saves", "20", name=f"sweep labs/live_blame.py {lab}",
                     minutes=60, labs=(lab,), by_name=lab not in SOAK_LABS)
    for lab in labs_with_experiments():
        yield script("labs/experiments.py", name=f"sweep labs/experiments.py {lab}", minutes=20, labs=(lab,))
    yield script("labs/old_solutions.py", "-k", "python", "-k", "c", "-k", "go", "--storms", "5",
                 name="old references", minutes=120, alone=True)
    yield script("labs/old_solutions.py", "-k", "walk", "--storms", "100", name="old walks", minutes=120, alone=True)
    yield script("labs/real_time.py", "-f", "docker", "--wrong", "60", name="sweep wrong nodes on docker", minutes=60,
                 alone=True, by_name=True)
    for words in ["forms/run.py"], ["labs/disguises.py"], ["labs/scenario_soak.py", "--nodes", "/c/"]:
        yield script(*words, *SOAK_LABS, name=f"sample of {words[0]}", minutes=60, alone=True)
        yield script(*words, name=f"sweep {words[0]}", minutes=8 * 60, alone=True, by_name=True)
    yield script("labs/timeouts.py", name="sweep labs/timeouts.py", minutes=120, alone=True, by_name=True)
    for number, lab in enumerate(sorted(ROOT.glob("stages/*/case-studies/*/lab.txt"))):
        yield script("cli/test_case_studies.py", lab.parent.name, name=f"sweep case-studies/{lab.parent.name}",
                     minutes=90, alone=True, by_name=number > 0)
    yield script("arm64/run.py", "sample", name="sample of arm64", minutes=120, alone=True)
    yield script("arm64/run.py", name="sweep arm64", minutes=13 * 60, alone=True, by_name=True)


def has_long_form(suite):
    """Whether it does more with DLAB_SOAK=1. The unit tests do so with sanitizers, and the labs in their sweeps."""
    program = pathlib.Path(suite.command[0])
    if suite.group == "sanitizers":
        sources = (TESTS / "unit").glob(f"{program.name}.c")
    elif program.name in ("bash", "python3"):
        sources = [] if suite.name.startswith(("labs, ", "cli/test_case_studies.py")) else [suite.command[1]]
    else:
        return suite.group in ("strict", "netem")
    return any(re.search(r"SOAK|soak_only", source.read_text()) for source in sources)


def soak():
    """`make soak`: the long forms of the other tiers' suites, and everything else."""
    yield from (script(path, minutes=30) for folder in ("faults", "debug") for path in scripts_in(folder))
    yield from (script(path, minutes=60, alone=True, needs=("deps-docker",)) for path in scripts_in("package"))
    yield from (script(f"cli/{name}", minutes=60) for name in SOAK_ONLY)
    yield from (suite._replace(minutes=6 * suite.minutes) for suite in (*quick(), *slower()) if has_long_form(suite))
    yield from memory_checks()
    yield script("determinism/compilers.py", minutes=60)
    yield script("labs/real_libraries.py", name="real libraries", minutes=60)
    yield script("forms/libraries.py", minutes=30)
    yield script("sdk/languages.py", minutes=60)
    yield script("sdk/newest_runtimes.py", minutes=60)
    yield script("lessons/use_it.py", "-f", "docker", name="the lessons' uses, on docker", minutes=60, alone=True,
                 needs=("deps-docker",))
    yield script("lessons/breaks.py", minutes=60)
    yield script("lessons/figures.py", "--check", minutes=60)
    yield script("lessons/snippets.py", minutes=20)
    yield script("cli/demo.sh", name="demos, 10 seeds", minutes=60, env={"DEMO_SEEDS": "10"})
    yield script("bench/run.py", name="benchmarks, tiny", env={"BENCH_TINY": "1", "BUILD": str(BUILD)},
                 needs=("bench-programs",))
    for path in (*scripts_in("compat"), *scripts_in("hostile"), "hostile/grading.py"):
        if path != "compat/test_first_labs.py":
            yield script(path, minutes=60, alone=True)
    yield make("lint, path analysis", "lint", minutes=90)
    yield make("docker", "test-docker", minutes=90)
    yield script("docker/course.py", name="the course container", minutes=120, alone=True, needs=("deps-docker",))
    yield script("docker/main_path.py", name="the lessons in the course container", minutes=120, alone=True,
                 needs=("deps-docker",))
    yield script("docker/terminals.py", name="the course container's terminals", minutes=60, alone=True,
                 needs=("deps-docker",))
    yield script("page/test_activities.py", "-f", "docker", name="activities on docker", minutes=30,
                 needs=("deps-docker",))
    yield script("docker/netem.py", "demo", minutes=60, alone=True, needs=("deps-docker",))
    yield from sweeps()
    yield script("labs/large_runs.py", name="large runs", minutes=120)
    yield script("labs/known_misses.py", name="known misses", minutes=120, alone=True)
    yield script("labs/soak.py", "--minutes", str(SEARCH_MINUTES), name="false alarms in further seeds",
                 minutes=SEARCH_MINUTES + 60, alone=True, endless=True)


TIERS = {"quick": quick, "all": slower, "soak": soak}


def select(suites, whole, labs):
    """The suites whose names are in `whole`, and the part of each other one that checks these labs."""
    parts = [s if s.name in whole else s._replace(labs=tuple(lab for lab in s.labs if lab in labs)) for s in suites]
    return [suite for suite in parts if suite.name in whole or suite.labs]


def choose(suites, names):
    """A lab's id stands for that lab's checks. Other names match parts of suites' names."""
    labs = {lab for suite in suites for lab in suite.labs if lab in names}
    whole = set() if names else {suite.name for suite in suites if not suite.by_name}
    for name in set(names) - labs:
        found = [suite.name for suite in suites if name in suite.name]
        if not found:
            raise LookupError(name)
        whole.update(found)
    if any(suite.narrows for suite in suites if suite.name in whole):
        return [s._replace(labs=tuple(sorted(labs))) if s.narrows else s for s in suites if s.name in whole]
    return select(suites, whole, labs)


def nodes_count(lab):
    return sum(len(list((TESTS / kind / lab).glob("*.py"))) for kind in ("right", "wrong"))


def take_share(suites, number, shares):
    """Deals out the groups, labs and scripts from the largest down. Every other round runs backwards, for balance."""
    groups = sorted({suite.group for suite in suites if suite.group})
    labs = sorted({lab for suite in suites for lab in suite.labs}, key=lambda lab: (-nodes_count(lab), lab))
    scripts = [suite.name for suite in suites if not suite.group and not suite.labs]
    units = [unit for place, unit in enumerate([*groups, *labs, *scripts])
             if place % (2 * shares) in (number - 1, 2 * shares - number)]
    return select(suites, {suite.name for suite in suites if (suite.group or suite.name) in units}, units)
