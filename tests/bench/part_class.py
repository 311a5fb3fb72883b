"""How `dlab grade` scales: a Canvas download of 300 submissions against one of 30, in the sandbox, and a roster of
30,000 rows against one of 3,000."""
import json
import os
import random
import subprocess
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "cli"))
from class_fixtures import DLAB, ROOT, run_by, write, zipped  # noqa: E402

SMALL, LARGE = (1, 3) if os.environ.get("BENCH_TINY") else (30, 300)
FEW_ROWS, MANY_ROWS = (100, 1000) if os.environ.get("BENCH_TINY") else (3000, 30000)
# A child inherits its parent's peak memory, so a fresh interpreter starts dlab and reports the usage.
MEASURE = """import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True, stdout=subprocess.DEVNULL)
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print(used.ru_utime + used.ru_stime, used.ru_maxrss / 1024)"""


def unique_code(number):
    """600 lines, so that the similarity check has as much to compare as in a large lab."""
    rng = random.Random(number)
    return "".join("x = x" + "".join(rng.choice("+-*%&|^<>") + rng.choice("x1") for _ in range(5)) + "\n"
                   for _ in range(600))


def measure(folder, size, files):
    """Returns seconds, CPU seconds, and the peak memory of the largest process in MB."""
    download, out = folder / f"class-{size}.zip", folder / f"grades-{size}"
    download.write_bytes(zipped({f"student{i}_{1000 + i}_{5000 + i}_lab.zip": zipped({**files, "x.py": unique_code(i)})
                                 for i in range(size)}))
    began = time.monotonic()
    usage = subprocess.check_output([sys.executable, "-c", MEASURE, DLAB, "grade", download, "--labs", "echo",
                                     "--seeds", "1", "--storms", "7", "--seed", "1", "--jobs", "2", "--out", out],
                                    cwd=folder)
    seconds = time.monotonic() - began
    if (out / "grades.csv").read_text().count(",100,100,100\n") != size:
        sys.exit("bench: a correct submission lost points")
    return (seconds, *map(float, usage.split()))


def measure_roster(folder, rows):
    """CPU seconds to match a roster and a rubric's late days to a class in which one student in 100 has submitted."""
    top = folder / f"roster-{rows}"
    write(top, {"class": {f"hw1-login{i}": {"echo.py": "pass\n"} for i in range(0, rows, 100)},
                "roster.csv": "Name,Username,Email address,ID number\n" +
                              "".join(f"Student {i},login{i},s{i}@example.org,{10 ** 7 + i}\n" for i in range(rows)),
                "grade.json": json.dumps({"late": {"days": {f"s{i}@example.org": 1 for i in range(rows)}}})})
    usage = subprocess.run([sys.executable, "-c", MEASURE, DLAB, "grade", "class", "--labs", "echo", "--dry-run",
                            "--jobs", "1", "--roster", "roster.csv"],
                           cwd=top, capture_output=True, text=True, check=True)
    if f" and {rows - rows // 100 - 12} more " not in usage.stderr:  # it names twelve of the absent students
        sys.exit("bench: the roster was not matched")
    return float(usage.stdout.split()[0])


def run(report, folder):
    """The node is precompiled, so that the figures are dlab's own and not a compiler's or an interpreter's."""
    folder.chmod(0o755)
    subprocess.run(["cc", "-O1", "-I", ROOT / "core/sdk/c", "-o", folder / "node", ROOT / "solutions/echo/c/echo.c",
                    "-lm", "-lpthread"], check=True)
    files = {**run_by("./node"), "node": (folder / "node").read_bytes()}
    small, small_cpu, _ = measure(folder, SMALL, files)
    large, large_cpu, memory = measure(folder, LARGE, files)
    report.at_most(f"grading {LARGE} submissions, against {SMALL}", large / small, 11,
                   f"{large / small:.1f} times ({large:.0f} s, {small:.1f} s; CPU {large_cpu / small_cpu:.1f} times)")
    report.at_most(f"grading {LARGE} submissions, largest process", memory, 50, f"{memory:.0f} MB")
    few, many = measure_roster(folder, FEW_ROWS), measure_roster(folder, MANY_ROWS)
    report.at_most(f"a roster of {MANY_ROWS:,} rows, against {FEW_ROWS:,}", many / few, 12,
                   f"{many / few:.1f} times (CPU {many:.2f} s, {few:.2f} s)")
