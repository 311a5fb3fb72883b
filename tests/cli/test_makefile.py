#!/usr/bin/env python3
"""What `make` compiles again, and which compilers it refuses."""
import re
import shutil

from harness import ROOT, Case, main, run

PAGE, LAB = "core/serve/page_routes", "labs/echo/echo"
OLD_COMPILER = '#!/bin/sh\n[ "$1" != -dumpversion ] || { echo 12; exit; }\ncase " $* " in *" -c "*) exit 1 ;; esac\n'


class Makefile(Case):
    def setUp(self):
        super().setUp()
        for name in "core", "docker", "labs/echo", "labs/parts", "tui/screen":
            shutil.copytree(ROOT / name, self.folder / name)
        shutil.copy(ROOT / "Makefile", self.folder)
        old = self.folder / "old/cc"
        old.parent.mkdir()
        old.write_text(OLD_COMPILER)
        old.chmod(0o755)
        self.with_old_compiler = {"PATH": f"{old.parent}:/usr/bin:/bin"}

    def make(self, *settings, env={}, status=0):
        return run("make", "BUILD=build", "CC=cc", *settings, f"build/{PAGE}.o", f"build/{LAB}.o", cwd=self.folder,
                   env={"MAKEFLAGS": "", **env}, status=status)

    def compiled(self, *settings, **options):
        return re.findall(r"^  CC +(\S+)\.c$", self.make(*settings, **options).stdout, re.M)

    def test_only_what_changed_is_compiled(self):
        self.assertEqual(self.compiled(), [PAGE, LAB])
        self.assertEqual(self.compiled("PREFIX=/opt/other", "WERROR=1"), [])
        with (self.folder / "core/serve/client_page.css").open("a") as embedded:
            embedded.write("\n")
        self.assertEqual(self.compiled(), [PAGE])
        for setting in "CFLAGS=-DNAME='\"a b\"'", "OPT=-O1", "HARDEN=-fPIE":
            self.assertEqual(self.compiled(setting), [PAGE, LAB], setting)
            self.assertEqual(self.compiled(setting), [], setting)

    def test_an_old_compiler_is_refused_when_it_is_needed(self):
        refusal = self.make(env=self.with_old_compiler, status=2)
        self.assertIn("GCC 16", refusal)
        self.assertIn("toolchain.sh", refusal)
        self.make()
        self.assertIn("was not found", self.make("CC=no-such-cc", status=2))
        self.assertEqual(self.compiled(env=self.with_old_compiler), [])  # as under sudo


main()
