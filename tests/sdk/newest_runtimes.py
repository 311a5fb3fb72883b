#!/usr/bin/env python3
"""A lab in each language, on the newest runtimes that conda-forge has. The other suites use the installed ones.

Each runtime is installed in build/newest/LANGUAGE, and updated by later runs. It needs micromamba and a network.
usage: newest_runtimes.py [LANGUAGE...]
"""
import json
import os
import pathlib
import shutil
import sys
import unittest
from typing import NamedTuple

USER_ENVIRONMENT = dict(os.environ)  # micromamba's settings are in the home folder, which the harness replaces
sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import BUILD, ROOT, dlab, run, run_functions

LAB, STORMS = "exactly-once", "10"  # it has a reference in every language, and uses timers, files and crashes


class Runtime(NamedTuple):
    package: str
    version: str         # a command that prints it
    lab_folder: str      # where the reference's files go
    fast_start: bool     # a storm must not start its nodes cold
    tests: tuple = ()    # further scripts below tests/, with their arguments


RUNTIMES = {
    "python": Runtime("python", "python3 --version", LAB, True),
    "c": Runtime("gcc", "cc --version", LAB, True),
    "go": Runtime("go-nocgo", "go version", LAB, False, ("cli/test_go_module.py",)),
    "javascript": Runtime("nodejs", "node --version", LAB, True, ("sdk/test_javascript.py Host Idioms",)),
    "java": Runtime("openjdk", "java --version", "src/main/java/exactly_once", True, ("sdk/test_java_main.py",)),
    "rust": Runtime("rust", "rustc --version", f"{LAB}/src", False),
}


def install(language):
    """Returns the environment in which its programs come first."""
    if not shutil.which("micromamba"):
        raise unittest.SkipTest("micromamba is not installed")
    prefix, runtime = BUILD / "newest" / language, RUNTIMES[language]
    action = "update" if (prefix / "conda-meta").is_dir() else "create"
    run("micromamba", action, "-q", "-y", "-p", prefix, "--override-channels", "-c", "conda-forge", runtime.package,
        env=USER_ENVIRONMENT)
    program = prefix / "bin" / runtime.version.split()[0]
    assert program.exists(), f"{runtime.package} has no {program.name}"
    path = os.pathsep.join([str(prefix / "bin"), os.environ["PATH"]])
    env = {"PATH": path, "TEST_RUNTIMES": str(prefix / "bin"), "DLAB_HOME": str(ROOT)}
    print(f"  {run(*runtime.version.split(), env=env).splitlines()[0]}", flush=True)
    return env


def lab_in(language):
    runtime, env = RUNTIMES[language], install(language)
    dlab("new", ".", "--lang", language, env=env)
    starter = dlab("test echo -t one", status=1, env=env)
    assert '"echo":0' in starter.stdout, starter
    assert "warning" not in starter.stderr.lower(), starter.stderr
    shutil.copytree(ROOT / "solutions" / LAB / language, runtime.lab_folder, dirs_exist_ok=True,
                    ignore=shutil.ignore_patterns("go.mod"))
    [lab] = [lab for lab in json.loads(dlab("list --json", env=env).stdout)["labs"] if lab["id"] == LAB]
    dlab("test", LAB, "-j", "1", "-n", "1", *(f"--test={test['id']}" for test in lab["tests"]), env=env)
    storm = dlab("test", LAB, "-t", "storm", "-j", "1", "-n", STORMS, "--json", "-", env=env)
    start = json.loads(storm.stdout)["tests"][0]["runs"][-1]["starts"]
    assert not runtime.fast_start or start["method"] != "cold", start
    dlab("test", LAB, "-t", "calm", "--fabric", "proc", env=env)
    dlab("test", LAB, "-t", "crash", "--check-determinism", "-j", "1", "-n", "1", env=env)
    for script, *arguments in map(str.split, runtime.tests):
        run(sys.executable, ROOT / "tests" / script, *arguments, env=env)


run_functions((lab_in, language) for language in RUNTIMES)
