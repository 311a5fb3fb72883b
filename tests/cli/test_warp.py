#!/usr/bin/env python3
"""`dlab warp`: threads that spin on a clock are preempted, and temporary files do not affect another run."""
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest

from harness import DLAB, ROOT, SOAK, dlab, main


class Warp(unittest.TestCase):
    program = None

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="test-warp-")).resolve()
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        subprocess.run(["cc", "-O1", "-pthread", "-o", cls.folder / cls.program,
                        ROOT / "tests/nodes" / f"{cls.program}.c"], check=True)

    def setUp(self):
        self.tmp = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        self.env = dict(os.environ, TMPDIR=str(self.tmp))

    def warp(self, *words, status=0):
        done = subprocess.run([DLAB, "warp", *map(str, words)], cwd=self.folder, env=self.env, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=600)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.assertNotIn("may not be reproducible", done.stderr)
        return done


class RuntimeStart(Warp):
    program = "runtime_start"

    def run_dlab(self, *words):
        return dlab(*words, status=None, cwd=self.folder, env=self.env, stderr=subprocess.STDOUT)

    def grade(self, start):
        return self.run_dlab("test", "echo", "-t", "one", "--no-shrink", "--", "./runtime_start", start,
                             sys.executable, ROOT / "tests/nodes/protocol_mistakes.py")

    def test_calibration_and_an_unused_fifo_are_reproducible(self):
        self.warp("--", "./runtime_start", 1000)
        self.warp("--", "./runtime_start", "fifo")

    def test_a_fifo_that_opens_is_not(self):
        output = self.run_dlab("warp", "--", "./runtime_start", "used-fifo")
        self.assertIn("blocked in open, which virtual time does not support", output.unwrapped)
        self.assertNotIn("is blocked in", output.unwrapped)

    def test_a_slow_start_is_reported_before_the_result(self):
        self.assertRegex(self.grade("1000000"), r"(?s)warning.*--fabric proc.* one .*1 of 1 tests passed")

    @unittest.skipUnless(SOAK, "takes the 10 s that a node has to start")
    def test_a_start_that_never_ends_names_proc(self):
        self.assertIn("try --fabric proc", self.grade("often"))


class Preemption(Warp):
    program = "clock_spin"

    def spin(self, mode, seed=1):
        done = self.warp("--seed", seed, "--limit", 20, "--", "./clock_spin", mode)
        return [int(word) for word in done.stdout.split()]

    def test_the_awaited_thread_runs_soon_and_the_run_repeats(self):
        for mode in ("flag", "pipe", "signal", "tsc"):
            for seed in range(1, 31 if SOAK else 2 if mode == "tsc" else 5):
                with self.subTest(mode=mode, seed=seed):
                    result = self.spin(mode, seed)
                    self.assertLess(result[0], 200_000)
                    self.assertEqual(result, self.spin(mode, seed))

    def test_a_busy_wait_ends_on_time_and_stays_cheap(self):
        for mode in ("alone", "together"):
            took_us, iterations = self.spin(mode)
            self.assertLess(took_us, 2_000_200, mode)
            self.assertLess(iterations, 120_000, mode)

    def test_a_program_that_starts_late_reads_the_virtual_counter(self):
        def counters(before):
            return {self.warp("--", "sh", "-c", f"{before}; exec ./clock_spin tsc-once").stdout for _ in range(2)}
        if len(counters("true")) > 1:
            self.skipTest("this machine cannot trap rdtsc")
        self.assertEqual(len(counters("sleep 1; sleep 1")), 1)

    @unittest.skipUnless(SOAK, "a million traps; set DLAB_SOAK=1")
    def test_the_limit_stops_a_loop_around_rdtsc(self):
        self.assertIn("still running", self.warp("--limit", 1, "--", "./clock_spin", "tsc-forever", status=1).stderr)

    @unittest.skipUnless(shutil.which("erl"), "there is no erl")
    def test_erlang_starts(self):
        program = ["-noshell", "-eval", 'io:format("up ~p~n", [os:system_time()]), halt().']
        for schedulers in ([], ["+S", "1"], ["+S", "2:2"], ["+S", "4:4"], ["+S", "8:8"]) if SOAK else (["+S", "4:4"],):
            with self.subTest(schedulers=schedulers):
                self.warp("--seeds", 32 if SOAK else 4, "--limit", 3, "--", "erl", *schedulers, *program)
        outputs = [self.warp("--seed", 4, "--limit", 3, "--", "erl", *program).stdout for _ in range(2)]
        self.assertRegex(outputs[0], r"^up \d+\n$")
        self.assertEqual(*outputs)


