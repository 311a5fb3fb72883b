#!/usr/bin/env python3
"""`dlab explore` finds bugs of one and two faults, and the commands that it prints work."""
import json
import re
import subprocess

from explore_fixtures import COMMAND, CORRECT, IDS, NODE, ONE_CRASH, TWO_CRASHES, ExploreTest
from harness import ROOT, main, soak_only
from learner_fixtures import LearnerTest


class Finding(ExploreTest):
    def test_one_fault_and_the_printed_commands(self):
        self.write_node(ONE_CRASH)
        verdict = self.dlab(f"explore {IDS} {COMMAND}", status=1)
        repeat, look = self.printed("repeat", verdict), self.printed("look", verdict).removesuffix(" --steps")
        rule = re.search("rule .*", verdict)[0]
        self.assertRegex(repeat, r"^explore unique-ids --schedule '?storm,(crash|restart):[^, ]+ --seed 1 ")
        self.assertRegex(verdict, "depth 1  incomplete")
        self.assertIn(rule, self.dlab(repeat, status=1))
        self.assertEqual(self.printed("repeat", self.dlab(look)).split(" -- ")[0], repeat.split(" -- ")[0])
        run = look.split()[-1]
        self.assertRegex(self.says(f"replay --again {run}"), "same|identical")
        whole = self.dlab(repeat.replace(" -- ", " -v -- ", 1), status=1)
        self.assertIn("(Pdb)", self.dlab(self.printed("debug", whole), typed="quit\n"))
        shrunk = self.dlab(f"shrink {run}")
        self.assertRegex(shrunk, r"\b3 of 13 operations and faults")
        self.assertIn(rule, self.dlab(self.printed("repeat", shrunk), status=1))
        self.write_node(CORRECT)
        self.dlab(repeat)

    def test_two_faults(self):
        self.write_node(TWO_CRASHES)
        self.assertEqual(self.report(f"{IDS} --depth 1 {COMMAND}")["explore"]["complete_depth"], 1)
        report = self.report(f"{IDS} -j 2 {COMMAND}", 1)
        run = report["tests"][0]["runs"][0]
        self.assertEqual((report["passed"], report["safety_violation"], run["verdict"]), (False, True, "failed"))
        self.assertRegex(run["schedule"], r"^storm,\w+:(n\d):[^,]+,\w+:\1:[^,]+$")
        self.assertEqual([depth["complete"] for depth in report["explore"]["depths"]], [True, False])

    def test_a_lost_message(self):
        node = ROOT / "tests/wrong/exactly-once/retry_without_key.py"
        verdict = self.dlab(f"explore exactly-once -j 1 --no-storms -- python3 {node}", status=1)
        self.assertRegex(self.printed("repeat", verdict), r"--schedule '?storm[.\d]*,(lose|hold|repeat):[^, ]+ ")
        self.assertRegex(self.says(f"replay --again {self.printed('look', verdict).split()[-1]}"), "same|identical")

    def test_a_storm_after_those_of_dlab_test(self):
        self.write_node(CORRECT)
        (self.work / "node.py").write_text(NODE.replace("{count}", "{count % 14}"))  # a short workload has 12 requests
        verdict = self.dlab(f"explore unique-ids -j 1 {COMMAND}", status=1)
        self.assertRegex(self.printed("repeat", verdict), "^test unique-ids -t storm --fabric sim --seed 50[1-3] ")
        self.dlab(self.printed("repeat", verdict), status=1)

    def test_a_nondeterministic_node_completes_no_depth(self):
        self.write_node("__import__('os').urandom(8).hex()")
        echo = NODE.replace('body["id"] = ', 'body["echo"] = m["body"]["echo"]; body["x"] = ')
        (self.work / "node.py").write_text(echo.replace('"generate"', '"echo"'))
        for is_resumed in False, True:
            output = self.says(f"explore echo -j 1 --no-storms --for 0.001s --json out.json {COMMAND}")
            self.assertEqual("Resuming" in output, is_resumed, output)
            self.assertIn("The node is not deterministic", output)
            search = json.loads((self.work / "out.json").read_text())["explore"]
            self.assertEqual((search["complete_depth"], search["deterministic"]), (None, False))

    def test_a_fault_that_never_comes_is_reported(self):
        self.write_node(CORRECT)
        self.assertIn("The fault lose:n1:n2:x:0.1 was not injected",
                      self.says(f"explore unique-ids --schedule storm,lose:n1:n2:x:0.1 {COMMAND}"))


@soak_only
class References(LearnerTest):
    def test_no_reference_fails(self):
        for lab in sorted(set(self.labs()) - {"sockets"}):
            with self.subTest(lab):
                subprocess.run(["cc", "-O1", "-I", ROOT / "core/sdk/c", "-o", lab, *ROOT.glob(f"solutions/{lab}/c/*.c"),
                                "-lpthread", "-lm"], cwd=self.work, check=True)
                search = json.loads(self.dlab(f"explore {lab} --no-storms --for 30s --json - -- ./{lab}"))["explore"]
                self.assertTrue(search["deterministic"] and search["depths"][0]["schedules"])


if __name__ == "__main__":
    main()
