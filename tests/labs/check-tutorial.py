#!/usr/bin/env python3
"""Proves that a tutorial shows what really happens: runs each `$ dlab ...` of its fenced blocks and looks for the lines below it.

Lines must come in that order. Whatever is left out between them must be marked with "...".
Spaces and line breaks do not count. `$ cd FOLDER` lasts for the rest of the page, and `$ cat FILE` creates the file.

usage: check-tutorial.py [FILE...]      ends with a line `N passed, N failed`

Without a FILE, it checks the README and the manual, except the pages that need Docker.
"""
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import BUILD, ROOT, SOAK, tally

MANUAL = ROOT / "stages/manual"
# What the reader of a page already has.
SOLVED_ECHO = "dlab new new && mv new/* . && cp solutions/echo/python/echo.py echo/"
# Its course has few tests, so that the pages can show the commands for a real class and still be cheap to check.
DOWNLOADS = """dlab course init ds && dlab new starters && mkdir -p download/student-a download/student-b &&
    sed -i -e '/^assignment: echo/a parts: one three-nodes' -e '/^assignment: exactly-once/a parts: duplicates' \\
        ds/course.txt &&
    cp solutions/echo/python/echo.py download/student-a && cp starters/echo/echo.py download/student-b &&
    cd download && python3 -m zipfile -c ../echo.zip student-a student-b &&
    rm ./*/echo.py && cp ../solutions/exactly-once/python/*.py student-a && cp student-a/*.py student-b &&
    python3 -m zipfile -c ../lab2.zip student-a student-b"""
SETUP = {
    "autograders.md": "dlab course init ds",
    "docker.md": SOLVED_ECHO,
    "gradebook.md": DOWNLOADS,
    "grading.md": DOWNLOADS,
    "maelstrom.md": "install tests/nodes/maelstrom/broadcast.py node",
    "quiz.md": "dlab new new --lang c && mv new/* . && cp solutions/exactly-once/c/exactly-once.c exactly-once/",
    "sandbox.md": SOLVED_ECHO,
    "upgrading.md": "dlab new new && mv new/* .",
}
# docker/run.py checks the first two. The third records demos.
ELSEWHERE = {"docker.md", "real-servers.md", *([] if SOAK else ["autograders.md"])}
USE_IT = re.compile(r"^## Use it\b.*?(?=^## |\Z)", re.M | re.S)  # lessons/use_it.py runs these, with their server


def blocks(text):
    """(command, the output that is shown) for each command of each fenced block."""
    for block in re.findall(r"^```\n(\$ .*?)^```$", text, re.M | re.S):
        for step in re.split(r"^\$ ", block, flags=re.M)[1:]:
            command, _, shown = step.replace("\\\n", "").partition("\n")
            yield command, shown


def missing(pieces, output):
    """The first piece that does not come in its turn; None when all do."""
    output, at = "".join(output.split()), 0
    for piece in pieces:
        text = "".join(piece.split())
        found = output.find(text, at)
        if found < 0:
            return piece
        at = found + len(text)
    return None


def workspace(folder):
    for name in ("tests", "solutions", "core"):
        (folder / name).symlink_to(ROOT / name)
    return {**os.environ, "PATH": f"{BUILD}:{os.environ['PATH']}", "COLUMNS": "200", "NO_COLOR": "1"}


def check(path):
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        folder.chmod(0o755)  # for nodes in containers
        environment = workspace(folder)
        if path.name == "README.md":  # as in tools/generated_docs.py
            environment["COLUMNS"] = "80"

        def run(command):
            return subprocess.run(command, shell=True, cwd=folder, env=environment, text=True, check=False,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

        done = run(SETUP.get(path.name, "true"))
        if done.returncode:
            tally.check(f"{path.name}: its setup", False, done.stdout)
        for command, shown in blocks(USE_IT.sub("", path.read_text())):
            if command.startswith("cd "):
                folder /= command[3:]
            elif command.startswith("cat ") and not (folder / command[4:]).exists():
                (folder / command[4:]).write_text(shown)
            else:
                done = run(command)
                lost = missing([piece.strip() for piece in shown.split("...") if piece.strip()], done.stdout)
                tally.check(f"{path.name}: {command}", lost is None and bool(shown or not done.returncode),
                            f"not in its output, or not in this place: {lost}\n{done.stdout[-3000:]}")


if __name__ == "__main__":
    pages = [pathlib.Path(name) for name in sys.argv[1:]]
    front_pages = ROOT / "README.md", ROOT / "stages/README.md"
    pages = pages or [*front_pages, *(page for page in sorted(MANUAL.glob("*.md")) if page.name not in ELSEWHERE)]
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        list(pool.map(check, pages))
    tally.finish()
