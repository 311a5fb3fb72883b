#!/usr/bin/env python3
"""tests/labs/places.py counts each call of a helper that fails a run, and refuses a helper that hides its callers."""
import sys
import unittest

from harness import ROOT, main

sys.path.append(str(ROOT / "tests/labs"))
import failing_calls
import places

CHECK = "void check(struct play *p)\n{\n\tif (a)\n\t\treject(p, 1);\n\tif (b)\n\t\treject(p, 0);\n}\n"
MACRO = "#define reject(p, ...) reject(CHECK_HERE(p), __VA_ARGS__)\n"


def helper(body, specifiers="[[noreturn]] static void"):
    return f"{specifiers} reject(struct play *p, bool ok)\n{{\n\t{body}\n}}\n"


def source(text):
    return failing_calls.Source("lab.c", text, places.header_macros(ROOT / places.SHARED))


def problems(*texts):
    return list(failing_calls.hidden_checks([source(text) for text in texts]))


class Helpers(unittest.TestCase):
    def test_each_call_is_a_place(self):
        text = helper("(play_fail)(p, &f);") + MACRO + CHECK
        self.assertEqual([place.name for place in source(text).places()], ["lab.c:check", "lab.c:check#2"])
        self.assertEqual(problems(text), [])

    def test_a_helper_that_hides_its_callers_is_refused(self):
        inner = "static void inner(struct play *p)\n{\n\tFAIL(p);\n}\n"
        for text in (helper("FAIL(p);"), helper("(play_fail)(p, &f);"), helper("FAIL(p);") + MACRO,
                     helper("FAIL_OPS(p);", "static void"), helper("if (!ok)\n\t\tFAIL(p);", "static void"),
                     helper("if (ok)\n\t\treturn;\n\tFAIL(p);", "static void"), inner + helper("inner(p);")):
            self.assertIn("reject hides", "".join(problems(text + CHECK)), text)

    def test_callers_in_other_files_count(self):
        self.assertEqual(len(problems(helper("FAIL(p);", "void"), CHECK)), 1)

    def test_a_function_with_its_own_condition_is_one_check(self):
        self.assertEqual(problems(helper("if (is_late(p))\n\t\tFAIL(p);", "static void") + CHECK), [])


if __name__ == "__main__":
    main()
