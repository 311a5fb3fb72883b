#!/usr/bin/env python3
"""A verdict names the code behind its events, and its commands `look` and `debug` lead to the faulty step."""
import contextlib
import re
import shutil

from harness import DLAB, SOAK, main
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
@node.on("read")  # HERE
def list_values(msg):
    pass
""",
    "method": """class Server:
    def list_values(self, msg):  # HERE
        pass
node.on("topology", ok)
node.on("broadcast", ok)
node.on("read", Server().list_values)
""",
    "wrapper": """def list_values(msg):  # HERE
    pass
def handle(kind, function):
    node.on(kind, lambda msg: function(msg))
handle("topology", ok)
handle("broadcast", ok)
handle("read", list_values)
""",
    "dispatcher": """def list_values(msg):
    node.send(node.node_id, {"type": "fetch"})  # HERE
HANDLERS = {"topology": ok, "broadcast": ok, "read": list_values, "fetch": id}
for kind in HANDLERS:
    node.on(kind, lambda msg: HANDLERS[msg["body"]["type"]](msg))
""",
}
# By language: the file, and a node that does not answer `echo`. The marked line defines or registers its handler.
OTHER_LANGUAGES = {
    "c": ("echo/echo.c", "addr2line", """#define DLAB_IMPLEMENTATION
