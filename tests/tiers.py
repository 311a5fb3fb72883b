"""Which suites there are, and which tier runs each. tests/README.md has the same as a table."""
import os
import pathlib
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parent.parent
TESTS = ROOT / "tests"
BUILD = ROOT / os.environ.get("BUILD", "build")
SANITIZED_BUILD = ROOT / "build-asan"
SANITIZED = {"ASAN_OPTIONS": "detect_leaks=1:abort_on_error=1", "UBSAN_OPTIONS": "print_stacktrace=1:halt_on_error=1"}
OWN_FILES = {"DLAB_HOME": str(ROOT)}  # a program in build/tests would otherwise use the files of an installed dlab
FUZZ_SECONDS, SEARCH_MINUTES = 120, 120

# The scripts of tests/cli that `make test` runs, and those that only `make soak` runs. The others, and so each new one,
# belong to `make test-all`.
MAIN_PATHS = ("run.sh", "learn.sh", "replay.sh", "screen.sh", "check.sh", "test_maelstrom.py", "test_scenarios.py",
              "test_grade_scenarios.py", "test_tiers.py")
SOAK_ONLY = ("threads.sh", "test_grade_course_cases.py", "test_grade_own_lab.py", "test_own_lab_soak.py")

FORMS_SAMPLE = ("--directed", "2", "--storms", "1", "--wrong", "1")  # of each lab


class Suite(NamedTuple):
    name: str
    command: list
    minutes: int = 10
    env: dict = {}
    alone: bool = False    # it measures the wall clock, or uses every core; the others run side by side
    needs: tuple = ()      # make targets, besides `programs`
    lab: str = ""          # the one lab that it checks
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
    return sorted(folders + [path.stem for path in (ROOT / "labs").glob("*.c")])


# Within a tier the longest suites come first, so that no core is idle at the end.

def quick():
    """`make test`. It needs a C compiler and Python, and no other language."""
    yield script("labs/check-labs.py", "--sample", name="labs, a sample")
    yield from (script(f"cli/{name}") for name in MAIN_PATHS)
    yield from unit_tests(BUILD)
    yield script("tools/layers.py", name="layers")


def slower():
    """`make test-all`, which CI runs after `make test`."""
    yield script("labs/check-labs.py", "--ci", name="labs, every wrong node", minutes=60, alone=True)
    yield script("labs/walks.py", minutes=20)
    yield script("forms/run.py", *FORMS_SAMPLE, name="labs, a sample in other forms", alone=True)
    yield script("forms/test_forbidden.py")
    yield script("labs/disguises.py", "--ci", name="labs, a sample in disguise")
    elsewhere = [f"cli/{name}" for name in (*MAIN_PATHS, *SOAK_ONLY)]
    yield from (script(path) for path in scripts_in("cli") if path not in elsewhere)
    for suite in unit_tests(SANITIZED_BUILD):
        yield suite._replace(name=f"{suite.name}, sanitizers", env={**suite.env, **SANITIZED}, needs=("sanitized",))
    for folder in ("sdk", "determinism", "page", "otlp", "lint"):
        yield from map(script, scripts_in(folder))
    yield script("sdk/run.py", "--more")
    yield script("debug/run.py", "FromTheVerdict.test_python", "Python.test_a_node_that_now_exits_early",
                 "Python.test_a_launcher", name="pdb")
    yield script("debug/test_java.py", "Java.test_project", "Java.test_changed_code_and_an_editor", name="jdb")
    yield from (script(f"lessons/{name}") for name in ("form.py", "syllabus.py", "test_diagram.py"))
    yield script("labs/check-tutorial.py", name="the manual's examples")
    yield script("hostile/boxes.py", alone=True)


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


def soak():
    """`make soak`: the other tiers again, with DLAB_SOAK=1 in the environment, and everything else."""
    for folder in ("faults", "debug", "package"):
        yield from map(script, scripts_in(folder))
    yield from (script(f"cli/{name}", minutes=60) for name in SOAK_ONLY)
    yield from (suite._replace(minutes=6 * suite.minutes) for suite in (*quick(), *slower())
                if not suite.name.startswith(("labs, ", "cli/test_case_studies.py")))
    for lab in sorted(ROOT.glob("stages/*/case-studies/*/lab.txt")):
        yield script("cli/test_case_studies.py", lab.parent.name, minutes=90, alone=True)
    yield from memory_checks()
    yield script("determinism/compilers.py", minutes=60)
    yield script("labs/real_libraries.py", name="real libraries", minutes=60)
    yield script("forms/run.py", minutes=120, alone=True)
    yield script("labs/disguises.py", minutes=8 * 60, alone=True)
    yield script("forms/libraries.py", minutes=30)
    yield script("sdk/languages.py", minutes=60)
    yield script("sdk/newest_runtimes.py", minutes=60)
    for folder in sorted((TESTS / "walks").iterdir()):
        yield script("labs/walks.py", folder.name, minutes=60)
    yield script("lessons/breaks.py", minutes=60)
    yield script("lessons/figures.py", "--check", minutes=60)
    yield script("lessons/snippets.py", minutes=20)
    yield script("cli/demo.sh", name="demos, 10 seeds", minutes=60, env={"DEMO_SEEDS": "10"})
    yield script("bench/run.py", name="benchmarks, tiny", env={"BENCH_TINY": "1", "BUILD": str(BUILD)},
                 needs=("bench-programs",))
    for path in (*scripts_in("compat"), *scripts_in("hostile"), "hostile/grading.py"):
        yield script(path, minutes=60, alone=True)
    yield make("lint, path analysis", "lint", minutes=90)
    yield Suite("warnings at -O2", ["sh", "-c", 'make -s -C "$ROOT" strict && echo "1 passed, 0 failed"'], minutes=60,
                alone=True)
    yield make("docker", "test-docker", minutes=90)
    yield script("docker/course.py", name="the course container", minutes=120, alone=True, needs=("deps-docker",))
    yield make("netem", "test-docker-netem", minutes=60)
    yield script("docker/netem.py", "demo", minutes=60, alone=True, needs=("deps-docker",))
    yield script("arm64/run.py", name="arm64", minutes=13 * 60, alone=True)
    for lab in lab_ids():
        yield script("labs/check-labs.py", lab, name=f"lab {lab}", minutes=120, alone=True, lab=lab)
    yield script("labs/always_ends.py", name="wrong nodes end with -v and --json", minutes=480)
    yield script("labs/large_runs.py", name="large runs", minutes=120)
    yield script("labs/known_misses.py", name="known misses", minutes=120, alone=True)
    yield script("labs/scenario_soak.py", "--nodes", "/c/", name="false alarms in scenarios", minutes=240, alone=True)
    yield script("labs/soak.py", "--minutes", str(SEARCH_MINUTES), name="false alarms in further seeds",
                 minutes=2 * SEARCH_MINUTES, alone=True, endless=True)


TIERS = {"quick": quick, "all": slower, "soak": soak}


def choose(suites, names):
    """A lab's id stands for that lab's suite, if there is one. Other names match parts of suites' names."""
    chosen = set()
    for name in names:
        found = [s.name for s in suites if s.lab == name] or [s.name for s in suites if name in s.name]
        if not found:
            raise LookupError(name)
        chosen.update(found)
    return [suite for suite in suites if suite.name in chosen or not names]
