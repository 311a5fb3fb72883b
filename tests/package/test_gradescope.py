#!/usr/bin/env python3
"""A Gradescope autograder in a bare container: its setup.sh, which downloads packages, and then its grading.

usage: [TEST_ARCHIVE=FILE] [TEST_LANGUAGES=LIST] [DLAB_BASE_IMAGE=IMAGE] test_gradescope.py"""
import json
import os
import re
import shutil
import sys
import unittest
import zipfile
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / name) for name in ("cli", "docker")]
from class_fixtures import GradingTest, solution, starter  # noqa: E402
from course_fixtures import needs_portable_dlab  # noqa: E402
from engine import BASE, Engine  # noqa: E402
from harness import dlab, main, run  # noqa: E402

CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt"
C23 = b"""
constexpr int ANSWER = 42;
enum small : unsigned char { ONE = 1 };
static_assert(__GNUC__ >= 16 && sizeof(nullptr) == sizeof(void *));
"""
NODE_26 = b'\nif (parseInt(process.versions.node) < 26) throw new Error("an old Node.js");\n'


@needs_portable_dlab
class Gradescope(GradingTest):
    def test_it_grades_c23_and_javascript(self):
        engine = Engine()
        self.addCleanup(engine.stop)
        if engine.missing or not shutil.which("micromamba"):
            raise unittest.SkipTest(engine.missing or "micromamba is not installed")
        dlab(*"grade --package gradescope --labs echo --storms 3 -n 1 --languages".split(),
             os.environ.get("TEST_LANGUAGES", "c,javascript"), *filter(None, [os.environ.get("TEST_ARCHIVE")]),
             cwd=self.folder)
        top = self.folder / "autograder"
        with zipfile.ZipFile(self.folder / "grades/autograder.zip") as files:
            files.extractall(top / "source")  # this drops the files' modes
        shutil.copy(top / "source/run_autograder", top)
        # With this machine's network and certificates, as a package mirror may need them.
        container = run("docker", "run", "-d", "--init", "--network", "host", "-v", f"{CERTIFICATES}:/host.crt:ro",
                        os.environ.get("DLAB_BASE_IMAGE", BASE), "sleep", "infinity").stdout.strip()
        self.addCleanup(run, "docker", "rm", "--force", container)

        def shell(script):
            return run("docker", "exec", "-e", "MAMBA_SSL_VERIFY=/host.crt", container, "sh", "-ec", script,
                       timeout=1800).stdout

        run("docker", "cp", top, f"{container}:/")
        times = shell("sh /autograder/source/setup.sh; times").splitlines()[-1]
        seconds = sum(60 * int(minutes) + float(rest) for minutes, rest in re.findall(r"(\d+)m([\d.]+)s", times))
        print(f"setup.sh used {seconds:.0f} s of CPU time")
        for language, file, addition in ("c", "echo.c", C23), ("javascript", "echo.js", NODE_26):
            node = solution(f"echo/{language}/{file}") + addition
            self.put({language: {**starter(language), f"echo/{file}": node}})
            shell("rm -rf /autograder/submission")
            run("docker", "cp", self.folder / language, f"{container}:/autograder/submission")
            results = json.loads(shell("sh /autograder/run_autograder >&2; cat /autograder/results/results.json"))
            self.assertEqual(results.get("score"), 100, results)


if __name__ == "__main__":
    main()