#include "dlab.h"
static void ignore(struct dlab *d, const struct dlab_msg *m, void *arg)
{ // HERE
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
func (s *server) ignore(m dlab.Message) {
}
func main() {
    n, s := dlab.New(), &server{}
    n.On("echo", s.ignore) // HERE
    n.Run()
}
"""),
    "javascript": ("echo/echo.js", "node", """import * as dlab from "../dlab.js";
class Server {
  async ignore(msg) {
  }
}
const node = new dlab.Node(), server = new Server();
node.on("echo", server.ignore.bind(server)); // HERE
node.run();
"""),
    "java": ("src/main/java/echo/Main.java", "javac", """package echo;
public class Main {
    private static void ignore(dlab.Dlab.Message msg) {
    }
    public static void main(String[] args) {
        dlab.Dlab node = new dlab.Dlab();
        node.on("echo", Main::ignore); // HERE
        node.run();
    }
}
"""),
    "rust": ("echo/src/main.rs", "cargo", """fn ignore(_: &mut dlab::Node<()>, _: &mut (), _: &dlab::Message) {
}
fn main() {
    let mut node = dlab::Node::new();
    node.on("echo", ignore); // HERE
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
# It saves a stale counter, so its IDs repeat after a restart.
FORGETFUL = HEAD + """state = {}
def persist():
    node.save("count", 0)
def restore():
    state["count"] = node.load("count") or 0
@node.on("init")
def on_init(msg):
    restore()
    persist()
@node.on("generate")
def on_generate(msg):
    state["count"] += 1
    persist()
    node.reply(msg, {"type": "generate_ok", "id": f"{node.node_id}-{state['count']}"})
node.run()
"""
# Its merge compares values before times, so a peer's older copy replaces a newer write.
OVERWRITTEN = HEAD + SETUP + """copy = [0, 0]
def share(*_):
    for peer in set(node.node_ids) - {node.node_id}:
        node.send(peer, {"type": "share", "copy": copy})
    node.timer("share", 250, share)
@node.on("ap_write")
def on_write(msg):
    copy[:] = msg["body"]["value"], node.now()
    ok(msg)
@node.on("share")
def on_share(msg):
    copy[:] = max(copy, msg["body"]["copy"])
node.on("init", share)
node.on("ap_read", lambda msg: node.reply(msg, {"type": "ap_read_ok", "value": copy[0]}))
node.run()
"""
# A follower applies a late message. The verdict's first step of that follower is a correct read.
REORDERED = HEAD + SETUP + """table = {}
@node.on("write")
def on_write(msg):
    if node.node_id != "n1":
        return node.reply_error(msg, 11, "not the leader")
    on_copy(msg)
    for peer in node.node_ids[1:]:
        node.send(peer, {"type": "copy", "key": msg["body"]["key"], "value": msg["body"]["value"]})
    ok(msg)
@node.on("copy")
def on_copy(msg):
    table[msg["body"]["key"]] = msg["body"]["value"]
node.on("read", lambda msg: node.reply(msg, {"type": "read_ok", "value": table.get(msg["body"]["key"])}))
node.run()
"""


def event_numbers(text):
    return set(re.findall(r"^[ >]*(\d+)  ", text, re.M))


def line_with(text, part):
    return next(number for number, line in enumerate(text.splitlines(), 1) if part in line)


class Steps(WorkspaceTest):
    def fail_with(self, text, test, **options):
        (self.work / "broadcast/broadcast.py").write_text(text)
        return self.dlab(f"test broadcast -t {test} -j 1", status=1, **options)

    def follow(self, label, output, **options):
        return self.dlab(re.search(rf"^    {label} +dlab (.*)", output, re.M)[1], **options)

    def test_an_unanswered_request_names_its_handler(self):
        for design, text in SILENT.items():
            with self.subTest(design):
                text = HEAD + SETUP + text + "node.run()\n"
                self.assertRegex(self.fail_with(text, "one-node"),
                                 rf"did not answer it\]\s+list_values broadcast.py:{line_with(text, 'HERE')}\n")

    def test_so_it_does_in_other_languages(self):
        for language, (file, tool, text) in OTHER_LANGUAGES.items():
            with self.subTest(language):
                if not shutil.which(tool) or not (SOAK or language in ("c", "javascript")):
                    continue
                self.dlab("new", language, "--lang", language)
                (self.work / language / file).write_text(text)
                verdict = self.dlab("test echo -t one -j 1", status=1, cwd=self.work / language)
                place = f"{file.split('/')[-1]}:{line_with(text, 'HERE')}"
                self.assertRegex(verdict, rf"(?s)did not answer.* ignore {place}\n")

    def test_the_printed_commands_lead_to_the_step_that_lost_a_value(self):
        verdict = self.fail_with(DEAF, "five-nodes")
        self.assertRegex(verdict, rf"received it\]\s+on_gossip( broadcast.py)?:{line_with(DEAF, '@node.on')}\n")
        look = self.follow("look", verdict)
        self.assertLessEqual(len(look.splitlines()), 40)
        self.assertRegex(look, r"n\d <- n\d  gossip value=\S+  \(no output\)  \[n\d received it\]\s+on_gossip ")
        node = re.search(r"more .* --node (n\d)", look)[1]
        self.assertEqual(set(re.findall(r"(n\d) <- ", self.follow("more", look))), {node})
        session = self.follow("debug", verdict, typed="quit\n")
        self.assertRegex(session, rf"(?s){node} <- n\d  gossip .*Type `list`.*on_gossip\(\)\n-> merge")

    def test_a_function_that_never_ran_is_not_named(self):
        text = DEAF.replace("def merge(value):", "def complain():\n    pass\ndef merge(value):\n    node or complain()")
        self.assertNotIn("complain", self.fail_with(text, "five-nodes -v --no-shrink"))

    def test_all_three_views_show_the_message_that_overwrote_a_value(self):
        (self.work / "cap/cap.py").write_text(OVERWRITTEN)
        verdict = self.dlab("test cap -t ap-calm -j 1", status=1)
        self.assertLessEqual(event_numbers(verdict), event_numbers(self.follow("look", verdict)))
        event = re.search(r"(?s)Event (\d+), .*on_share\(\)", self.follow("debug", verdict, typed="quit\n"))[1]
        self.assertRegex(verdict, rf"(?s)(n\d) -> c\d+  ap_write_ok .* {event} +\S+ s  n\d -> \1  share ")

    def test_a_crash_shows_the_line_that_saved_and_the_code_that_recovered(self):
        (self.work / "unique-ids/unique-ids.py").write_text(FORGETFUL)
        verdict = self.dlab("test unique-ids -t restart -j 1 -v", status=1)
        self.assertIn(f"saved count at unique-ids.py:{line_with(FORGETFUL, 'node.save')}\n", verdict)
        self.assertRegex(verdict, r"(?s)crashed.*  init .* on_init")

    def test_debug_stops_at_the_diagnosed_input(self):
        (self.work / "replication/replication.py").write_text(REORDERED)
        verdict = self.dlab("test replication -t async-copy -j 1", status=1)
        event = re.search(r"diagnosis .*\(event (\d+)\)", verdict)[1]
        self.assertRegex(self.follow("debug", verdict, typed="quit\n"), rf"(?s)Event {event}, .*on_copy\(\)")

    def test_on_a_terminal_the_other_steps_follow_in_the_pager(self):
        if not (shutil.which("tmux") and shutil.which("less")):
            self.skipTest("tmux or less is not installed")
        self.fail_with(DEAF, "five-nodes")
        with contextlib.closing(Terminal(self.folder / "tmux")) as terminal:
            terminal.start(self.work, ["env", "-u", "PAGER", DLAB, "replay", "--steps"], 80, 24)
            first = terminal.wait("q quits")
            self.assertRegex(first.text, r"(?s)^failed .*received it.*lacks it.* debug ")
            terminal.press("Space")
            terminal.wait("init_ok")
            terminal.press("q")
            terminal.wait("status=0")


if __name__ == "__main__":
    main()
