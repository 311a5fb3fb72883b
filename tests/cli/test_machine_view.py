#!/usr/bin/env python3
"""What a program in virtual time sees of the machine: /proc, its network interfaces and shared memory."""
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path

from harness import DLAB, ROOT, Case, main
from waiting import eventually

PROGRAM = (sys.executable, ROOT / "tests/nodes/machine_view.py")
KEY = 100000 + os.getpid() % 900000  # also the size of the segment, by which it is found
NAME = f"test-view-{KEY}"


def leftovers():
    segments = [line for line in Path("/proc/sysvipc/shm").read_text().splitlines() if line.split()[3] == str(KEY)]
    return segments + [name for _, _, names in os.walk("/dev/shm") for name in names if NAME in name]


class View(Case):
    def trace(self, *words, nodes=1, typed="go 10\n"):
        self.dlab("run", "--sockets", "-n", nodes, "-f", "sim", "--seed", 1, "--store", "run.db", "--", *PROGRAM,
                  *words, typed=typed)
        return self.dlab("replay", "--raw", "run.db")

    def test_proc_has_the_ids_that_a_program_is_told(self):
        first, second = (self.dlab("warp", "--seed", 3, "--", *PROGRAM, "own_ids") for _ in range(2))
        self.assertRegex(first.stdout, r"found \d+ \(python", first)
        self.assertEqual(*(output.stdout.split()[:25] for output in (first, second)))

    @unittest.skipUnless(shutil.which("ps"), "needs ps")
    def test_ps_finds_a_process(self):
        self.assertEqual(self.dlab("warp", "--", "sh", "-c", "ps -o comm= -p $$; true").stdout, "sh\n")

    @unittest.skipUnless(shutil.which("setpriv"), "needs setpriv")
    def test_capability_calls_accept_the_id_that_a_program_is_told(self):
        self.assertIn("Inheritable capabilities: [none]",
                      self.dlab("warp", "--", "setpriv", "--inh-caps=-all", "setpriv", "--dump").stdout)

    def test_a_server_sees_the_same_machine_in_every_run(self):
        first, second = (re.findall("saw .*", self.trace("statistics")) for _ in range(2))
        self.assertEqual(len(first), 11)
        self.assertIn("[(1, 'lo'), (2, 'eth0')] and half of the disk free: True", first[-2])
        self.assertIn("['127.0.0.1', '::1']", first[-1])
        if subprocess.run(["setarch", "-R", "true"]).returncode != 0:
            first, second = first[1:], second[1:]  # in a container, the addresses in stat are random
        self.assertEqual(first, second)

    def test_a_new_mount_does_not_change_mountinfo_under_warp(self):
        mount = f"mount -t tmpfs none {shlex.quote(str(self.work))}"
        if subprocess.run(f"unshare -rm {mount}", shell=True, capture_output=True).returncode != 0:
            self.skipTest("needs a mount namespace")
        show = shlex.join([str(DLAB), "warp", "--", "cat", "/proc/self/mountinfo"])
        output = subprocess.check_output(["unshare", "-rm", "sh", "-ec", f"{show}; {mount}; echo; {show}"], text=True)
        before, after = output.strip().split("\n\n")
        self.assertIn(" /proc ", before)
        self.assertEqual(before, after)

    def test_other_statistics_give_a_warning(self):
        self.assertRegex(self.trace("real_statistics").unwrapped, "read /proc/vmstat.*may not be reproducible")

    def test_each_incarnation_has_its_own_shared_memory(self):
        script = "go 10\nkill n1\nstart n1\ngo 10\n"
        first, second = (re.findall(r"shared posix sysv \d+", self.trace("shared_memory", NAME, nodes=2, typed=script))
                         for _ in range(2))
        self.assertEqual((len(first), first, leftovers()), (3, second, []))

    def test_shared_memory_is_removed_when_dlab_is_interrupted_or_killed(self):
        for number in (signal.SIGINT, signal.SIGKILL):
            with subprocess.Popen([DLAB, "warp", "--", *PROGRAM, "shared_memory_until_input", NAME], text=True,
                                  stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True,
                                  env={**os.environ, "TMPDIR": str(self.work)}) as warp:
                self.assertIn("shared posix sysv", warp.stdout.readline())
                self.assertEqual(len(leftovers()), 3)
                os.killpg(warp.pid, number)
                warp.wait()
            eventually(lambda: not leftovers(), lambda: f"the removal of {leftovers()}")


if __name__ == "__main__":
    main()
