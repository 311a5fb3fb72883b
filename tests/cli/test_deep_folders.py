"""Limits and cleanup hold for folders that are deeper than PATH_MAX, or that their owner has made unreadable."""
import os
import sys

from class_fixtures import NODE, GradingTest, correct, run_by, zipped
from harness import main, run

DIG = """import os
def dig(folder, megabytes):
    start = os.open(".", os.O_RDONLY)
    os.chdir(folder)
    for _ in range(1500):
        os.mkdir("deep")
        os.chdir("deep")
    for i in range(megabytes // 10):
        with open(str(i), "wb") as file:
            os.posix_fallocate(file.fileno(), 0, 10 << 20)
    os.chmod(".", 0)
    os.fchdir(start)
    os.chmod(folder + "/deep", 0)
"""
# Root ignores permissions, unless it lacks these capabilities. The limit on open files is below the depth.
WITHOUT_PRIVILEGE = [] if os.getuid() else ["setpriv", "--bounding-set=-dac_override,-dac_read_search"]
ORDINARY = ["prlimit", "--nofile=256", *WITHOUT_PRIVILEGE]


class DeepFolders(GradingTest):
    def setUp(self):
        super().setUp()
        self.put({"tmp": {}})
        self.env["TMPDIR"] = str(self.folder / "tmp")
        self.addCleanup(run, "sh", "-c", 'chmod -R u+rwx "$0"; rm -rf "$0"/*', self.folder)

    def play(self, megabytes, status):
        digging = f"{DIG}dig(os.environ['DLAB_DATA_DIR'], {megabytes})\n".encode()
        self.put({**correct(), "echo/echo.py": digging + NODE})
        said = self.says("test echo -t one -j 1 --no-shrink", status=status, prefix=ORDINARY)
        self.assertEqual(os.listdir(self.folder / "tmp"), [])
        return said

    def test_a_nodes_files_count_and_are_removed(self):
        self.assertIn("more than 256 MB of disk space", self.play(270, 1))
        self.play(10, 0)

    def test_clean_removes_them_but_follows_no_link(self):
        self.put({**correct(), "tmp/dlab-AbCdEf": {}, "kept/file": ""})
        (self.folder / "tmp/dlab-AbCdEf/link").symlink_to(self.folder / "kept")
        (self.folder / "tmp/dlab-AbCdEf/.dlab-scratch").symlink_to("dlab-AbCdEf")
        run(sys.executable, "-c", DIG + "dig('tmp/dlab-AbCdEf', 0)", cwd=self.folder)
        os.utime(self.folder / "tmp/dlab-AbCdEf", (1, 1))
        self.dlab("clean", prefix=ORDINARY, env={"DOCKER_HOST": f"unix://{self.folder}/none"})
        self.assertEqual((os.listdir(self.folder / "tmp"), os.listdir(self.folder / "kept")), ([], ["file"]))

    def test_a_build_or_an_archive_leaves_nothing_and_stops_no_other_student(self):
        self.put({"class": {"build": run_by("python3", "echo/echo.py", build=["python3", "-c", DIG + "dig('.', 0)"]),
                            "archive.zip": zipped({**correct(), "deep/" * 1500 + "file": ""}), "other": correct()}})
        self.grade("class", status=(0, 3))
        self.assertEqual((self.scores()["build"], self.scores()["other"]), (100, 100))
        self.assertFalse((self.folder / "grades/desk").exists())


if __name__ == "__main__":
    main()
