#!/usr/bin/env python3
"""What `dlab course package` gives students has no solution, hidden test or extension.

package/test_course_package.py also uses the package as a student does."""
import functools
import gzip
import io
import os
import re
import tarfile
import zipfile

from class_fixtures import write
from course_fixtures import OWN_LAB, SECRET, WITH_SCENARIOS, course, needs_portable_dlab, own_lab
from harness import BUILD, DLAB, ROOT, Case, main, run


def course_with_secrets():
    text = WITH_SCENARIOS + "extension: extended@example.org +1 day\n# SECRET-COMMENT\n" + OWN_LAB
    return {**course(text), **own_lab(), "notes.txt": "SECRET-NOTES",
            "lessons/echo.md": "# Echo\n\nWatch `dlab demo exactly-once-wrong`.\n",
            "grade.json": '{"late": {"days": {"SECRET-LATE": 1}}}'}


def files_in(name, data):
    """Yields each file's name and contents, also of the files in archives at any depth."""
    yield name, data
    if data[:2] == b"\x1f\x8b":
        yield from files_in(name + "!", gzip.decompress(data))
    elif data[257:262] == b"ustar":
        with tarfile.open(fileobj=io.BytesIO(data)) as archive:
            for member in archive:
                assert member.isfile() or member.isdir(), member.name
                if member.isfile():
                    yield from files_in(f"{name}/{member.name}", archive.extractfile(member).read())
    elif data[:4] == b"PK\3\4":
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            for member in archive.namelist():
                yield from files_in(f"{name}/{member}", archive.read(member))


def leaks(path, course_folder, secrets):
    references = [*(ROOT / "solutions").rglob("*"), *course_folder.glob("labs/*/solution/python/*")]
    # A passage from the middle also finds a copy that was renamed, or stored inside another file.
    texts = [p.read_bytes() for p in references if p.suffix in (".py", ".c", ".go", ".js", ".java", ".rs")]
    passages = [text[len(text) // 2 - 1000:][:2000] if len(text) > 2000 else text for text in texts]
    files = dict(files_in(path.name, path.read_bytes()))
    example = [name for name in files if "/capstone/tickets/" in name]  # the manual's worked example
    everything = b"\0".join(data for name, data in files.items() if name not in example and name[-1] != "!")
    found = [text[:60] for text in (*passages, *secrets) if text in everything]
    found += [name for name in files if re.search("/(solutions?|wrong)/", name) and name not in example]
    return found, files


def check_packages(case, folder):
    """`folder` has course/ and packages/."""
    packages = folder / "packages"
    secrets = [b"SECRET-", SECRET.split("\n", 1)[1].encode(), b"extended@example.org",
               (packages / ".autograder-secret").read_bytes()]
    files = {}
    for path in (packages / "students").iterdir():
        found, inside = leaks(path, folder / "course", secrets)
        case.assertEqual(found, [], path.name)
        files.update(inside)
    case.assertTrue(any(name.endswith("agent-image.tar/dlab-agent") for name in files))  # it looks into archives
    copy = b"".join(data for name, data in files.items() if "/share/dlab/course/" in name)
    case.assertIn(b"restart.scenario", copy)
    case.assertNotIn(b"crash.scenario", copy)
    # The search does find them where they belong. No autograder has a solution.
    found, _ = leaks(packages / "gradescope/shop.zip", folder / "course", secrets)
    case.assertEqual(found, [secret[:60] for secret in secrets])


@needs_portable_dlab
class StudentPackage(Case):
    def test_nothing_leaks(self):
        run("make", "-s", "install", f"BUILD={os.path.relpath(BUILD, ROOT)}", "-o", os.path.relpath(DLAB, ROOT),
            f"DESTDIR={self.folder}", "PREFIX=/usr", cwd=ROOT)
        write(self.folder / "course", course_with_secrets())
        run("usr/bin/dlab", "course", "package", "course", "--url", "https://example.org/a.tar.gz",
            "--languages", "python", cwd=self.folder)
        check_packages(self, self.folder)
        self.check_demos()

    def check_demos(self):
        """Students get those of the assigned labs, and the one that the lesson mentions."""
        run("tar", "-xzf", "packages/students/dlab-course.tar.gz", cwd=self.folder)
        expected = {"exactly-once-wrong", *(path.stem for path in ROOT.glob("stages/*/echo/*.scenario"))}
        self.assertEqual({path.stem for path in self.folder.glob("dlab-course/share/dlab/recordings/*")}, expected)
        demo = functools.partial(run, "dlab-course/bin/dlab", "demo", cwd=self.folder)
        listed = set(re.findall(r"^  (\S+)", demo().stdout, re.M))
        self.assertLessEqual(expected, listed)
        self.assertNotIn("split-brain", listed)
        demo("exactly-once-wrong", "--plain")
        self.assertIn("no recording of that demo", demo("split-brain", status=3).stderr)


if __name__ == "__main__":
    main()
