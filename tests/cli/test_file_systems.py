#!/usr/bin/env python3
"""Runs and gradebooks in folders that are not on a local disk."""
import csv
import fcntl
import shutil
import subprocess
import zipfile

from harness import DLAB, ROOT, Case, main, run
from mount_fixtures import MountedCase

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

    def test_a_run_on_another_host_keeps_this_one_out(self):
        """Of the locks that an NFS client takes, only those on files reach other hosts."""
        (self.work / "class/ada").mkdir(parents=True)
        (self.work / "class/ada/notes.txt").write_text("no code")
        self.dlab("grade missing --labs echo --out term", status=2)
        self.assertFalse((self.work / "term").exists())
        self.dlab(GRADE, status=3)
        with open(self.work / "term/.grades.lock", "r+") as other_host:
            fcntl.lockf(other_host, fcntl.LOCK_EX)
            self.assertIn("still running in term", self.dlab("grade --merge term --out all", status=3).unwrapped)
            with subprocess.Popen([DLAB, *GRADE.split()], cwd=self.work, stdout=subprocess.DEVNULL,
                                  stderr=subprocess.PIPE, text=True) as second:
                said, desk = second.stderr.readline(), (self.work / "term/desk").exists()
                fcntl.lockf(other_host, fcntl.LOCK_UN)
                second.communicate(timeout=60)
        self.assertEqual((said, desk), ("Waiting for another dlab grade to finish in term.\n", False))
        self.assertEqual(second.returncode, 3)


class SharedFolder(MountedCase):
    def test_a_learner_earns_points_and_opens_a_run(self):
        self.dlab("new w --main-path --lang python")
        self.dlab("test echo -t one -j 1", cwd="w", status=1)
        self.assertIn("echo_ok", self.dlab("replay", cwd="w"))
        shutil.copyfile(ECHO, self.work / "w/echo/echo.py")
        self.dlab("test echo -t answer -j 2", cwd="w")
        self.assertRegex(self.dlab("list", cwd="w"), r"echo .* [1-9]\d ?(/|of) ?100")
        self.assertEqual({path.suffix for path in (self.work / "w/.dlab/runs").iterdir()}, {".db"})

    def test_students_whose_names_differ_in_case_keep_their_own_pages(self):
        with zipfile.ZipFile(self.folder / "class.zip", "w") as download:
            download.write(ECHO, "Lee_101_1_echo.py")
            download.writestr("lee_102_2_echo.py", "raise SystemExit(1)\n")
        self.dlab(GRADE.replace("class", "../class.zip"))
        with open(self.work / "term/term.csv", encoding="utf-8-sig") as table:
            rows = sorted(csv.DictReader(table), key=lambda row: float(row["total"]))
        self.assertEqual([float(row["total"]) for row in rows], [0, 100])
        self.assertEqual(len(list((self.work / "term/students").iterdir())), 2)

    def test_submissions_whose_names_differ_in_case_are_not_mixed(self):
        for name, text in ("Lee", ECHO.read_text()), ("lee", "raise SystemExit(1)\n"):
            (self.folder / "class" / name).mkdir(parents=True)
            (self.folder / "class" / name / "echo.py").write_text(text)
        refusal = self.dlab(GRADE.replace("class", "../class"), status=(2, 3)).unwrapped
        self.assertIn('"Lee" and "lee" differ only in case', refusal)
        (self.folder / "class/lee").rename(self.folder / "class/lee2")
        self.dlab(GRADE.replace("class", "../class"))
        self.assertEqual(len(list((self.work / "term/students").iterdir())), 2)


if __name__ == "__main__":
    main()
