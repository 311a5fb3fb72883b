#!/usr/bin/env python3
"""Which dlab goes into the packages, and which autograders are left out if it would not run there."""
import io
import os
import re
import shutil
import tarfile
import zipfile
from pathlib import Path

from class_fixtures import GradingTest
from course_fixtures import needs_portable_dlab
from harness import DLAB, ROOT, dlab, main, run

VERSION = dlab("version").split()[1]
SMALL = Path("/bin/true").read_bytes()  # a real program that needs only the C library
FOR_ARM = SMALL[:18] + b"\xb7\0" + SMALL[20:]
DEB = b"!<arch>\ndebian-binary"
STUDENTS = {"dlab-course.tar.gz"}
GITHUB = {"echo.yml", "autograder.py"}


def needing(name):
    """The name must be as long as one that SMALL has."""
    old = rb"\0GLIBC_2\.\d\d\0" if name.startswith("GLIBC") else rb"\0libc\.so\.6\0"
    program, changed = re.subn(old, f"\0{name}\0".encode(), SMALL, count=1)
    assert changed and len(program) == len(SMALL)
    return program


@needs_portable_dlab
class Programs(GradingTest):
    def setUp(self):
        """With few data files, which take long to pack."""
        super().setUp()
        for name in "docker/grade", "stages/manual", *(str(p.relative_to(ROOT)) for p in ROOT.glob("stages/*/echo")):
            shutil.copytree(ROOT / name, self.folder / "home" / name)
        self.put({"course/course.txt": "course: 1\nassignment: echo\n", "bin/micromamba": SMALL})
        (self.folder / "bin/micromamba").chmod(0o755)
        self.env["DLAB_HOME"] = str(self.folder / "home")

    def archive(self, program, version=VERSION, libraries=()):
        files = {"bin/dlab": program, "share/dlab/solutions/echo/a.py": b"", "lib/dlab/agent-image.tar": b"agent",
                 **{f"lib/dlab/{name}": b"library" for name in libraries}}
        with tarfile.open(self.folder / "dlab.tar.gz", "w:gz") as archive:
            for name, data in files.items():
                entry = tarfile.TarInfo(f"dlab-{version}/{name}")
                entry.size, entry.mode = len(data), 0o755
                archive.addfile(entry, io.BytesIO(data))
        return "dlab.tar.gz"

    def package_course(self, *words, status=0, program=DLAB):
        done = run(program, "course", "package", "course", *words, cwd=self.folder, env=self.env, status=status)
        self.assertEqual(list(self.folder.glob("packages/.archive*")), [])
        return done.stdout + done.stderr

    def written(self):
        return {path.name for path in self.folder.glob("packages/*/*")}

    def zip(self, path="grades/autograder.zip"):
        with zipfile.ZipFile(self.folder / path) as files:
            return {name: files.read(name) for name in files.namelist()}

    def test_the_zip_has_this_program_and_no_source(self):
        del self.env["DLAB_HOME"]
        self.grade("--package", "gradescope")
        files = self.zip()
        self.assertEqual(files["dlab/bin/dlab"], DLAB.read_bytes())
        self.assertEqual(files["dlab/libexec/micromamba"], SMALL)
        self.assertIn("dlab/share/dlab/docker/install-toolchain", files)
        self.assertEqual([name for name in files if name.endswith(".c") and not re.search("/(sdk|stages)/", name)], [])

    def test_an_archive_gives_every_package_its_program_and_libraries(self):
        program = needing("libx.so.6")
        self.package_course("--archive", self.archive(program, libraries=["libx.so.6"]))
        self.assertEqual(self.written(), STUDENTS | GITHUB | {"echo.zip"})
        self.grade("--package", "gradescope", "dlab.tar.gz")
        with tarfile.open(self.folder / "packages/students/dlab-course.tar.gz") as archive:
            self.assertEqual(archive.getmember("dlab-course/bin/dlab").mode, 0o755)
            students = {m.name.replace("dlab-course", "dlab"): archive.extractfile(m).read() for m in archive}
        for files in students, self.zip(), self.zip("packages/gradescope/echo.zip"):
            self.assertEqual((files["dlab/bin/dlab"], files["dlab/lib/dlab/libx.so.6"]), (program, b"library"))
            self.assertNotRegex(" ".join(files), "solutions|dlab_package")

    def test_only_the_autograders_that_cannot_run_it_are_left_out(self):
        for program, reason, expected in ((needing("GLIBC_2.38"), "GLIBC_2.38", STUDENTS | GITHUB),
                                          (needing("GLIBC_2.41"), "GLIBC_2.41", STUDENTS),
                                          (needing("libx.so.6"), "libx.so.6", STUDENTS),
                                          (FOR_ARM, "x86-64", STUDENTS), (b"#!/bin/sh\n", "x86-64", STUDENTS)):
            shutil.rmtree(self.folder / "packages", ignore_errors=True)
            said = self.package_course("--archive", self.archive(program))
            self.assertEqual(self.written(), expected, reason)
            self.assertRegex(said, f"(?s){reason}.*--archive.*dlab-{VERSION}-linux-x86_64.tar.gz.*make archive")

    def test_an_instructors_own_program_that_needs_another_library(self):
        program = self.folder / "own/bin/dlab"
        self.put({"own/bin/dlab": DLAB.read_bytes().replace(b"libmd4c.so.0\0", b"libmd5c.so.0\0"),
                  "a.deb": DEB})
        program.chmod(0o755)
        (self.folder / "libmd5c.so.0").symlink_to(re.search(r"libmd4c\S* => (\S+)", run("ldd", DLAB).stdout)[1])
        self.env["LD_LIBRARY_PATH"] = str(self.folder)
        self.assertIn("libmd5c.so.0", self.package_course(program=program))
        self.assertEqual(self.written(), STUDENTS)
        command = program, "grade", "--labs", "echo", "--package", "gradescope"
        self.assertIn("linux-x86_64.tar.gz", run(*command, cwd=self.folder, env=self.env, status=3).stderr)
        self.assertFalse((self.folder / "grades/autograder.zip").exists())
        run(*command, "a.deb", cwd=self.folder, env=self.env)
        self.assertEqual(self.zip()["dlab_package.deb"], DEB)
        self.assertNotIn("dlab/bin/dlab", self.zip())

    def test_a_wrong_archive_or_language_changes_nothing(self):
        self.put({"damaged.tar.gz": "text"})
        for words, error in ((("--archive", self.archive(SMALL, "0.0.1")), f"not an archive of dlab {VERSION}"),
                             (("--archive", "damaged.tar.gz"), "damaged.tar.gz"),
                             (("--archive", "absent.tar.gz"), "absent.tar.gz"),
                             (("--languages", "c,cobol"), '"cobol"')):
            self.assertIn(error, self.package_course(*words, status=2))
            self.assertEqual(self.written(), set())

    def test_only_a_deb_or_an_archive_is_the_argument(self):
        self.put({"a.deb": "text"})
        for name in "a.deb", "absent.deb", "course":
            self.assertIn("not a readable .deb", self.grade("--package", "gradescope", name, status=2))

    def test_packaging_again_keeps_edited_files(self):
        archive = self.archive(SMALL)
        for package, path in ((lambda: self.package_course("--archive", archive), "packages/gradescope/echo.zip"),
                              (lambda: self.package_course("--archive", archive), "packages/students/echo.yml"),
                              (lambda: self.grade("--package", "gradescope", archive), "grades/autograder.zip"),
                              (lambda: self.grade("--package", "actions", "https://example.org/a"), "grades/dlab.yml")):
            file = self.folder / path
            package()
            package()
            self.assertEqual(list(file.parent.glob("edited-*" + file.suffix)), [])
            file.write_text("mine")
            self.assertIn(f"edited-{file.name}", package())
            self.assertEqual(file.with_name(f"edited-{file.name}").read_text(), "mine")
            self.assertGreater(file.stat().st_size, len("mine"))

    def test_languages(self):
        self.package_course("--archive", self.archive(SMALL), "--languages", "goroutines,java,go")
        files = self.zip("packages/gradescope/echo.zip")
        self.assertNotIn("dlab/libexec/micromamba", files)
        for text in files["setup.sh"].decode(), *((self.folder / "packages/students" / n).read_text() for n in GITHUB):
            self.assertRegex(text, r'LANGUAGES[ =:"]+python go java"?\n')

    def test_an_installer_that_would_not_run_is_left_out(self):
        self.put({"bin/micromamba": FOR_ARM})
        self.assertIn("no micromamba", self.grade("--package", "gradescope", self.archive(SMALL)))
        self.assertNotIn("dlab/libexec/micromamba", self.zip())


class Installation(GradingTest):
    def installed(self, *languages, **env):
        """On a machine that has no compiler and no micromamba."""
        self.put_program("apt-get", 'echo "$@" > installed')
        self.put_program("apt-cache", "echo 'openjdk-21-jdk-headless - a'; echo 'openjdk-17-jdk-headless - b'")
        self.put_program("mkdir", "")
        for tool in "dirname", "realpath", "find", "grep", "sed", "sort":
            self.put_program(tool, f'exec {shutil.which(tool, path=os.defpath)} "$@"')
        run("/bin/sh", ROOT / "docker/grade/install-languages", *languages, cwd=self.folder,
            env={"PATH": str(self.folder / "bin"), **env})
        return set((self.folder / "installed").read_text().split())

    def test_only_what_is_needed(self):
        base = self.installed("python")
        self.assertEqual(self.installed("java") - base, {"openjdk-21-jdk-headless"})
        self.put({"work/echo/echo.ts": ""})
        self.assertEqual(self.installed("c", "go", "javascript", "java", "rust", SUBMISSION="work") - base, {"nodejs"})


if __name__ == "__main__":
    main()
