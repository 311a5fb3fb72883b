#!/usr/bin/env python3
"""After a verdict, the lesson screen offers the line that it names, and searches for faults only on request."""
from harness import DLAB, Case, main
from tmux_terminal import Terminal

FAULTS = "failure depends on|rule is also broken|search stopped after"
SENDS_ONCE = """    for name in node.node_ids:
        if name != node.node_id and msg["src"] not in node.node_ids:
            node.send(name, {"type": "broadcast", "message": msg["body"]["message"]})
    #"""
COUNTS_WRONGLY = """export function largest(values: number[]): number {
  return values.sort().at(-1)!;
}
"""
NODE = """import * as dlab from "../dlab.js";
import { largest } from "./quorum.ts";
const node = new dlab.Node();
node.on("echo", (msg) => {
  const echo = largest([9, 10]);
  node.reply(msg, { type: "echo_ok", echo });
});
node.run();
"""


class Verdict(Case):
    env = {"LC_ALL": "C.UTF-8"}

    def wait_for_verdict(self):
        terminal = Terminal(self.folder / "tmux.socket")
        self.addCleanup(terminal.close)
        terminal.start(self.work, ["env", "-u", "DLAB_NO_SHRINK", DLAB], 140, 70)
        terminal.wait(", part")
        terminal.press("t")
        return terminal, terminal.wait(r"Press e to edit")

    def test_e_opens_the_line_of_the_diagnosis(self):
        self.dlab("new work --lang typescript")
        self.work = self.folder / "work"
        (self.work / "echo/quorum.ts").write_text(COUNTS_WRONGLY)
        (self.work / "echo/echo.ts").write_text(NODE)
        self.assertTrue(self.wait_for_verdict()[1].has("Press e to edit echo/quorum.ts:2"))

    def test_v_starts_the_search(self):
        self.dlab("new work")
        self.work = self.folder / "work"
        starter = self.work / "broadcast/broadcast.py"
        starter.write_text(starter.read_text().replace("    # Your code goes here.", SENDS_ONCE, 1))
        self.dlab("test broadcast -t spread -j 1")
        terminal, _ = self.wait_for_verdict()
        self.assertNotRegex(self.dlab("replay").unwrapped, FAULTS)
        terminal.press("v")
        terminal.wait(FAULTS)


main()
