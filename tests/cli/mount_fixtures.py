"""The base class of tests that work in a virtual machine's shared folder."""
import os
import subprocess

from harness import ROOT, Case, run
from waiting import eventually


class MountedCase(Case):
    """A real mount, without shared memory maps or links, in which names ignore case. `disk` is the host's side."""
    timestamp_step_s = 0

    def setUp(self):
        super().setUp()
        self.disk, self.work = self.folder / "disk", self.folder / "mount"
        self.disk.mkdir()
        self.work.mkdir()
        command = [ROOT / "tests/nodes/shared_folder.py", self.disk, self.work, str(self.timestamp_step_s)]
        server = subprocess.Popen(command, stderr=subprocess.DEVNULL)
        self.addCleanup(self.unmount, server, self.work)
        eventually(lambda: os.path.ismount(self.work) or server.poll() is not None, "the mount")
        if not os.path.ismount(self.work):
            self.skipTest("needs python3-fusepy, and the right to mount with FUSE")

    @staticmethod
    def unmount(server, folder):
        if os.path.ismount(folder):
            run("fusermount", "-u", "-z", folder)
        server.kill()
        server.wait()
