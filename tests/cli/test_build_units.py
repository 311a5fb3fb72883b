#!/usr/bin/env python3
"""The Makefile compiles files together, and gives the same program as it would from single files."""
import os
import shutil

from harness import ROOT, Case, main, run

LINK = "program: $(filter-out %/labs.o,$(OBJ))\n\t$(CC) -o $@ $^\n"
HIDDEN_CLASH = "#define STATIC(name) static int name\nSTATIC(calls);"
MAIN = """#include <stdio.h>
#include "counters.h"
int main(void) { int first = one(); printf("%d %d %s\\n", first, two(), __FILE__); }
"""
COUNTER = """#include "counters.h"
{declaration}
int {name}(void) {{ return ++calls; }}
"""


class Units(Case):
    def setUp(self):
        super().setUp()
        self.sources = self.folder / "core/net"
        self.sources.mkdir(parents=True)
        for name in ("Makefile", "docker", "core/units.awk"):
            (self.folder / name).symlink_to(ROOT / name)
        (self.folder / "link.mk").write_text(LINK)
        (self.sources / "counters.h").write_text("#pragma once\nint one(void);\nint two(void);\n")
        (self.sources / "print.c").write_text(MAIN)
        self.write_counter("one", "static int calls;")
        (self.sources / "two.c").write_text('#include "counters.h"\nint two(void) { return 2; }\n')

    def write_counter(self, name, declaration):
        (self.sources / f"{name}.c").write_text(COUNTER.format(name=name, declaration=declaration))

    def edit(self, name, old, new):
        """Everything else becomes older, whatever the resolution of timestamps."""
        for path in (*self.folder.glob("build/**/*"), *self.sources.iterdir(), self.folder / "program"):
            os.utime(path, (path.stat().st_mtime - 10,) * 2)
        (self.sources / name).write_text((self.sources / name).read_text().replace(old, new))

    def make(self, status=0, compiler="gcc"):
        if not shutil.which(compiler):
            self.skipTest(f"{compiler} is not installed")
        return run("make", "-f", "Makefile", "-f", "link.mk", "program", "BUILD=build", "WERROR=1", cwd=self.folder,
                   env={"MAKEFLAGS": "", "CC": compiler}, status=status)

    def assert_prints(self, numbers):
        self.assertRegex(run(self.folder / "program"), rf"^{numbers} core/net/print\.c$")

    def test_an_edit_ends_the_unit(self):
        self.assertIn("(3 files)", self.make())
        self.assert_prints("1 2")
        self.assertNotIn("CC", self.make())
        self.edit("two.c", "return 2", "return 3")
        self.make()
        self.assert_prints("1 3")
        self.edit("two.c", "return 3", "return 4")
        self.assertEqual(self.make().count("CC"), 1)
        self.assert_prints("1 4")

    def test_a_renamed_file_and_a_changed_header(self):
        self.make()
        self.edit("counters.h", "int two(void);", "int two(void);\n#define printf(f, a, b, c) printf(f, b, a, c)")
        self.make()
        self.assert_prints("2 1")
        (self.sources / "two.c").rename(self.sources / "second.c")
        self.edit("second.c", "return 2", "return 3")
        self.make()
        self.assert_prints("3 1")

    def test_files_with_the_same_static_name_are_kept_apart(self):
        self.write_counter("two", "static int calls;")
        self.assertIn("(2 files)", self.make())
        self.assert_prints("1 1")

    def test_a_clash_that_the_plan_misses_merges_no_variables(self):
        self.write_counter("two", HIDDEN_CLASH)
        self.assertIn("(3 files)", self.make())
        self.assert_prints("1 1")
        self.edit("counters.h", "int two(void);", "int two(int);")  # the fallback has recorded its headers
        self.assertIn("error: ", self.make(status=2))

    def test_nor_does_it_with_clang(self):
        self.write_counter("two", HIDDEN_CLASH)
        self.make(compiler="clang")
        self.assert_prints("1 1")

    def test_a_warning_names_its_file_and_line(self):
        self.write_counter("two", "static int unused;\n#define calls *(int[]){ 0 }")
        self.assertRegex(self.make(status=2), r"core/net/two\.c:2:\d+: error: .*unused")


main()
