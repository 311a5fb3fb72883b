#!/usr/bin/env python3
"""The map and the list of the C SDK, also beside the dlab.h of the first release."""
import pathlib
import re
import signal
import subprocess
import sys

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, ROOT, Case, main

SDK, SOURCE = ROOT / "core/sdk/c", ROOT / "tests/sdk/containers.c"
MISTAKES = {"remove": "index 0 is outside a list of 0 items", "insert": "index 1 is outside a list of 0 items",
            "type": 'the value of "a" has 1 bytes, not 8', "key": "key is NULL"}


class Containers(Case):
    def compile(self, sdk, *options):
        subprocess.run(["cc", "-Wall", "-Wextra", "-Werror", f"-I{sdk}", *options, SOURCE, "-lm"],
                       cwd=self.folder, check=True)

    def test_they_agree_with_arrays_and_report_mistakes(self):
        self.compile(SDK, "-fsanitize=address,undefined", "-fno-sanitize-recover=all", "-o", "containers")
        subprocess.run([self.folder / "containers"], check=True)
        for mistake, message in MISTAKES.items():
            with self.subTest(mistake):
                done = subprocess.run(["./containers", mistake], cwd=self.folder, capture_output=True, text=True)
                self.assertEqual(done.returncode, -signal.SIGABRT)
                self.assertIn(message, done.stderr)

    def test_the_owner_of_the_faulty_header_is_told_how_to_replace_it(self):
        released = subprocess.run(["git", "show", "3b1a50e2:core/sdk/c/dlab_containers.h"], cwd=ROOT,
                                  capture_output=True)
        if released.returncode:
            self.skipTest("needs the git history")
        self.dlab("new w --lang c --main-path")
        work = self.work / "w"
        (work / "dlab_containers.h").write_bytes(released.stdout)
        advice, = re.findall("`(mv .*)`", self.dlab("test echo -t one", cwd=work, status=None))
        subprocess.run(advice.replace("dlab new", f"{DLAB} new"), shell=True, cwd=work, check=True, capture_output=True)
        self.assertEqual((work / "dlab_containers.h").read_bytes(), (SDK / "dlab_containers.h").read_bytes())
        self.assertNotIn("dlab_containers.h", self.dlab("test echo -t one", cwd=work, status=None))


if __name__ == "__main__":
    main()
