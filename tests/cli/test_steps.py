#!/usr/bin/env python3
"""A verdict names the code behind its events, and its commands `look` and `debug` lead to the faulty step."""
import contextlib
import re
import shutil
import tarfile

from harness import DLAB, ROOT, SOAK, main
from learner_fixtures import WorkspaceTest
from tmux_terminal import Terminal

HEAD = "import sys\nsys.path.insert(0, '.')\nimport dlab\nnode = dlab.Node()\n"
SETUP = """def ok(msg):
    node.reply(msg, {"type": msg["body"]["type"] + "_ok"})
"""
# Each forgets to answer `read`, in the line that is marked.
SILENT = {
    "decorator": """node.on("topology", ok)
node.on("broadcast", ok)
@node.on("read")
def list_values(msg):  # HERE
    pass
""",
    "lambda": """def list_values(msg):  # HERE
    pass
node.on("topology", ok)
node.on("broadcast", ok)
node.on("read", lambda msg: list_values(msg))
""",
    "branches": """def handle(msg):
    if msg["body"]["type"] == "read":  # HERE
        answer = {"type": "read_ok"}
        print(answer)
    else:
        ok(msg)
for kind in "topology", "broadcast", "read":
    node.on(kind, handle)
""",
    "table": """def list_values(msg):  # HERE
    pass
HANDLERS = {
    "topology": ok,
    "broadcast": ok,
    "read": list_values,
}
for kind in HANDLERS:
    node.on(kind, lambda msg: HANDLERS[msg["body"]["type"]](msg))
""",
    "getattr": """class Server:
    def dispatch(self, msg):
        getattr(self, "on_" + msg["body"]["type"], ok)(msg)
    def on_read(self, msg):  # HERE
        pass
for kind in "topology", "broadcast", "read":
    node.on(kind, Server().dispatch)
""",
}
# By language: the file, and a node that does not answer `echo`.
OTHER_LANGUAGES = {
    "c": ("echo/echo.c", "addr2line", """#define DLAB_IMPLEMENTATION
#include "dlab.h"
static void ignore(struct dlab *d, const struct dlab_msg *m, void *arg) // HERE
{
	dlab_log(d, "%s %p", m->type, arg);
}
int main(void)
{
	struct dlab *d = dlab_new();
	dlab_on(d, "echo", ignore, NULL);
	return dlab_run(d);
}
"""),
    "go": ("echo/main.go", "go", """package main
import "dlab"
type server struct{}
func (s *server) ignore(m dlab.Message) { // HERE
}
func main() {
	n, s := dlab.New(), &server{}
	n.On("echo", s.ignore)
	n.Run()
}
"""),
    "javascript": ("echo/echo.js", "node", """import * as dlab from "../dlab.js";
class Server {
  async ignore(msg) { // HERE
  }
}
const node = new dlab.Node(), server = new Server();
node.on("echo", server.ignore.bind(server));
node.run();
"""),
    "java": ("src/main/java/echo/Main.java", "javac", """package echo;
public class Main {
    private static void ignore(dlab.Dlab.Message msg) { // HERE
    }
    public static void main(String[] args) {
        dlab.Dlab node = new dlab.Dlab();
        node.on("echo", Main::ignore);
        node.run();
    }
}
"""),
    "rust": ("echo/src/main.rs", "cargo", """fn ignore(_: &mut dlab::Node<()>, _: &mut (), _: &dlab::Message) { // HERE
}
fn main() {
    let mut node = dlab::Node::new();
    node.on("echo", ignore);
    node.run(());
}
"""),
}
# It stores nothing that a peer sends. The damage shows only in a later read.
DEAF = HEAD + SETUP + """values = set()
def tell(peer, value):
    node.send(peer, {"type": "gossip", "value": value})
def merge(value):
    set(values).add(value)
@node.on("gossip")
def on_gossip(msg):
    merge(msg["body"]["value"])
@node.on("broadcast")
def on_broadcast(msg):
    values.add(msg["body"]["message"])
    for peer in node.node_ids:
        tell(peer, msg["body"]["message"])
    ok(msg)
node.on("topology", ok)
node.on("read", lambda msg: node.reply(msg, {"type": "read_ok", "messages": sorted(values)}))
node.run()
"""


