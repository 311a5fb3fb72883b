#!/usr/bin/env python3
"""In the edit-and-test loop, 50 storms finish a lab, and only the full run can undo that. It can be reopened."""
import json
import re

from harness import DLAB, ROOT, main
from learner_fixtures import LearnerTest, WorkspaceTest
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

    def finish_echo(self):
        self.dlab("test echo -t answer -t line -t unknown-type -t garbage")
        self.terminal.start(self.work, [DLAB])
        self.terminal.wait("echo, part odd")
        self.terminal.press("t")
        self.terminal.wait("Press T for the full run")
        self.assertEqual(self.current_lab(), "sockets")

    def save_wrong_node(self):
        node = self.work / "echo/echo.c"
        node.write_text(node.read_text().replace('dlab_get(m->body, "echo")', 'dlab_get(m->body, "type")'))

    def wait_for_verdict(self):
        self.terminal.wait(lambda screen: screen.has("expected") and not screen.has("Looking for"))

    def test_a_finished_lab_offers_its_use(self):
        self.dlab("next chat")
        (self.work / "chat/chat.c").write_text((ROOT / "solutions/chat/c/chat.c").read_text())
        self.dlab("test chat -t room -t causal -t total --seeds 1")
        self.terminal.start(self.work, [DLAB])
        self.terminal.wait("chat, part crash")
        self.terminal.press("t")
        self.terminal.wait("Press u to use what you built")
        self.terminal.press("u")
        self.terminal.wait("dlab run chat --serve")

    def test_dlab_next_names_the_command_that_reopens_a_finished_lab(self):
        self.dlab("watch echo")
        command = re.search("`dlab (open .*?)`", self.says("next echo"))[1]
        self.terminal.start(self.work, [DLAB, *command.split()], 80, 24)
        self.assertIn("] next part", self.terminal.wait("echo, part answer").footer)
        self.terminal.press("]")
        self.assertIn("n current lab", self.terminal.wait("echo, part odd").footer)
        self.terminal.press("n")
        self.terminal.wait("sockets, part")
        self.terminal.press("H", "g", "Enter")
        self.terminal.wait("You have finished this lab")
        self.terminal.press("c")
        self.terminal.wait("1 Cluster")
        self.assertEqual(self.current_lab(), "sockets")

    def test_a_lab_that_was_reset_is_followed_again_and_keeps_its_points(self):
        self.dlab("watch echo")
        command = re.search("`dlab (open .*?)`", self.says("reset echo"))[1]
        self.terminal.start(self.work, [DLAB, *command.split()], 80, 24)
        self.assertRegex(self.terminal.wait("echo, part answer").text, "(?s)100 of 100 points.*0 of 3 tests")
        self.terminal.press("t")
        self.terminal.wait("You are on step 1 ")
        self.save()
        self.terminal.wait('passed. Next: part "odd"')
        self.terminal.press("n")
        self.terminal.wait("(?s)echo, part odd.*0 of 3 tests")
        self.terminal.press("[")
        self.terminal.wait("(?s)echo, part answer.*3 of 3 tests")

    def test_a_violation_from_before_a_reset_waits_for_its_test_but_still_counts(self):
        self.dlab(f"test echo -t storm --seed {LATE_SEED}")
        bad_seed = self.take_starts()[0]
        self.dlab("watch echo")
        self.save(bad_seed)
        node = self.work / "echo/echo.c"
        wrong = node.read_text().replace("    dlab_reply(", '    else dlab_put_int(body, "echo", 0);\n    dlab_reply(')
        node.write_text(wrong)
        self.dlab("test echo -t storm", status=1)
        self.assertEqual(self.current_lab(), "echo")
        self.dlab("reset echo")
        self.terminal.start(self.work, [DLAB])
        self.terminal.wait("echo, part answer")
        self.terminal.press("]")
        self.assertIn("0 of 3 tests", self.terminal.wait("echo, part odd").text)
        node.write_text(wrong)
        self.terminal.wait('"storm" (did|does) not pass')

    def test_a_prediction_comes_before_the_measurement_and_its_explanation(self):
        self.dlab("next quorum")
        (self.work / "quorum/quorum.c").write_text((ROOT / "solutions/quorum/c/quorum.c").read_text())
        self.terminal.start(self.work, [DLAB])
        self.terminal.wait("quorum, part enough")
        self.terminal.press("f", "m")
        self.assertFalse(self.terminal.wait("dlab bench quorum").has("p99"))
        self.terminal.press("m")
        self.terminal.wait("Press Enter")
        self.assertTrue((self.work / ".dlab/runs/bench.quorum.n3.c1.db").exists())
        self.terminal.press("Enter")
        self.terminal.wait("added options")

    def test_only_dlab_test_runs_all_storms(self):
        self.assertIn("50 of 50 seeds", self.says("watch echo -t storm"))
        self.assertTrue(self.storm()["passed"])
        self.assertIn("500 of 500 seeds", self.says("test echo -t storm"))

    def test_the_full_run_finds_a_late_failure_which_then_comes_first(self):
        self.dlab(f"test echo -t storm --seed {LATE_SEED}")
        self.save(bad_seed=self.take_starts()[0])
        self.finish_echo()
        first_runs = set(self.take_starts())
        self.terminal.press("T")
        self.wait_for_verdict()
        self.assertEqual(self.storm()["last_verdict"], "FAIL")
        self.assertLessEqual(first_runs, set(self.take_starts()))
        attempts = self.storm()["attempts"]
        self.terminal.press("t")
        self.terminal.wait(lambda _: self.storm()["attempts"] > attempts)
        self.assertFalse(first_runs & set(self.take_starts()))
        self.save()
        self.terminal.wait("Press T for the full run")
        self.terminal.press("T")
        self.terminal.wait("The full run passed")

    def test_a_save_takes_no_points_from_a_finished_lab_but_the_full_run_does(self):
        self.finish_echo()
        self.save_wrong_node()
        self.wait_for_verdict()
        self.assertTrue(all(test["passed"] for test in self.labs()["echo"]["tests"]))
        self.terminal.press("T")
        self.terminal.wait(lambda _: self.current_lab() == "echo")

    def test_a_change_to_a_finished_lab_tests_only_the_current_one(self):
        self.finish_echo()
        self.terminal.press("n")
        self.terminal.wait("sockets, part")
        before = self.labs()["echo"]
        self.take_starts()
        self.save_wrong_node()
        self.terminal.wait('"one-line" did not pass')
        self.assertEqual((self.labs()["echo"], self.take_starts()), (before, []))


class Upgrade(WorkspaceTest):
    def test_a_lab_that_0_7_0_was_checking_counts_as_passed(self):
        def results(labs):
            return {(lab["id"], test["id"]): [test[key] for key in ("passed", "attempts")]
                    for lab in labs for test in lab["tests"] if test["last_verdict"]}
        self.unpack("6ac07510-checking")
        before = results(json.loads((self.work / "list.json").read_text())["labs"])
        self.assertEqual(before["echo", "storm"], [False, 0])
        for _ in range(2):
            self.assertEqual(results(self.labs().values()), {**before, ("echo", "storm"): [True, 1]})
        self.assertRegex(self.says("list"), r"echo \S+ 100/100")
        self.assertEqual(self.current_lab(), "sockets")


if __name__ == "__main__":
    main()
