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
    "wrapper": """def handle(kind, function):
    def checked(msg):
        function(msg)
    node.on(kind, checked)
handle("topology", ok)
handle("broadcast", ok)
handle("read", lambda msg: None)  # HERE
""",
    "queue": """def enqueue(work):
    work()
def list_values(msg):  # HERE
    pass
node.on("topology", ok)
node.on("broadcast", lambda msg: enqueue(lambda: ok(msg)))
node.on("read", lambda msg: enqueue(lambda: list_values(msg)))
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
func handle(n *dlab.Node, kind string, f func(dlab.Message)) {
    n.On(kind, func(m dlab.Message) { f(m) })
}
func main() {
    n, s := dlab.New(), &server{}
    handle(n, "init", func(m dlab.Message) {
    })
    handle(n, "echo", s.ignore)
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
# It answers `read` with nothing, after it has asked itself.
CONTINUED = HEAD + SETUP + """def answer(msg):
    node.reply(msg, {"type": "read_ok", "messages": []})
def ask(msg, done):
    node.rpc(node.node_id, {"type": "fetch"}, lambda reply: done(msg), 1000)
for kind in "topology", "broadcast", "fetch":
    node.on(kind, ok)
@node.on("read")
def on_read(msg):
    ask(msg, answer)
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


def code_of(verdict):
    return re.search(r"^    code +(.*(\n {14}.*)*)", verdict, re.M)[1]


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

    def test_code_follows_calls_but_not_those_of_the_sdk(self):
        text = DEAF.replace("def merge(value):", "def merge(value):\n    keep(value)\ndef keep(value):")
        text = text.replace("def tell(", "def send(msg):\n    pass\ndef add(msg):\n    pass\ndef tell(")
        code = code_of(self.fail_with(text, "five-nodes"))
        self.assertIn(f"keep:{line_with(text, 'def keep')}", code)
        self.assertNotRegex(code, "send:|add:")

    def test_a_continuation_is_named_after_the_function_around_it(self):
        code = code_of(self.fail_with(CONTINUED, "one-node"))
        self.assertIn(f"ask:{line_with(CONTINUED, 'node.rpc')}", code)
        self.assertNotIn("handler", code)

    def test_a_crash_shows_the_line_that_saved_and_the_code_that_recovered(self):
        (self.work / "unique-ids/unique-ids.py").write_text(FORGETFUL)
        verdict = self.dlab("test unique-ids -t restart -j 1 -v", status=1)
        self.assertIn(f"saved count at unique-ids.py:{line_with(FORGETFUL, 'node.save')}\n", verdict)
        self.assertIn(f"restore:{line_with(FORGETFUL, 'def restore')}", code_of(verdict))

    def test_code_that_does_not_fit_loses_whole_names(self):
        text = re.sub(r"(merge|tell|on_broadcast)\(", r"\1_with_a_long_name(", DEAF)
        verdict = self.fail_with(text, "five-nodes", env={"COLUMNS": "50"})
        self.assertRegex(verdict, r"code +broadcast.py:\s+(\w+:\d+,\s+)?\w+:\d+\n")

    def test_debug_stops_at_the_diagnosed_input(self):
        (self.work / "replication/replication.py").write_text(REORDERED)
        verdict = self.dlab("test replication -t async-copy -j 1", status=1)
        event = re.search(r"diagnosis .*\(event (\d+)\)", verdict)[1]
        self.assertRegex(self.follow("debug", verdict, typed="quit\n"), rf"(?s)Event {event}, .*on_copy\(\)")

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
