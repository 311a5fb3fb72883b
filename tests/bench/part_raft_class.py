"""The time to grade 300 correct `raft` submissions with the default settings, on two cores.

It grades one for each core and scales the time; part_class.py shows that it is linear. BENCH_FULL=1 grades all 300.
It also compares the CPU time of their interview sheets with that of their grading.
"""
import os
import shutil
import subprocess
import sys
import time

from timing import DLAB, ROOT, TINY, on_two_cores

STUDENTS = 300
GRADED = STUDENTS if os.environ.get("BENCH_FULL") and not TINY else 2
LAB, OPTIONS = ("echo", ["--seeds", "1", "--storms", "2"]) if TINY else ("raft", [])


def grade(folder, *options):
    """Returns the real time and the CPU time, in seconds."""
    began, before = time.monotonic(), os.times()
    subprocess.run([DLAB, "grade", "class", "--labs", LAB, *OPTIONS, "--seed", "1", "--jobs", "2", *options],
                   cwd=folder, check=True, stdout=subprocess.DEVNULL, preexec_fn=on_two_cores)
    after = os.times()
    cpu = after.children_user + after.children_system - before.children_user - before.children_system
    return time.monotonic() - began, cpu


def seconds_to_grade(language, folder):
    (folder / "class").mkdir(parents=True)
    for number in range(GRADED):
        work = folder / "class" / f"student{number}"
        subprocess.run([DLAB, "new", work, "--lang", language], check=True, stdout=subprocess.DEVNULL)
        shutil.copytree(ROOT / "solutions" / LAB / language, work / LAB, dirs_exist_ok=True)
        (work / LAB / "author.txt").write_text(work.name)  # so that no two submissions are equal
    seconds = grade(folder)
    if (folder / "grades/grades.csv").read_text().count(",100,100,100\n") != GRADED:
        sys.exit("bench: a correct submission lost points")
    return seconds


def run(report, folder):
    folder.chmod(0o755)
    for language in ("c", "python"):
        seconds, grading_cpu = seconds_to_grade(language, folder / language)
        report.line(f"grading {STUDENTS} students on {LAB}, {language}",
                    f"{seconds * STUDENTS / GRADED / 3600:.1f} hours, from {GRADED} in {seconds:.0f} s")
        _, sheets_cpu = grade(folder / language, "--interview")  # the unchanged work is not tested again
        questions = sum(sheet.read_text().count("<h3>") for sheet in (folder / language).glob("grades/hidden/*/*.html"))
        if not questions and not TINY:
            sys.exit("bench: the interview sheets have no questions")
        report.at_most(f"interview sheets / grading, {LAB}, {language}", sheets_cpu / grading_cpu, 1,
                       f"{sheets_cpu:.0f} s of CPU for {questions} questions, {grading_cpu:.0f} s for grading")
