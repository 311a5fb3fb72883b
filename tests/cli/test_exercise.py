#!/usr/bin/env python3
"""A lab of real servers with `exercise:`: whose code runs, and that the learner's copy is never lost."""
import re
import shlex

from harness import DLAB, main
from own_lab_fixtures import LabCase
from test_edit_live import EDITOR
from test_servers import CLIENT, LAB, SERVER
from tmux_terminal import Terminal

HEAD = 'server: python3 -B "$DLAB_EXERCISE/server.py"\nclient: client.py\nexercise: code'
FORGETFUL = SERVER.replace("value = peer.recv(100).strip() or value", "peer.recv(100)")
BUNDLED = "This is the code that comes with mine"


class Exercise(LabCase):
    def setUp(self):
        super().setUp()
        self.write("dlab.json", '{"labs": {}}')
        files = {"lab.txt": LAB.format(HEAD, "nodes: 1\nrequests: 12"), "client.py": CLIENT,
                 "code/server.py": FORGETFUL, "solution/python/server.py": SERVER}
        for name, text in files.items():
            self.write(f"labs/mine/{name}", text)
        self.copy = self.work / "mine/server.py"

    def test_the_learners_copy_replaces_the_labs_code(self):
        self.assertIn("`dlab next mine`", self.dlab("test mine", status=2))
        self.assertIn(BUNDLED, self.dlab("run mine -n 1", typed=""))
        self.dlab("next mine")
        self.assertNotIn(BUNDLED, self.dlab("test mine --no-shrink", status=1))
        self.copy.write_text(SERVER)
        self.dlab("next mine")
        self.dlab("test mine", cwd=self.copy.parent)
        self.assertIn("value=5", self.dlab("run mine -n 1", typed="n1 write value=5\nn1 read\n").split("read_ok")[1])
        self.assertEqual((self.work / "dlab.json").read_text(), '{"labs": {}}')
        self.assertIn("only on sim", self.dlab("test mine --box", status=2))

    def test_a_copy_that_is_gone_is_not_replaced_by_the_labs_code(self):
        self.dlab("next mine")
        self.copy.parent.rename(self.work / "renamed")
        for command in "test mine", "test mine --box", "test mine --fabric proc", "run mine":
            with self.subTest(command):
                self.assertIn("no folder mine with your copy", self.dlab(command, status=2, typed=""))
        self.copy.parent.symlink_to("nowhere")
        self.assertIn("no folder mine with your copy", self.dlab("test mine", status=2))

    def test_a_broken_copy_shows_its_error(self):
        self.dlab("next mine")
        self.copy.write_text("def (")
        self.assertIn("SyntaxError", self.dlab("test mine", status=3))
        self.copy.unlink()
        self.assertIn("No such file", self.dlab("test mine", status=3))

    def test_a_named_folder_is_tested_again_by_the_printed_command(self):
        self.write("my try/server.py", FORGETFUL)
        self.write("mine/server.py", SERVER)
        verdict = self.dlab("test", "mine", "--no-shrink", "--", "my try", status=1)
        for text in verdict, self.dlab("replay mine"):
            self.dlab(*shlex.split(re.search(r"dlab (test mine -t .*)", text)[1]), status=1)
        self.assertIn("takes the folder", self.dlab("test mine -- missing", status=2))

    def test_a_reset_keeps_the_code_and_can_be_undone(self):
        self.write("mine/server.py", SERVER)
        self.dlab("reset mine")
        self.assertEqual(self.copy.read_text(), FORGETFUL)
        self.dlab("reset mine --from mine.old")
        self.assertEqual(self.copy.read_text(), SERVER)

    def test_the_solution_is_checked_and_shown_only_on_request(self):
        self.assertIn("the reference passes", self.dlab("check-lab labs/mine --seeds 1"))
        self.assertNotIn("listener", self.dlab("solution mine", status=1))
        self.assertIn("or value", self.dlab("solution mine --anyway"))

    def test_an_exercise_needs_something_to_fix(self):
        self.assertIn("original code fails short", self.dlab("check-lab labs/mine"))
        self.write("labs/mine/code/server.py", SERVER)
        self.assertIn("original code passes every test", self.dlab("check-lab labs/mine", status=1))

    def test_the_dashboard_repeats_a_run_with_the_edited_copy(self):
        self.dlab("next mine")
        terminal = Terminal(self.work / "tmux")
        self.addCleanup(terminal.close)
        terminal.start(self.work, ["env", EDITOR, DLAB, "run", "mine", "-n", "1", "--watch"], 130, 40)
        terminal.wait("ime is paused")
        for request, answer in ("write value=54321", "write 54321 .*done"), ("read", "wrong: null"):
            terminal.press(f":n1 {request}\r")
            terminal.wait(lambda screen: screen.has(answer) and screen.has("PAUSED"), answer)
        terminal.press("e")
        terminal.wait("EDITING .*mine/server.py")
        self.copy.write_text(SERVER)
        terminal.press("Enter")
        terminal.wait("Press R to repeat")
        terminal.press("u")
        terminal.wait("going back needs the old code")
        terminal.press("R")
        terminal.wait("read .*54321")

    def test_the_folder_must_be_in_a_lab_of_servers(self):
        for head in HEAD.replace("code", "../code"), "exercise: code":
            self.write("labs/mine/lab.txt", LAB.format(head, ""))
            self.assertIn("`exercise:", self.dlab("check-lab labs/mine", status=2))


if __name__ == "__main__":
    main()
