#!/usr/bin/env python3
"""The lint script finds new files by itself, reports a planted mistake in each language, and skips exempt files."""
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import ROOT, tally

NULL_DEREFERENCE = "int main(void)\n{\n\tint *p = 0;\n\treturn *p;\n}\n"
SAME_OPERANDS = "int main(int n, char **words)\n{\n\treturn words && (n - 1 > n - 1);\n}\n"
UNTYPED = "def twice(x):\n    return 2 * x\n"
# The file, its text, and the finding; None if the file must pass. Then DLAB_SOAK, which turns on the path analysis.
CASES = [
    ("core/planted.c", SAME_OPERANDS, "misc-redundant-expression"),
    ("core/planted.c", NULL_DEREFERENCE, None),
    ("core/planted.c", NULL_DEREFERENCE, "core.NullDereference", "1"),
    ("core/base/arena.c", NULL_DEREFERENCE, None, "1"),
    ("tests/planted.py", "print(undefined)\n", "F821"),
    ("solutions/planted.py", UNTYPED, "no-untyped-def"),
    ("tests/planted.py", UNTYPED, None),
    ("docker/planted", "#!/bin/sh\nls $1\n", "SC2086"),
    ("tests/planted.go", 'package main\n\nimport "fmt"\n\nfunc main() { fmt.Printf("%d", "x") }\n', "wrong type"),
    ("tests/planted.js", "function twice(x) {\n  return 2 * x;\n}\n", "TS7006"),
    ("tests/Main.java", "class Main {\n    java.util.List items;\n}\n", "rawtypes"),
    ("tests/planted.rs", "fn main() {\n    let unused = 1;\n}\n", "unused variable"),
]


def check(name, text, finding, soak=""):
    with tempfile.TemporaryDirectory() as folder:
        tree = Path(folder)
        (tree / "tests/tools").mkdir(parents=True)
        for file in (".clang-tidy", ".flake8", "tests/tools/lint.py", "tests/tools/lint-exempt.txt"):
            shutil.copy(ROOT / file, tree / file)
        (tree / name).parent.mkdir(parents=True, exist_ok=True)
        (tree / name).write_text(text)
        done = subprocess.run([sys.executable, tree / "tests/tools/lint.py"], capture_output=True, text=True,
                              env={**os.environ, "LINT_CFLAGS": "-std=c11", "DLAB_SOAK": soak})
    good = done.returncode == 1 and finding in done.stdout if finding else done.returncode == 0
    tally.check(f"{name}: expected {finding}", good, done.stdout + done.stderr)


for case in CASES:
    check(*case)
tally.finish()
