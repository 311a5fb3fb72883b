#!/usr/bin/env python3
"""The lesson screen: its text, the steps and the results."""
import contextlib
import os
import pty
import re
import shutil
import subprocess
import sys
import unicodedata

from harness import DLAB, ROOT, main
from learner_fixtures import ENV, WorkspaceTest
from tmux_terminal import Terminal

sys.path.insert(1, str(ROOT / "tests/labs"))
import walk_files  # noqa: E402

PANE = 76  # columns of the lesson's text at 80x24
LANGUAGES = ("python", "c", "go", "javascript", "java", "rust")


def lines_on_terminal(columns, *words):
    terminal, its_end = pty.openpty()
    subprocess.run(["stty", "cols", str(columns), "rows", "50"], stdin=its_end, check=True)
    output = b""
    with subprocess.Popen([DLAB, *words], stdout=its_end, env={**ENV, "LC_ALL": "C.UTF-8"}) as process:
        os.close(its_end)
        with contextlib.suppress(OSError):  # Linux reports the end of a terminal's output as EIO
            while chunk := os.read(terminal, 1 << 16):
                output += chunk
    os.close(terminal)
    assert process.returncode == 0, words
    return re.sub(r"\x1b\[[0-9;]*m", "", output.decode()).splitlines()


def columns_of(line):
    return len(line) + sum(unicodedata.east_asian_width(c) == "W" for c in line if not c.isascii())


