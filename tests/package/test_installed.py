#!/usr/bin/env python3
"""The Debian package runs a lab, a quiz, demos and a grading. apt installs it in a bare Debian container, which has
neither the checkout nor a compiler, and an ordinary user runs it."""
import re
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "docker"))
from engine import BASE, VERSION, Engine  # noqa: E402
from harness import BUILD, ROOT, main, run  # noqa: E402
from lab import BOXES, why_not  # noqa: E402

IMAGE = "dlab-test-installed:1"
DOCKERFILE = f"""FROM {BASE}
COPY dlab.deb /tmp/
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq /tmp/dlab.deb && useradd -m learner
USER learner
WORKDIR /home/learner
"""
SHOP_IMAGE = "dlab-test-installed-shop:1"
WITH_PACKAGES = f"""FROM {IMAGE}
USER root
RUN DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends {{}}
USER learner
"""
SOLUTION = "/usr/share/dlab/solutions/echo/python/echo.py"


def build_image(context):
    run("make", "-s", "-C", ROOT, "deb", env={"MAKEFLAGS": ""})
    architecture = run("dpkg", "--print-architecture").stdout.strip()
    shutil.copy(BUILD / f"dlab_{VERSION}_{architecture}.deb", context / "dlab.deb")
    (context / "Dockerfile").write_text(DOCKERFILE)
    run("docker", "build", "--force-rm", "--network", "host", "-t", IMAGE, context)


def shell(script, *options, status=0, image=IMAGE):
    return run("docker", "run", "--rm", "--init", "--network", "none", *options, image, "sh", "-ec", script,
               status=status)


class Installed(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        engine = Engine()
        cls.addClassCleanup(engine.stop)
        missing = engine.missing or why_not()
        if missing:
            raise unittest.SkipTest(missing)
        with tempfile.TemporaryDirectory() as folder:
            build_image(Path(folder))
        cls.addClassCleanup(run, "docker", "rmi", IMAGE)

    def test_a_lab_fails_until_it_is_solved(self):
        self.assertIn("0 of 1 test", shell("dlab new lab; cd lab; dlab test echo -t one", status=1))
        self.assertIn("100 of 100 points", shell(f"dlab new lab; cd lab; cp {SOLUTION} echo; dlab test echo"))

    def test_its_sqlite_can_search(self):
        self.assertIn("dlab guide grading", shell("dlab guide --search grade csv"))

    def test_a_demo_runs_its_own_nodes(self):
        output = shell("dlab demo split-brain --plain")
        self.assertIn("The end.", output)
        self.assertNotIn("recording", output)

    def test_a_quiz_asks_about_the_learners_node(self):
        solution = SOLUTION.replace("echo", "exactly-once")
        output = shell(f"dlab new lab; cd lab; cp {solution} exactly-once; dlab quiz exactly-once")
        self.assertRegex(output, r"Question 1\s+exactly-once/exactly-once.py, line \d+")

    def test_the_shop_is_a_recording_until_its_packages_are_installed(self):
        self.assertRegex(shell("dlab demo storefront --plain 2>&1"), r"(?s)recording.*The end\.")
        advice = shell("dlab test storefront -t calm", status=3)
        packages = re.search(r"apt-get install ([\w -]+)", " ".join(advice.split()))[1]
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "Dockerfile").write_text(WITH_PACKAGES.format(packages))
            run("docker", "build", "--force-rm", "--network", "host", "-t", SHOP_IMAGE, folder)
        self.addCleanup(run, "docker", "rmi", SHOP_IMAGE)
        self.assertNotIn("recording", shell("dlab demo storefront --check", image=SHOP_IMAGE))
        output = shell("dlab new lab; cd lab; dlab next storefront; dlab test storefront -t double-charge --no-shrink",
                       status=1, image=SHOP_IMAGE)
        self.assertIn("charged", output)

    def test_a_class_is_graded_in_the_sandbox(self):
        output = shell(f"dlab new class/solved; dlab new class/starter; cp {SOLUTION} class/solved/echo; "
                       "dlab grade class --labs echo --seeds 1 --storms 20", *BOXES)
        self.assertEqual(dict(re.findall(r"(\w+) +(\d+) of 100", output)), {"solved": "100", "starter": "0"}, output)
        self.assertNotIn("sandbox is unavailable", output)


if __name__ == "__main__":
    main()
