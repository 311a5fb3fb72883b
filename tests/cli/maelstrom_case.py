"""What the tests of Maelstrom's habits and of suggested commands share."""
import os
import platform
import shlex
import unittest

from harness import BUILD, ROOT, Case, run

WORKLOADS = ROOT / "tests/nodes/maelstrom/workloads.py"

ENV = {**os.environ, "PATH": f"{BUILD}:{os.environ['PATH']}", "DLAB_HOME": str(ROOT), "DLAB_NO_SHRINK": "1"}

needs_virtual_time = unittest.skipUnless(platform.machine() in ("x86_64", "aarch64"),
                                         "virtual time needs x86-64 or arm64")


class ShellCase(Case):
    """Works in a folder whose name needs quoting."""
    folder_prefix = "Ann's labs "

    def setUp(self):
        super().setUp()
        self.env = dict(ENV)

    def shell(self, command, status=0, typed="", cwd=None):
        return run("sh", "-c", command, status=status, typed=typed, cwd=cwd or self.work, env=self.env,
                   stderr=self.stderr)

    def script(self, name, source):
        (self.work / name).write_text("#!/usr/bin/env python3\n" + source)
        (self.work / name).chmod(0o755)

    def maelstrom(self, workload, options, flaw="", status=0):
        """Runs the node that knows every workload, in lockstep, which is fastest and needs no virtual time."""
        node = f"--bin python3 -- -S {shlex.quote(str(WORKLOADS))} {workload} {flaw}"
        return self.shell(f"SENDS_DONE=1 dlab maelstrom test -w {workload} {options} {node}", status)
