"""What the Python tests share: running dlab, a scratch folder, and the totals. harness.bash does this for the shell.

Importing it gives the process an empty home folder and removes the user's settings from the environment.
"""
import collections
import os
import shlex
import signal
import subprocess
import sys
import tempfile
import textwrap
import threading
import traceback
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
BUILD = (ROOT / os.environ.get("BUILD", "build")).resolve()
DLAB = BUILD / "dlab"
RELEASES = ("7406937", "9864480", "e03e90db", "c79551a6", "4d25f9bd", "cf7e458c", "1f8711c4", "6ac07510", "ac90fe6e",
            "6bdd0f5d", "6fd991bf", "3b1a50e2", "c46db12b7")
# The programs of these keep working. The stored data of every release does.
SUPPORTED_RELEASES = RELEASES[RELEASES.index("3b1a50e2"):]
SOAK = bool(os.environ.get("DLAB_SOAK"))
soak_only = unittest.skipUnless(SOAK, "only with DLAB_SOAK=1")

sys.path.append(str(ROOT / "tests"))
from job import drop_user_settings, prefer_plain_python


def use_home(folder):
    """Toolchains and their caches stay where they are."""
    old = Path(os.environ.get("HOME", folder))
    cache = Path(os.environ.get("XDG_CACHE_HOME", old / ".cache"))
    os.environ.setdefault("GOCACHE", str(cache / "go-build"))
    for name, path in {"RUSTUP_HOME": ".rustup", "CARGO_HOME": ".cargo", "DOCKER_CONFIG": ".docker"}.items():
        if os.path.isdir(old / path):
            os.environ.setdefault(name, str(old / path))
    for kind in ("CACHE", "CONFIG", "DATA", "STATE"):
        os.environ.pop(f"XDG_{kind}_HOME", None)
    os.environ["HOME"] = folder


HOME = tempfile.TemporaryDirectory(prefix="test-home-")
use_home(HOME.name)
drop_user_settings()
prefer_plain_python()
# A shell's background job ignores Ctrl-C, and the programs under test would inherit that.
signal.signal(signal.SIGINT, signal.default_int_handler)


class Output(str):
    """A command's stdout followed by its stderr. It also has `stdout`, `stderr` and `returncode`."""

    @property
    def unwrapped(self):
        return " ".join(self.split())


def run(*command, status=0, typed="", env=None, stderr=subprocess.PIPE, timeout=1800, **more):
    """`status` is the expected exit status, a tuple of them, or None for any. `env` adds to the environment."""
    command = [str(word) for word in command]
    stdin = {"input": typed} if typed else {"stdin": subprocess.DEVNULL}
    done = subprocess.run(command, env={**os.environ, **(env or {})}, stdout=subprocess.PIPE, stderr=stderr,
                          encoding="utf-8", timeout=timeout, **stdin, **more)
    output = Output(done.stdout + (done.stderr or ""))
    output.stdout, output.stderr, output.returncode = done.stdout, done.stderr, done.returncode
    if status is not None and done.returncode not in (status if isinstance(status, tuple) else (status,)):
        raise AssertionError(f"exit status {done.returncode}, not {status}: {shlex.join(command)}\n{output[-6000:]}")
    return output


def dlab(*words, prefix=(), **options):
    """A single string is split as by a shell. `prefix` is a command that starts dlab. Options are those of run()."""
    return run(*prefix, DLAB, *(shlex.split(words[0]) if len(words) == 1 else words), **options)


class Case(unittest.TestCase):
    """Each test gets the empty `folder`. Commands run in `work`, which is that folder until the test changes it."""
    folder_prefix = "test-"
    env = {}
    stderr = subprocess.STDOUT  # None leaves it out of the output

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix=self.folder_prefix)
        self.addCleanup(scratch.cleanup)
        self.folder = self.work = Path(scratch.name).resolve()

    def dlab(self, *words, cwd=".", env=None, **options):
        return dlab(*words, cwd=self.work / cwd, env={**self.env, **(env or {})}, stderr=self.stderr, **options)

    def says(self, words, status=0, **options):
        return self.dlab(words, status=status, **options).unwrapped


class Tally:
    """Counts and prints results. Threads may share it."""

    def __init__(self):
        self.counts, self.lock = collections.Counter(), threading.Lock()

    def record(self, mark, text):
        with self.lock:
            self.counts[mark] += 1
            print(f"  {mark:<7} {text}".rstrip(), flush=True)

    def check(self, name, holds, detail=""):
        if holds:
            self.record("ok", name)
        else:
            self.record("FAILED", f"{name}\n{textwrap.indent(str(detail), ' ' * 10)}")

    def check_all(self, results):
        for name, holds in results.items():
            self.check(name, holds)

    def skip(self, name, reason):
        self.record("skipped", f"{name}: {reason}")

    def attempt(self, name, function, *arguments):
        """The check passes unless the function raises an exception."""
        try:
            function(*arguments)
        except unittest.SkipTest as reason:
            self.skip(name, reason)
        except Exception:
            self.check(name, False, traceback.format_exc())
        else:
            self.check(name, True)

    def finish(self):
        """Prints the totals and exits."""
        if not self.counts:
            self.check("no check ran", False)
        passed, failed, skipped = (self.counts[mark] for mark in ("ok", "FAILED", "skipped"))
        print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
        sys.exit(1 if failed else 0)


tally = Tally()


def run_functions(cases):
    """Runs each (function, argument...) in an empty working directory, and exits. The command line selects by name."""
    for function, *arguments in cases:
        name = " ".join([function.__name__, *map(str, arguments)])
        if not sys.argv[1:] or any(word in name for word in sys.argv[1:]):
            with tempfile.TemporaryDirectory() as folder:
                os.chdir(folder)
                tally.attempt(name, function, *arguments)
    tally.finish()


class Runner(unittest.TestResult):
    """Passes the results of unittest on to the tally."""

    def addSuccess(self, test):
        tally.check(test.id(), True)

    def addSkip(self, test, reason):
        tally.skip(test.id(), reason)

    def run(self, suite):
        suite.run(self)
        for test, trace in self.failures + self.errors:
            tally.check(test.id(), False, trace)
        tally.finish()


def main():
    """Runs the script's unittest cases, or those that the command line names, and exits."""
    unittest.main(testRunner=Runner())
