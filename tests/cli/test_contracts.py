#!/usr/bin/env python3
"""The check of the lessons' contracts accepts the template, and finds each kind of mistake."""
import sys
import unittest

from harness import ROOT, main

sys.path.insert(1, str(ROOT / "tests/labs"))
import contracts  # noqa: E402

TEMPLATE = (ROOT / "core/template/guide.md.in").read_text()
TESTS = {"one-calm": "one", "one-slow": "one", "one-garbage": "one", "storm": None}
PART_TWO = """
## Part 2, two: more

### The idea

### Contract

6. **Order.** Rules 1 and 2 still hold.

   So does this paragraph. Test: `two-calm`.

### One way to build it
"""


def problems(guide, **more_tests):
    more = {name.replace("_", "-"): part for name, part in more_tests.items()}
    return list(contracts.problems(guide, {**TESTS, **more}))


class Contracts(unittest.TestCase):
    def test_correct_lessons(self):
        self.assertEqual(problems(TEMPLATE), [])
        self.assertEqual(problems(TEMPLATE + PART_TWO, two_calm="two"), [])
        self.assertEqual(problems(TEMPLATE + PART_TWO.replace("Test: `two-calm`.", "Not tested.")), [])

    def test_a_lesson_without_contracts_is_skipped(self):
        self.assertEqual(problems("## Part 1, one: x\n\n### Build it\n\n1. A step.\n"), [])

    def test_mistakes(self):
        for old, new, expected in (
                ("### One way to build it", "### Build it", "part one needs these sections"),
                ("### Contract\n\n6.", "6.", "part two needs these sections"),
                ("6. **Order.**", "**Order.**", "a contract without rules"),
                ("6. **Order.**", "1. **Order.**", "rule 1 should be rule 2"),
                ("**Order.** ", "", "rule 6 does not begin with a title"),
                ("**Order.**", "**Fault model.**", "rule 6 is an assumption"),
                (" Test: `two-calm`.", "", "rule 6 does not end with"),
                ("Test: `two-calm`", "Tests: `two-calm`, `two`", "`two`, which is no test"),
                ("Test: `one-garbage`", "Test: `storm`", "an earlier part names `one-garbage`"),
                ("`one-slow`, `storm`.", "`one-slow`.", "no rule names `storm`"),
                ("Rules 1 and 2", "Rules 1 and 7", "refers to a rule that does not exist"),
                ("This passes `one-calm`.", "This passes `one-garbage`.", "`one-slow` of step 2 before `one-garbage`"),
                ("This passes `one-calm`.", "", "runs `one-calm` of step 4 before `one-slow` of step 2"),
                ("### Break it\n", f"### Break it\n\n{contracts.HEAD}\n", "outside the contracts")):
            with self.subTest(expected):
                self.assertIn(expected, "\n".join(problems((TEMPLATE + PART_TWO).replace(old, new), two_calm="two")))

    def test_a_later_part_cannot_state_what_an_earlier_test_demands(self):
        self.assertEqual(problems(TEMPLATE + PART_TWO, two_calm="one"),
                         ["no rule of part one or an earlier part names `two-calm`"])


if __name__ == "__main__":
    main()
