#!/usr/bin/env python3
"""Runs and gradebooks in folders that are not on a local disk."""
import shutil

from harness import ROOT, Case, main, run

ECHO = ROOT / "solutions/echo/python/echo.py"
GRADE = "grade class --labs echo --seeds 1 --storms 1 -j 1 --out term"
WAL = 2  # byte 18 of an SQLite file


class OddFolders(Case):
    def setUp(self):
        super().setUp()
        self.library = self.work / "odd.so"
        run("cc", "-shared", "-fPIC", "-o", self.library, ROOT / "tests/nodes/odd_file_system.c", "-ldl")
        self.dlab("new w --lang python")

    def odd(self, how):
        return {"LD_PRELOAD": str(self.library), "ODD_FOLDER": str(self.work.resolve()), "ODD": how}

    def test_a_finished_run_is_one_file(self):
        for how in "mmap", "flock":
            with self.subTest(how):
                self.dlab("test echo -t one -j 1", cwd="w", env=self.odd(how), status=1)
                stored, = (self.work / "w/.dlab/runs").iterdir()
                self.assertNotEqual(stored.read_bytes()[18], WAL)
                self.assertIn("echo", self.dlab("replay", cwd="w", env=self.odd(how)))

    def test_a_gradebook_moves_to_a_folder_without_shared_memory(self):
        (self.work / "class/ada/echo").mkdir(parents=True)
        shutil.copy(ECHO, self.work / "class/ada/echo")
        self.dlab(GRADE)
        shutil.copytree(self.work / "class/ada", self.work / "class/bo")
        self.dlab(GRADE, env=self.odd("mmap"))
        self.assertNotEqual((self.work / "term/grades.db").read_bytes()[18], WAL)
        self.assertIn("bo", (self.work / "term/grades.csv").read_text())


if __name__ == "__main__":
    main()