def line_with(text, part):
    return next(number for number, line in enumerate(text.splitlines(), 1) if part in line)


class Steps(WorkspaceTest):
    def fail_with(self, text, test):
        (self.work / "broadcast/broadcast.py").write_text(text)
        return self.dlab(f"test broadcast -t {test} -j 1", status=1)

    def follow(self, label, output, **options):
        return self.dlab(re.search(rf"^    {label} +dlab (.*)", output, re.M)[1], **options)

    def test_an_unanswered_request_names_its_handler(self):
        for design, text in SILENT.items():
            with self.subTest(design):
                text = HEAD + SETUP + text + "node.run()\n"
                self.assertRegex(self.fail_with(text, "one-node"),
                                 rf"read +\[n1 did not answer it\] +broadcast.py:{line_with(text, 'HERE')}\n")

    def test_so_it_does_in_other_languages(self):
        for language, (file, tool, text) in OTHER_LANGUAGES.items():
            with self.subTest(language):
                if not shutil.which(tool) or not (SOAK or language in ("c", "javascript")):
                    continue
                self.dlab("new", language, "--lang", language)
                (self.work / language / file).write_text(text)
                verdict = self.dlab("test echo -t one -j 1", status=1, cwd=self.work / language)
                self.assertRegex(verdict, rf"(?s)did not answer.* {file.split('/')[-1]}:{line_with(text, 'HERE')}\n")

    def test_the_printed_commands_lead_to_the_step_that_lost_a_value(self):
        verdict = self.fail_with(DEAF, "five-nodes")
        self.assertRegex(verdict, rf"received it\]\s+(broadcast.py)?:{line_with(DEAF, 'def on_gossip')}\n")
        self.assertRegex(verdict, rf"\n    code +broadcast.py: merge:{line_with(DEAF, 'def merge')}\b")
        self.assertIn(f"on_broadcast:{line_with(DEAF, '  tell(peer')}", self.dlab("replay"), "the helper's caller")
        look = self.follow("look", verdict)
        self.assertLessEqual(len(look.splitlines()), 40)
        self.assertRegex(look, r"n\d <- n\d  gossip value=\S+  \(no output\)  \[n\d received it\]\s+on_gossip ")
        node = re.search(r"more .* --node (n\d)", look)[1]
        self.assertEqual(set(re.findall(r"(n\d) <- ", self.follow("more", look))), {node})
        session = self.follow("debug", verdict, typed="quit\n")
        self.assertRegex(session, rf"(?s){node} <- n\d  gossip .*Type `list`.*on_gossip\(\)\n-> merge")

    def test_an_old_sdk_copy_has_steps_without_handlers(self):
        with tarfile.open(ROOT / "tests/compat/releases/0.2.0.tar.xz") as release:
            member = next(member for member in release if member.name.endswith("python/dlab.py"))
            (self.work / "dlab.py").write_bytes(release.extractfile(member).read())
        verdict = self.fail_with(DEAF, "five-nodes")
        self.assertRegex(self.follow("look", verdict), r"gossip value=\S+  \(no output\)  \[n\d received it\]\n")

    def test_on_a_terminal_the_other_steps_follow_in_the_pager(self):
        if not (shutil.which("tmux") and shutil.which("less")):
            self.skipTest("tmux or less is not installed")
        self.fail_with(DEAF, "five-nodes")
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.work, ["env", "-u", "PAGER", DLAB, "replay", "--steps"], 80, 24)
            first = terminal.wait("All steps follow")
            self.assertRegex(first.text, r"(?s)^failed .*received it.*lacks it.* debug ")
            terminal.press("Space")
            terminal.wait("init_ok")
            terminal.press("q")
            terminal.wait("status=0")


if __name__ == "__main__":
    main()
