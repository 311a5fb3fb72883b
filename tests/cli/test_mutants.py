#!/usr/bin/env python3
"""`make mutants`: the recorded reasons match the references, and a line that no test needs fails it."""
import subprocess
import sys
import unittest

from harness import ROOT, Case, main

sys.path.insert(1, str(ROOT / "tests/mutants"))
from mutations import find_mutants
from reasons import read_reasons
from trials import seed_ranges

ADDED = """
static int count;

static void note(void)
{
    count++;
}

static void extra(void)
{
    note();
    if (count < 0)
        return;
    for (volatile int i = 0;; i++) {
        if (i == 1)
            break;
    }
}
""".replace("    ", "\t")


class Reasons(unittest.TestCase):
    def test_every_reason_names_a_mutant(self):
        for path in (ROOT / "tests/mutants/reasons").glob("*.txt"):
            keys = {mutant.key for mutant in find_mutants(ROOT / "solutions" / path.stem / "c")}
            self.assertEqual(read_reasons(path).keys() - keys, set(), path.name)

    def test_seed_ranges(self):
        self.assertEqual(list(seed_ranges([1, 2, 4, 8, 20, 21])), [(1, 4), (8, 1), (20, 2)])


class Tool(Case):
    def setUp(self):
        super().setUp()
        self.source = self.folder / "echo/c/echo.c"
        self.source.parent.mkdir(parents=True)
        reference = (ROOT / "solutions/echo/c/echo.c").read_text()
        head, handler = reference.split("\nstatic ", 1)
        self.source.write_text(head + ADDED + "\nstatic " + handler.replace("\n{\n", "\n{\n\textra();\n", 1))

    def mutants(self, *words):
        folders = [word for option in ("--solutions", "--reasons", "--cache") for word in (option, self.folder)]
        return subprocess.run([sys.executable, ROOT / "tests/mutants/mutants.py", "echo", *folders, *words],
                              capture_output=True, text=True)

    def tag(self, text):
        return next(mutant.tag for mutant in find_mutants(self.source.parent) if text in mutant.key)

    def test_survivors_fail_until_they_are_explained(self):
        result = self.mutants("--only", " extra: ")
        self.assertEqual(result.returncode, 1, result.stderr)
        self.assertRegex(result.stdout, r"survived .* extra: note\(\) -> deleted")
        self.assertRegex(result.stdout, r"unreached .* extra: count < 0 -> false")
        self.assertIn("echo: 1 killed, 1 survived, 1 unreached\n", result.stdout)

        self.mutants("--explain", self.tag("note()"), "Only counts.", "--explain", self.tag("count <"), "Uncaught: no.")
        result = self.mutants("--only", " extra: ", "--resume")
        self.assertEqual(result.stdout, "echo: 1 killed, 1 explained, 1 uncaught\n1 passed, 0 failed\n")
        self.assertEqual(result.returncode, 0)

        self.source.write_text(self.source.read_text().replace("\tnote();\n", ""))
        result = self.mutants("--only", " extra: ", "--resume")
        self.assertRegex(result.stdout, r"outdated .*note\(\) -> deleted  \(no such mutant\)")
        self.assertEqual(result.returncode, 1)

    def test_recheck_finds_a_reason_for_a_killed_mutant(self):
        self.mutants("--explain", self.tag("i == 1"), "Harmless.")
        result = self.mutants("--only", "i == 1", "--recheck")
        self.assertRegex(result.stdout, r"outdated .*i == 1 -> false  \(.* kills it\)")
        self.assertEqual(result.returncode, 1)

    def test_bad_input(self):
        result = self.mutants("--explain", f"{self.tag('note()')},fffff", "Only counts.")
        self.assertIn("fffff must name one mutant", result.stderr)
        self.assertFalse((self.folder / "echo.txt").exists())
        (self.folder / "echo.txt").write_text("echo.c extra: note() -> deleted\n")
        self.assertIn("needs both a mutant and an indented reason", self.mutants().stderr)


if __name__ == "__main__":
    main()
