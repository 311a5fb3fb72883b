#!/usr/bin/env python3
"""Rewrites the front pages' verdict and the gradebook's tables (`make guides`).

The program decides which rows a table has. A row keeps the description that the page gives it, and a new row has none
until you write one. cli/test_manual.py checks the tables, and labs/check-tutorial.py checks the verdict.
"""
import re
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import ROOT, dlab

FRONT_PAGES = ROOT / "README.md", ROOT / "stages/README.md"
GRADEBOOK = ROOT / "stages/manual/gradebook.md"
FAILING_TEST = "test broadcast -t loss --seed 3 -- python3 tests/wrong/broadcast/fire_and_forget.py"
HOLD_CODE = re.compile(r'(?:\.code = |struct hold(?:\)| \w+ = )\{ |"code", |#define (?!FACT_)\w+ )"([a-z-]+)"')


def verdict():
    """From its heading to its last event."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "tests").symlink_to(ROOT / "tests")
        output = dlab(FAILING_TEST, status=1, cwd=folder, env={"COLUMNS": "80"}).stdout
    shown = re.search(r"^  ✗ broadcast/loss(?:.*\n)+[ >]+\d+ +[\d.]+ s .*\n(?: {8}.*\n)*", output, re.M)[0]
    command = FAILING_TEST.replace(" -- ", " -- \\\n    ")
    return f"$ dlab {command}\n...\n{shown}    ...\n"


def csv_columns():
    """From a real grading, in which one student has submitted nothing, and the other's score is held back."""
    files = {"ds/course.txt": "course: 1\nassignment: echo\nparts: one\n",
             "class/a/echo.py": (ROOT / "solutions/echo/python/echo.py").read_text(),
             "roster.csv": "Name,Username,ID number\nStudent A,a,1\nStudent B,b,2\n",
             "old.csv": "student,points,reason\na,-1,style\n", "new.csv": "student,points,reason\na,-1,bad style\n"}
    with tempfile.TemporaryDirectory() as folder:
        for name, text in files.items():
            Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
            Path(folder, name).write_text(text)
        dlab("grade class --course ds --labs echo --roster roster.csv --box none --seeds 1", cwd=folder)
        dlab("grade --adjust old.csv", cwd=folder)
        dlab("grade --adjust new.csv", cwd=folder, status=3)
        return {path.name: path.read_text("utf-8-sig").splitlines()[0].replace("echo", "ASSIGNMENT").split(",")
                for path in Path(folder, "grades").glob("*.csv") if path.stem not in ("canvas", "moodle")}


def hold_codes():
    sources = (ROOT / "core/grade/publish/export_check").glob("*.[ch]")
    return sorted({code for path in sources for code in HOLD_CODE.findall(path.read_text())})


def with_current_tables(page):
    for heading, names in {**csv_columns(), "Hold codes": hold_codes()}.items():
        table = re.compile(r"(?:^\| `.*\n)+", re.M).search(page, page.index(f"# {heading}\n"))
        meanings = dict(re.findall(r"^\| `(.*?)` \| (.*) \|$", table[0], re.M))
        rows = "".join(f"| `{name}` | {meanings.get(name, '')} |\n" for name in names)
        page = page[:table.start()] + rows + page[table.end():]
    return page


def main():
    GRADEBOOK.write_text(with_current_tables(GRADEBOOK.read_text()))
    block = verdict()
    for page in FRONT_PAGES:
        page.write_text(re.sub(r"(?ms)^\$ dlab test broadcast.*?(?=^```)", lambda _: block, page.read_text()))


if __name__ == "__main__":
    main()
