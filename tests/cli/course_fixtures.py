"""A small course, Gradescope's export, and nodes that pass or fail the course's scenarios."""
import functools
import platform
import subprocess
import tempfile
import unittest
from pathlib import Path

from class_fixtures import NODE, GradingTest, starter
from harness import DLAB

# A dlab that is built on Debian 12, with glibc 2.36, uses nothing that Gradescope's 2.35 lacks.
needs_portable_dlab = unittest.skipUnless(platform.machine() == "x86_64" and platform.libc_ver()[1] <= "2.36",
                                          "a dlab that is built on this system does not run on Gradescope")

RESTART = "scenario: 1\nlab: echo\nnodes: 1\npoints: 10\nrate: 10\nkill n1\ngo 100\nstart n1\n"
SECRET = "# SECRET-TEXT\n" + RESTART.replace("go 100", "go 137")
# The clocks go forward on Sunday 14 March, during the late days.
HEAD = """course: 1
title: Distributed Systems
timezone: America/New_York
late: 10% per day
grace: 15 minutes
free days: 1
cutoff: 5 days
"""
ONE_TEST = """
assignment: warm-up
lab: echo
parts: one
points: 80
due: 2049-03-12 23:59
"""
WITH_SCENARIOS = ONE_TEST.replace("parts: one", "parts: one three-nodes") + """test: tests/restart.scenario
hidden: hidden/crash.scenario
"""
OWN_LAB = """
assignment: shop
parts: sell-calm sell-partition
points: 20
"""
FORGETFUL = b"""import os, sys
mark = os.environ["DLAB_DATA_DIR"] + "/started"
if os.path.exists(mark):
    sys.exit("LOG-OF-THE-NODE")
open(mark, "w").close()
""" + NODE


def course(text):
    return {"course.txt": HEAD + text, "tests/restart.scenario": RESTART, "hidden/crash.scenario": SECRET}


def work(node=NODE):
    return {"dlab.json": '{"labs": {"echo": {"run": ["python3", "echo/echo.py"]}}}', "echo/echo.py": node,
            **{name: text for name, text in starter("python").items() if name.startswith("dlab") and ".py" in name}}


@functools.lru_cache(maxsize=None)
def own_lab():
    """The files of `dlab new-lab shop`, relative to a course."""
    with tempfile.TemporaryDirectory() as top:
        subprocess.run([DLAB, "new-lab", "shop"], cwd=top, check=True, stdout=subprocess.DEVNULL)
        return {str(p.relative_to(top)): p.read_bytes() for p in Path(top).rglob("*") if p.is_file()}


def shop_work(node=None):
    """Has the reference where a wrong node imports it."""
    reference = own_lab()["labs/shop/solution/python/tickets.py"]
    return {**work(), "dlab.json": '{"labs": {"shop": {"run": ["python3", "shop/node.py"]}}}',
            "shop/node.py": node or reference, "solution/python/tickets.py": reference,
            "solution/dlab.py": work()["dlab.py"]}


def gradescope_export(times, nodes=None):
    """`times` maps each student to the time in the metadata, which is in UTC."""
    files = {"submission_metadata.yml": "---\n"}
    for number, (name, time) in enumerate(times.items(), 1):
        files[f"submission_{number}"] = work((nodes or {}).get(name, NODE))
        files["submission_metadata.yml"] += f"""submission_{number}:
  :submitters:
  - :name: {name}
    :sid: '{number}'
    :email: {name}@example.org
  :created_at: {time}.123456000 Z
  :results:
    output: |-
      :created_at: 2020-01-01 00:00:00.000000000 Z
  :history:
  - :id: 7
    :created_at: 2020-01-01 00:00:00.000000000 Z
"""
    return {"assignment_12_export": files}


class CourseGradingTest(GradingTest):
    def by_course(self, *words, labs="warm-up", **options):
        return self.grade(*words, "--course", self.folder / "course", labs=labs, **options)

    def all_text(self, folder):
        return "\n".join(p.read_text(errors="replace") for p in (self.folder / folder).rglob("*") if p.is_file())