class LessonScreen(WorkspaceTest):
    env = {**ENV, "LC_ALL": "C.UTF-8"}

    def setUp(self):
        super().setUp()
        self.dlab("open --lesson --still - --keys W")  # test_closed_steps.py is about the default

    def screen(self, size, keys):
        return self.dlab("open", "--lesson", "--still", "-", "--size", size, "--keys", keys)

    def test_every_lesson_fits_the_pane(self):
        too_wide = set()
        for lab in self.labs():
            for language in LANGUAGES:
                lines = lines_on_terminal(PANE, "guide", lab, "--answers", "--full", "--guided", "--lang", language)
                self.assertGreater(len(lines), 100)
                too_wide |= {(lab, line) for line in lines if columns_of(line) > PANE and "://" not in line}
        self.assertEqual(too_wide, set())  # an address is never broken, so that it can be copied

    def test_the_pane_shows_a_figure_of_full_width(self):
        legend = "A reply copies dest from the request's src, and in_reply_to from its msg_id."
        self.assertEqual(len(legend), PANE)
        for size in "120x35", "80x24":
            self.assertIn(legend, self.screen(size, "/copies dest\n"))

    def open_terminal(self, lab, name="socket"):
        terminal = Terminal(self.folder / name)
        self.addCleanup(terminal.close)
        self.dlab(f"next {lab}")
        terminal.start(self.work, [DLAB], 80, 24)
        terminal.wait("e edit")
        return terminal

    def test_every_step_of_the_main_path_is_whole_at_80x24(self):
        cut = []
        for lab in self.entries():
            for part in range(len(walk_files.unpack(sorted((ROOT / "solutions" / lab / "walk").glob("*.patch"))))):
                keys = f":lesson {lab}\n{']' * part}w"
                steps = re.search(r"Step 1 of (\d+)", self.screen("80x24", keys))
                for step in range(int(steps[1]) if steps else 0):
                    screen = self.screen("80x24", keys + ":next-step\n" * step)
                    self.assertIn(f"Step {step + 1} of", screen)
                    self.assertLessEqual(len(re.split(" {2,}", screen.splitlines()[-1].strip())), 7, screen)
                    cut += [(lab, part + 1, step + 1)] * ("▼" in screen)
        self.assertEqual(cut, [])

    def test_every_rule_is_shown_under_its_own_number(self):
        for lab in self.labs():
            rules = re.findall(r"^(\d+\. )\*\*(\w+)", self.dlab(f"guide {lab} --raw"), re.M)
            shown = self.dlab(f"guide {lab} --full")
            self.assertEqual([rule for rule in rules if "".join(rule) not in shown], [], lab)
        self.dlab("site public")
        self.assertIn('<ol start="25">', (self.work / "public/lab-stream.html").read_text())

    def test_challenge_mode_has_no_steps(self):
        self.dlab("next --challenge")
        self.assertNotIn("Step 1", self.screen("80x24", "w"))

    def test_w_goes_to_the_step_of_the_next_test(self):
        shutil.copy(ROOT / "solutions/exactly-once/python/exactly-once.py", self.work / "exactly-once")
        self.dlab("test exactly-once -t calm -t garbage")
        screen = self.screen("80x24", "w")
        number = re.search(r"Step (\d+) of", screen)[1]
        self.assertGreater(int(number), 1)
        self.assertRegex("".join(screen.splitlines()[2:]), rf"^ *{number}\. ")

    def test_a_step_that_works_leads_to_the_next_and_a_pass_to_its_picture(self):
        terminal, node = self.open_terminal("raft"), self.work / "raft/raft.py"
        nodes = walk_files.read("raft")[1]
        for step in 1, 2:  # the first passes a test, and the second reaches a mark
            node.write_text(nodes[f"1-elect.{step}"])
            screen = terminal.wait(f"✓ .* Here is step {step + 1}")
            self.assertRegex(screen.body, rf"\n +{step + 1}\. ")
            self.assertNotIn("did not pass", screen.text)
        terminal.press("t")
        terminal.wait(r"(?s)did not pass.*\n +rule .*\n +seen ")
        node.write_text(nodes["1-elect"])
        passed = terminal.wait(r"(?s)Your nodes at the end.*leader")  # the run is read after the first frame
        self.assertRegex(passed.body, r"(?s)Press c to run your own cluster.*n1.*n2.*n3")
        self.assertIn("leader", passed.body.partition("Your nodes")[2])
        node.write_text(nodes["1-elect.1"])
        failed = terminal.wait("did not pass")
        stale, fresh = (re.findall(r"38;5;\d+", screen.styled[1].rpartition("✓")[0])[-1] for screen in (failed, passed))
        self.assertNotEqual(stale, fresh)

    def test_a_save_ends_a_step_without_a_test_unless_the_learner_turns_back(self):
        terminal, node = self.open_terminal("broadcast"), self.work / "broadcast/broadcast.py"
        starter = node.read_text()
        terminal.press("t")
        terminal.wait("You are on step 1 ")
        node.write_text("def broken()\n")
        self.assertIn("Step 1 of", terminal.wait("SyntaxError").text)
        node.write_text(starter)
        terminal.wait("Step 1 has no test of its own. Here is step 2")
        terminal.press("Left")
        terminal.wait("Step 1 of")
        node.write_text(starter + "\n")
        terminal.wait("You are on step 1 ")

    def test_a_run_that_shows_less_does_not_lead_back(self):
        terminal, node = self.open_terminal("raft"), self.work / "raft/raft.py"
        nodes = walk_files.read("raft")[1]
        node.write_text(nodes["1-elect.2"])
        terminal.wait("(?s)Here is step 3.*If you have not written step 2")
        node.write_text(nodes["1-elect.1"])
        self.assertIn("Step 3 of", terminal.wait("did not pass").text)

    def test_a_step_is_not_left_while_the_test_that_it_lists_fails(self):
        terminal = self.open_terminal("swim")
        terminal.press("]]]]")
        terminal.wait("part return")
        (self.work / "swim/swim.py").write_text(walk_files.read("swim")[1]["1-ping"])
        screen = terminal.wait("did not pass|Here is step")
        self.assertRegex(screen.text, r'(?s)Step 1 of 2.*"return-node" did not pass')

    def test_nor_while_a_test_fails_that_already_passed_with_the_starter(self):
        terminal, node = self.open_terminal("broadcast"), self.work / "broadcast/broadcast.py"
        forgetful, count = re.subn(r'"messages": [^}]*', '"messages": []', node.read_text())
        self.assertEqual(count, 1)
        node.write_text(forgetful)
        screen = terminal.wait("did not pass|Here is step")
        self.assertRegex(screen.text, r'(?s)Step 1 of.*"one-node" did not pass')

    def test_a_verdict_leaves_out_the_last_mark(self):
        (self.work / "raft/raft.py").write_text(walk_files.read("raft")[1]["2-log.2"])
        self.dlab("next raft")
        self.dlab("test raft -t elect -j 1")
        self.assertRegex(self.dlab("test raft -t log-agree -j 1", status=1), r"reached +mark ")
        for keys in "", "v":
            screen = self.screen("120x40", keys)
            self.assertRegex(screen, r"(?s)Latest failure.* expected ")
            self.assertNotRegex(screen, r"reached +mark ")

    def test_a_pass_gives_no_advice_about_steps(self):
        terminal, node = self.open_terminal("quorum"), self.work / "quorum/quorum.py"
        nodes = walk_files.read("quorum")[1]
        node.write_text(nodes["1-enough.2"])
        terminal.wait("(?s)Here is step 3.*Expected: .*In that run: ")
        node.write_text(nodes["1-enough"])
        self.assertNotIn("step", terminal.wait("Press n to move on").body)

    def test_a_failure_after_a_pass_points_to_no_step(self):
        terminal, node = self.open_terminal("lamport"), self.work / "lamport/lamport.py"
        right = walk_files.read("lamport")[1]["3-use"]
        terminal.press("]]")
        terminal.wait("part use")
        node.write_text(right)
        terminal.wait("Press n to move on")
        node.write_text(right.replace("and all(latest", "and any(latest"))
        self.assertNotIn("step", terminal.wait("(?s)did not pass.*Press e to edit").body)
        terminal.press("Q")
        terminal.wait("status=0")
        terminal = self.open_terminal("lamport", "later.socket")
        terminal.press("[[[]]t")
        self.assertNotIn("step", terminal.wait("(?s)part use.*did not pass.*Press e to edit").body)
        node.write_text(right)
        self.assertNotIn("step", terminal.wait("Press n to move on").body)

    def test_only_the_opened_run_shows_how_the_test_isolated_the_nodes(self):
        terminal = self.open_terminal("shard")
        terminal.press("]")
        terminal.wait("part ring")
        (self.work / "shard/shard.py").write_text(walk_files.read("shard")[1]["2-ring"])
        screen = terminal.wait(r"(?s)Your nodes at the end.*\n +n5\b")
        self.assertNotRegex(screen.text, "(?i)set up by the test|isolated")
        terminal.press("o")
        terminal.wait("set up by the test")
        shutil.copy(ROOT / "solutions/shard/python/shard.py", self.work / "shard")  # it draws its keys
        screen = terminal.wait(r"(?s)Your nodes at the end.*keys +n\d")
        self.assertNotRegex(screen.body, "(?i)isolated|✗")

    def test_a_pass_shows_its_warning(self):
        terminal, node = self.open_terminal("broadcast"), walk_files.read("broadcast")[1]["1-spread"]
        unanswered = re.sub(r"node\.send(\(name, .*)\)", r"node.rpc\1, lambda reply: None)", node)
        (self.work / "broadcast/broadcast.py").write_text(unanswered)
        terminal.wait(r'(?s)passed\..*no node ever answered a "gossip" request.*Press c to run')

    def test_a_new_part_runs_nothing_and_a_save_there_records_no_violation(self):
        terminal, node = self.open_terminal("cap"), self.work / "cap/cap.py"
        node.write_text(walk_files.read("cap")[1]["1-primary"])
        terminal.wait("Press n to move on")
        terminal.press("n")
        self.assertIn("Part 2, ap", terminal.settle().body)
        self.assertEqual(self.sql(".dlab/progress.db", "SELECT test FROM tests WHERE test LIKE 'ap%'"), [])
        node.write_text(node.read_text() + "# no code for part 2\n")
        terminal.wait("does not pass yet")
        self.assertNotIn("violat", self.dlab("test cap -t primary"))
        self.dlab("test cap -t ap-calm", status=1)
        self.assertIn("violat", self.dlab("test cap -t primary"))

    def test_a_mistake_in_the_code_points_to_no_step(self):
        for lab in "echo", "sockets", "unique-ids":
            terminal = self.open_terminal(lab, f"{lab}.socket")
            terminal.press("t")
            terminal.wait(r"(?s)\n +rule .*You are on step")
            (self.work / lab / f"{lab}.py").write_text("def broken()\n")
            screen = terminal.wait(lambda screen: screen.has("SyntaxError") and not screen.has("Looking for"))
            self.assertNotIn("step", screen.body)
            terminal.press("Q")
            terminal.wait("status=0")

    def test_nodes_in_the_same_state_are_named_together(self):
        said = self.dlab("test raft -t elect-one -j 1", status=1).unwrapped
        self.assertRegex(said, r"Final state: each of n1, n2, n3 is follower in term 0")

    def test_a_live_run_has_the_settings_of_the_part(self):
        (self.work / "quorum/quorum.py").write_text(walk_files.read("quorum")[1]["1-enough"])
        for words, settings in (("", "n=3 r=1 w=1"), ("-t cut-313", "n=3 r=1 w=3"), ("--set r=2", "n=3 r=2 w=1"),
                                ("-- python3 quorum/quorum.py", "n=3 r=1 w=1")):
            self.assertIn(f"Settings: {settings} ", self.dlab(f"run quorum -f sim {words}", typed=""))
        self.assertNotIn("Settings", self.dlab("run quorum -f sim -t none", typed=""))
        self.dlab("run quorum -f sim -t no-such-test", typed="", status=2)

    def test_only_a_bundled_demo_adds_the_settings_of_the_part(self):
        (self.work / "node.py").write_text('import dlab\nnode = dlab.Node()\n'
                                           f'open("{self.work}/seen", "w").write(str(node.config.get("n")))\n'
                                           'node.run()\n')
        (self.work / "mine.scenario").write_text("scenario: 1\nlab: quorum\ncaption: Nothing happens.\ngo 10\n")
        for demo, setting in ("mine.scenario", "None"), ("quorum", "3"):
            self.dlab(f"demo {demo} --plain -- python3 node.py", status=(0, 1))
            self.assertEqual((self.work / "seen").read_text(), setting)

    def test_a_demo_says_that_it_needs_its_bundled_node(self):
        said = self.dlab("demo cap --plain -- python3 cap/cap.py", status=1)
        self.assertRegex(said, "dlab demo: cap relies on the drawings of its bundled node")
        self.assertNotIn("bundled", self.dlab("demo cap --plain"))

    def test_folds_open_with_a_key_or_a_search(self):
        folded = "You may design your own messages"
        self.dlab("next raft")
        closed = self.screen("80x24", "/Contract\n")
        self.assertIn("[+] Rules 1 to 10 (press f)", closed)
        self.assertNotIn(folded, closed)
        self.assertIn(folded, self.screen("80x24", "/Contract\nf"))
        self.assertIn("[+] Messages and reports", self.screen("80x24", "/Contract\nfjjjf"))
        self.assertIn("up to 15 ms of latency", self.screen("80x24", "/15 ms of latency\n"))
        self.assertIn("The folds are open", self.screen("80x24", "f]f"))  # the next part began with them closed

    def test_a_failure_leads_to_its_rule(self):
        self.dlab("next raft")
        self.assertIn("no failed test cites a rule", self.screen("80x24", "r"))
        verdict = self.dlab("test raft -t elect-stand -j 1", status=1)
        self.assertRegex(verdict, r"lesson +dlab guide raft --rule 6\n")
        self.assertIn("6. Candidacy.", self.screen("80x24", "r"))
        self.assertIn("6. Candidacy.", self.screen("80x24", "]r"))

    def test_a_verdict_without_a_property_leads_to_its_rule(self):
        wrong = ROOT / "tests/wrong/swim/pings_everybody.py"
        verdict = self.dlab(f"test swim -t ping-calm -j 1 -- python3 {wrong}", status=1)
        self.assertRegex(verdict, r"lesson +dlab guide swim --rule 5\b")
        self.assertNotIn("dlab guide swim --rule", self.dlab("test swim -t ping-calm -j 1 -- false", status=1))

    def test_challenge_mode_hides_the_protocol(self):
        self.dlab("next raft")
        self.assertIn("on disk", self.screen("80x24", "p"))
        self.dlab("next --challenge")
        self.assertIn("Challenge mode has no page", self.screen("80x24", "p"))

    def test_a_demo_that_replaces_the_own_cluster_has_no_experiment(self):
        terminal = self.open_terminal("raft")
        terminal.press("c")
        terminal.wait("These nodes run .*Time is paused")
        terminal.press("H", "x")
        terminal.wait("PgDn")
        self.assertNotIn("Press x for action", terminal.settle().text)

    def test_tests_without_a_part_are_not_counted_as_one(self):
        self.dlab("next stream")
        self.assertIn("stream, part sink (4 of 5)", self.screen("120x35", "]]]"))

    def test_a_storm_of_all_parts_is_not_counted_as_one(self):
        self.dlab("next cap")
        self.assertRegex(self.screen("120x35", "]]"), r"(?s)cap, part quorum \(3 of 3\).*Final test")
        self.assertIn("cap, final test: ", self.screen("80x24", "]]]"))

    def test_a_nearly_empty_picture_is_left_out(self):
        terminal = self.open_terminal("stream")
        terminal.press("]]")
        terminal.wait("part barrier")
        (self.work / "stream/stream.py").write_text((ROOT / "solutions/stream/python/stream.py").read_text())
        terminal.wait("Press n to move on")
        terminal.press("o")  # the run has been read when it can be shown
        terminal.wait("Windows since")
        terminal.press("q")
        self.assertNotIn("Your nodes at the end", terminal.wait("Press n to move on").text)

    def test_the_last_tests_show_what_follows_the_parts(self):
        self.dlab("next raft")
        self.assertIn("The protocol on one page", self.screen("120x35", "]]]]]"))


if __name__ == "__main__":
    main()
