#!/usr/bin/env python3
"""Correct submissions get equal scores alone, and beside submissions that hold processes, threads, memory and disk.

Every holder is bounded in size, and lets go after a few seconds. As root, the tests also run as an ordinary user."""
import os
import platform
import re
import shutil
import subprocess
import sys
from pathlib import Path

sys.path[1:1] = [str(Path(__file__).resolve().parents[1] / folder) for folder in (".", "cli")]
from harness import main  # noqa: E402
from class_fixtures import DLAB, GradingTest  # noqa: E402
from term_fixtures import ECHO, built_by, course  # noqa: E402

USER, LIMIT, ATTEMPTED = 54321, 1024, 1500
KERNEL = tuple(map(int, re.findall(r"\d+", platform.release())[:2]))
THREADS = """import os, threading, time
threading.stack_size(1 << 16)
def start_threads(n):
    for _ in range(n):
        threading.Thread(target=time.sleep, args=(20,), daemon=True).start()
"""
HOLDERS = {
    "processes": f"for _ in range({ATTEMPTED}): os.posix_spawn('/bin/sleep', ['sleep', '20'], {{}})",
    "threads": f"start_threads({ATTEMPTED})",
    "memory": "held = [b'x' * (16 << 20) for _ in range(80)]",
    "disk": "open(os.environ.get('DLAB_DATA_DIR', '.') + '/big', 'wb').writelines([b'x' * (1 << 20)] * 300)",
}
CORRECT = {**built_by("true"), "echo.py": THREADS + "start_threads(200)\n" + ECHO}


def holder(statement, in_build):
    program = f"{THREADS}try:\n    {statement}\nexcept (OSError, RuntimeError):\n    pass\ntime.sleep(3)\n"
    return {**built_by("python3 hold.py"), "hold.py": program} if in_build else {**CORRECT, "echo.py": program + ECHO}


class AsCaller(GradingTest):
    user = os.getuid()

    def setUp(self):
        super().setUp()
        self.put({**course(), "alone/c0": CORRECT})
        if "sandbox" in self.run_grade("alone", "--out", "probe").stdout:
            self.skipTest("the sandbox is unavailable")

    def run_grade(self, *words, process_ids=None):
        prefix = ["prlimit", f"--nproc={process_ids}"] if process_ids else []
        if self.user != os.getuid():
            subprocess.run(["chown", "-R", str(self.user), self.folder], check=True)
            prefix += ["setpriv", f"--reuid={self.user}", f"--regid={self.user}", "--clear-groups"]
        return subprocess.run([*prefix, DLAB, "grade", "--course", "course", "--labs", "one", "-n", "1", *words],
                              cwd=self.folder, env={**self.env, "HOME": str(self.folder)}, encoding="utf-8",
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def grade_beside_holders(self, **options):
        """Submissions are graded in the order of their names, so each holder runs beside a correct one."""
        work = [holder(statement, in_build) for statement in HOLDERS.values() for in_build in (True, False)]
        self.put({"class": {f"{i} {kind}": files for i, held in enumerate(work)
                            for kind, files in (("a holder", held), ("correct", CORRECT))}})
        said = self.run_grade("class", "-j", "2", **options).stdout
        self.assertIn('"c0",10,', (self.folder / "probe/grades.csv").read_text())
        self.assertEqual([self.scores().get(f"{i} correct") for i in range(len(work))], [10] * len(work), said)

    def test_beside_holders(self):
        self.grade_beside_holders()

    def test_the_kernel_refuses_threads(self):
        """The build stays below the limit between dlab's own checks, which would kill it."""
        if KERNEL < ((5, 14) if self.user else (6, 14)):
            self.skipTest("this kernel has no such limit")
        self.put({"class/s": {**built_by("cc -pthread -o count count.c && ./count"), "count.c": """
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
static void *idle(void *unused) { sleep(20); return unused; }
int main(void)
{
    pthread_t thread;
    int n = 0;
    while (n < %d && pthread_create(&thread, NULL, idle, NULL) == 0)
        n++;
    return printf("started %%d\\n", n);
}""" % ATTEMPTED}})
        for _ in range(5):
            self.run_grade("class", "--regrade", "s")
            if started := re.search(r"started (\d+)", self.output("students/s/results.json")):
                break
        self.assertIn(int(started[1]), range(LIMIT - 4, ATTEMPTED))


class AsUser(AsCaller):
    user = USER

    def setUp(self):
        if os.getuid() != 0 or not shutil.which("setpriv") or subprocess.run(
                ["setpriv", f"--reuid={USER}", "test", "-x", DLAB]).returncode:
            self.skipTest("needs root, and a dlab that other users can run")
        super().setUp()

    def test_beside_holders_that_use_up_the_process_ids(self):
        self.grade_beside_holders(process_ids=LIMIT + 100)

    def test_too_few_process_ids_give_no_grade(self):
        done = self.run_grade("alone", process_ids=100)
        self.assertRegex(done.stdout, r"c0: dlab failed: the grading machine had only \d+ process ids left")
        self.assertEqual((done.returncode, self.scores()), (3, {}))
        self.assertIn("no more processes can be started", self.run_grade("alone", process_ids=3).stdout)


if __name__ == "__main__":
    main()
