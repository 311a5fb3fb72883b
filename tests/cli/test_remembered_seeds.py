#!/usr/bin/env python3
"""The edit-and-test loop moves on after 50 storms, checks the rest in the background, and repeats no passed seed."""
import contextlib
import os
import random
import shutil
import subprocess
from pathlib import Path

from harness import DLAB, ROOT, SOAK, main
from learner_fixtures import LearnerTest
from tmux_terminal import Terminal

LATE_SEED = 130
COUNTING_NODE = """
#define DLAB_IMPLEMENTATION
#include "dlab.h"
static void on_echo(struct dlab *d, const struct dlab_msg *m, void *arg)
{
    if (m->in_reply_to >= 0)
        return;
    struct dlab_text *body = dlab_body(d, "echo_ok");
    if (strcmp(getenv("DLAB_SEED"), "%(bad_seed)s") != 0)
        dlab_put(body, "echo", dlab_get(m->body, "echo"));
    dlab_reply(d, m, body);
}
int main(void)
{
    struct dlab *d = dlab_new();
    FILE *starts = fopen("%(starts)s", "a");
    fprintf(starts, "%%s\\n", getenv("DLAB_SEED"));
    fclose(starts);
    dlab_on(d, "echo", on_echo, NULL);
    return dlab_run(d);
}
"""


class Storms(LearnerTest):
    env = {**LearnerTest.env, "DLAB_THEME": "dark"}  # as in the terminal: settings are part of the fingerprint

    def setUp(self):
        super().setUp()
        self.dlab("new ws --lang c --main-path")
        self.work, self.starts = self.folder / "ws", self.folder / "starts"
        self.terminal = Terminal(self.folder / "socket")
        self.addCleanup(self.terminal.close)
        self.save()

    def save(self, bad_seed="none"):
        (self.work / "echo/echo.c").write_text(COUNTING_NODE % {"bad_seed": bad_seed, "starts": self.starts})

    def take_starts(self):
        seeds = self.starts.read_text().split() if self.starts.exists() else []
        self.starts.unlink(missing_ok=True)
        return seeds

    def storm(self):
        return next(test for test in self.labs()["echo"]["tests"] if test["id"] == "storm")

    def background(self):
        found = subprocess.run(["pgrep", "-f", "^dlab test echo"], capture_output=True, text=True).stdout.split()
        return [int(pid) for pid in found if os.path.realpath(f"/proc/{pid}/cwd") == str(self.work)]

    def wait_for_background(self, text):
        """The other suites leave no idle time, so this gives it a fair share."""
        def holds(screen):
            for pid in self.background():
                with contextlib.suppress(OSError):
                    Path(f"/proc/{pid}/autogroup").write_text("0")
                    os.setpriority(os.PRIO_PGRP, pid, 0)
            return screen.has(text)
        return self.terminal.wait(holds, text)

    def pass_first_storms(self):
        """Quits before the background has had time to start."""
        self.dlab("test echo -t answer -t line -t unknown-type -t garbage")
        self.terminal.start(self.work, [DLAB])
        self.terminal.wait("echo, part odd")
        self.terminal.press("t")
        self.terminal.wait("Press n to move on")
        self.terminal.press("Q")
        self.terminal.wait("status=0")

    def test_a_late_failure_is_reported_in_the_next_sitting(self):
        self.dlab(f"test echo -t storm --seed {LATE_SEED}")
        self.save(bad_seed=self.take_starts()[0])
        self.pass_first_storms()
        self.assertRegex(self.says("next"), "of sockets:.* echo/storm is still being checked")
        self.assertRegex(self.says("list"), r"echo \S+ 9\d/100 still being checked")
        self.assertEqual((self.storm()["being_checked"], self.storm()["passed"]), (True, False))
        first_storms = set(self.take_starts())

        self.terminal.start(self.work, [DLAB])
        self.assertIn("sockets, part", self.wait_for_background("echo/storm did not pass a later seed").text)
        self.assertFalse(first_storms & set(self.take_starts()))
        self.assertEqual((self.storm()["being_checked"], self.storm()["last_verdict"]), (False, "FAIL"))
        self.terminal.press("L")
        self.terminal.wait(lambda screen: screen.has('"storm" did not pass') and not screen.has("Looking for"))
        self.assertFalse(first_storms & set(self.take_starts()))  # the failed seed came first

        self.save()
        self.terminal.wait("Press n to move on")
        self.terminal.press("Q")
        self.terminal.wait("status=0")
        self.assertIn("The chosen tests passed", self.says("watch echo -t storm"))
        self.assertEqual((self.storm()["being_checked"], self.storm()["passed"]), (False, True))

    def test_points_need_every_seed_of_one_version(self):
        self.pass_first_storms()
        first_storms = set(self.take_starts())
        (self.work / "notes.txt").write_text("a file that the node could read")
        self.assertIn("The chosen tests passed", self.says("watch echo -t one"))
        self.assertTrue(self.storm()["passed"])
        in_background = set(self.take_starts())
        self.assertIn("The chosen tests passed", self.says("watch echo -t storm"))
        self.assertEqual(self.take_starts(), [])
        self.assertIn("500 of 500 seeds", self.says("test echo -t storm"))
        self.assertLessEqual(set(self.take_starts()), in_background)
        self.assertTrue(first_storms & in_background)

    def test_t_runs_remembered_tests_again(self):
        self.dlab("test echo -t answer")
        self.take_starts()
        self.terminal.start(self.work, [DLAB, "watch", "echo", "-t", "answer"])
        self.terminal.wait("No file has changed")
        self.assertEqual(self.take_starts(), [])
        self.terminal.press("t")
        self.terminal.wait(lambda screen: screen.has("chosen tests passed") and not screen.has("No file has changed"))
        self.assertTrue(self.take_starts())

    def test_the_background_yields_and_ends_with_dlab(self):
        self.pass_first_storms()
        self.terminal.start(self.work, [DLAB])
        self.terminal.wait(lambda _: any(os.getpriority(os.PRIO_PROCESS, pid) == 19 for pid in self.background()),
                           "a process at idle priority")
        self.wait_for_background("Still checking echo/storm")
        ours = self.background()
        self.terminal.press("Q")
        self.terminal.wait("status=0")
        self.terminal.wait(lambda _: not any(Path(f"/proc/{pid}/cwd").exists() for pid in ours), "no process")