class TemporaryFiles(Warp):
    program = "temp_files"

    def check_failure_repeats(self, *command, jobs=1):
        search = self.warp("--seeds", 40, "-j", jobs, "--", *command, status=1)
        self.assertIn("timed out", search.stdout)
        words = shlex.split(re.search("To reproduce: dlab warp (.*)", search.stderr)[1])
        for _ in range(3):
            self.assertEqual(self.warp(*words, status=1).stdout, search.stdout)
        self.assertIn("also fails without", self.warp("--why", *words, status=1).stderr)
        return search

    def test_the_printed_command_fails_each_time(self):
        first = self.check_failure_repeats("./temp_files", "-", "state")
        self.assertEqual(self.check_failure_repeats("./temp_files", "-", "state", jobs=2).stdout, first.stdout)

    def test_a_program_that_ignores_tmpdir(self):
        prefix = f"{self.folder.name}-state"
        self.addCleanup(lambda: [path.rmdir() if path.is_dir() else path.unlink()
                                 for path in pathlib.Path("/tmp").glob(f"{prefix}*")])
        self.check_failure_repeats("./temp_files", "/tmp", prefix)

    def test_a_file_in_tmp_that_no_run_created_stays_in_place(self):
        with tempfile.NamedTemporaryFile(dir="/tmp") as mine:
            self.env["MINE"] = mine.name
            done = self.warp("--", sys.executable, "-Sc", "import os; open(os.environ['MINE'], 'x')", status=1)
            self.assertIn("FileExistsError", done.stderr)

    def test_parallel_runs_do_not_share_a_fixed_name(self):
        self.warp("--seeds", 20, "-j", 2, "--", "sh", "-c", 'mkdir "$TMPDIR/state"')
        self.assertEqual(list(self.tmp.iterdir()), [])

    def test_concurrent_runs_of_one_seed_have_their_own_folders(self):
        script = 'mkdir "$TMPDIR/state" && echo ready && read -r line; test -d "$TMPDIR/state"'
        with subprocess.Popen([DLAB, "warp", "--", "sh", "-c", script], env=self.env, text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as first:
            self.assertEqual(first.stdout.readline(), "ready\n")
            self.warp("--", "sh", "-c", 'mkdir "$TMPDIR/state" && rmdir "$TMPDIR/state"')
            first.communicate("\n", timeout=60)
        self.assertEqual(first.returncode, 0)

    def test_the_users_files_and_those_of_shown_runs_are_kept(self):
        (self.tmp / "mine").mkdir()
        (self.tmp / "mine/notes").write_text("mine")
        script = f'ln -s {self.tmp}/mine "$TMPDIR/link"; echo "$0" >"$TMPDIR/report"; echo "$TMPDIR/report"; exit "$1"'
        done = self.warp("--", "sh", "-c", script, "first", 1, status=1)
        self.assertEqual(pathlib.Path(done.stdout.strip()).read_text(), "first\n")
        kept = pathlib.Path(re.search("temporary files are kept in (.*)", done.stderr)[1])
        self.warp("--seeds", 2, "--", "sh", "-c", script, "hidden", 0)
        self.warp("--", "sh", "-c", script, "second", 0)
        self.assertEqual(sorted(path.read_text() for path in kept.glob("*/report")), ["first\n", "second\n"])
        self.assertEqual((self.tmp / "mine/notes").read_text(), "mine")

    def test_an_unusable_tmpdir_is_passed_on(self):
        self.env["TMPDIR"] = str(self.tmp / "missing")
        self.assertEqual(self.warp("--", "printenv", "TMPDIR").stdout.strip(), self.env["TMPDIR"])


def setUpModule():
    if dlab("warp -- true", status=None).returncode:
        raise unittest.SkipTest("there is no virtual time here")


if __name__ == "__main__":
    main()
