"""The storms of `broadcast` in the languages whose runtime is slow to start, against Python. Each runs its reference
solution in a new workspace, on two cores. The time includes starting the runtimes, but not compiling."""
import json
import shutil
import subprocess

from timing import DLAB, ROOT, TINY, python_node, time_test

GOAL = 1.5
RUNS = 2 if TINY else 500
LANGUAGES = {"JavaScript": ("node", "broadcast"), "Java": ("javac", "src/main/java/broadcast")}


def storms(node, folder):
    return time_test(DLAB, "broadcast", ["-t", "storm", "--seeds", str(RUNS)], node, folder)


def storms_in_workspace(language, lab_folder, work):
    subprocess.run([DLAB, "new", work, "--lang", language], check=True, stdout=subprocess.DEVNULL)
    shutil.copytree(ROOT / "solutions/broadcast" / language, work / lab_folder, dirs_exist_ok=True)
    entry = json.loads((work / "dlab.json").read_text())["labs"]["broadcast"]
    if "build" in entry:
        subprocess.run(entry["build"], cwd=work, check=True)
    return storms(entry["run"], work)


def run(report, folder):
    python = storms(python_node(ROOT, "broadcast"), folder)
    report.line(f"{RUNS} storms of broadcast, Python", f"{python.seconds:.1f} s ({python.cpu_seconds:.1f} s of CPU)")
    for title, (tool, lab_folder) in LANGUAGES.items():
        what = f"{RUNS} storms of broadcast, {title} against Python"
        if not shutil.which(tool):
            report.line(what, f"not measured: {tool} is not installed")
            continue
        took = storms_in_workspace(title.lower(), lab_folder, folder / title.lower())
        ratio = took.seconds / python.seconds
        report.at_most(what, ratio, GOAL, f"{ratio:.2f} times ({took.cpu_seconds / python.cpu_seconds:.2f} by CPU)")