IMPORTING_NODE = """import os, sys
sys.dont_write_bytecode = True
open(%r, "a").write("x")
sys.path[:0] = ["echo", ".", "lamport"]
import dlab, shared, other, linked, outside
works = shared.OK and other.OK and linked.OK and outside.OK and dlab.OK and len(sys.argv) == 1
works = works and all(open(name).read() == "OK = 1\\n" for name in ("echo/settings.txt", ".env"))
node = dlab.Node()
node.on("echo")(lambda m: node.reply(m, {"type": "echo_ok", "echo": m["body"]["echo"] if works else 0}))
node.run()
"""


class RandomEdits(LearnerTest):
    def watch(self):
        """Whether `dlab watch` passes, and whether it started a node."""
        self.starts.write_text("")
        with subprocess.Popen([DLAB, "watch", "echo", "-t", "one"], cwd=self.work, env=self.env, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as watch:
            last = next(line for line in watch.stdout if "Save a file" in line or "tests passed" in line)
            watch.terminate()
        return "tests passed" in last, bool(self.starts.read_text())

    def break_file(self, path, rng):
        """An edit keeps the file's size and its time of modification."""
        before, text = path.stat(), path.read_text()
        if path.name == "dlab.json":
            path.write_text(text.replace('"echo/echo.py"', '"echo/echo.py", "x"'))
        elif rng.random() < 0.3:
            path.rename(path.with_name("renamed"))
        elif path.name == "shared.py" and rng.random() < 0.5:
            (self.work / "echo/shared.py").write_text("OK = 0\n")
        else:
            path.write_text(text.replace("OK = 1", "OK = 0"))
            os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))

    def test_remembered_results_equal_those_of_a_fresh_run(self):
        self.dlab("new top/ws --main-path")
        top, self.starts = self.folder / "top", self.folder / "starts"
        self.work = top / "ws"
        self.env = {**self.env, "PYTHONPATH": str(top / "lib"), "DLAB_RERUN": "0"}
        (top / "lib").mkdir()
        files = [self.work / name for name in ("shared.py", "lamport/other.py", "echo/settings.txt", ".env",
                                               "../target.py", "../lib/outside.py")]
        for path in files:
            path.write_text("OK = 1\n")
        (self.work / "linked.py").symlink_to("../target.py")
        (self.work / "dlab.py").write_text((ROOT / "core/sdk/python/dlab.py").read_text() + "OK = 1\n")
        (self.work / "echo/echo.py").write_text(IMPORTING_NODE % str(self.starts))
        files += [self.work / "dlab.py", self.work / "dlab.json"]
        shutil.copytree(top, self.folder / "good", symlinks=True, ignore=shutil.ignore_patterns(".dlab"))
        rng = random.Random(1)
        for path in [path for _ in range(10 if SOAK else 1) for path in rng.sample(files, len(files))]:
            self.assertEqual(self.watch(), (True, True))
            path.write_text(path.read_text())
            self.assertEqual(self.watch(), (True, False))
            self.break_file(path, rng)
            self.assertFalse(self.watch()[0], path)
            self.dlab("test echo -t one", status=1)
            for added in (path.with_name("renamed"), self.work / "echo/shared.py", self.work / "linked.py"):
                added.unlink(missing_ok=True)
            shutil.copytree(self.folder / "good", top, symlinks=True, dirs_exist_ok=True)


if __name__ == "__main__":
    main()
