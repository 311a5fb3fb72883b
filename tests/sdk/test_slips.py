#!/usr/bin/env python3
"""Programming mistakes are named: the SDKs refuse or report them, and the trace shows others."""
import json
import re
import shutil
import sys
import textwrap
import unittest
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import ROOT, Case, main, run
import workspace

SDK = ROOT / "core/sdk"
QUICK = {"DLAB_NO_SHRINK": "1", "COLUMNS": "80"}


def needs(*tools):
    return unittest.skipUnless(all(map(shutil.which, tools)), f"needs {tools[0]}")


class SlipCase(Case):
    env = QUICK

    def grade(self, test, *command, status=1, env=None):
        """The run as JSON. The verdict's text is in `self.text`."""
        lab, name = test.split("/")
        self.text = self.dlab("test", lab, "-t", name, "-j", "1", "--seed", "1", "--json", "out.json", "--", *command,
                              status=status, env=env)
        return json.loads((self.work / "out.json").read_text())["tests"][0]["runs"][0]

    def write_python(self, code):
        for name in ("dlab.py", "dlab_validate.py"):
            shutil.copy(SDK / "python" / name, self.work)
        (self.work / "node.py").write_text(f"import dlab\nnode = dlab.Node()\n{textwrap.dedent(code)}\nnode.run()\n")
        return sys.executable, "node.py"


class InEachLanguage(SlipCase):
    """Each program makes the mistake that $SLIP selects, and then answers echo wrongly. The comment that marks the
    mistake's line has its number and words of the verdict."""

    def check(self, file, code, build, *command):
        source = self.work / file
        source.parent.mkdir(parents=True, exist_ok=True)
        source.write_text(textwrap.dedent(code))
        if build:
            run(*build, cwd=self.work, env={"GOFLAGS": "-mod=mod", "GOPROXY": "off"})
        marks = [(number, mark.groups()) for number, line in enumerate(source.read_text().splitlines(), 1)
                 if (mark := re.search(r" slip (\d+): (.*)", line))]
        self.assertGreater(len(marks), 1)
        for number, (slip, words) in marks:
            with self.subTest(words):
                result = self.grade("echo/one", *command, env={"SLIP": slip})
                said = result["explanation"].get("slip", {}).get("text") or result["seen"]
                self.assertIn(words, said)
                self.assertIn(f"{source.name}:{number}", said)
                self.assertIn(words, self.text.unwrapped)

    def test_python(self):
        self.write_python("")
        self.check("node.py", """\
            import os, dlab
            node, which = dlab.Node(), int(os.environ["SLIP"])
            def tick(): pass
            async def wait(msg): pass
            def collect(item, items=[]):  # slip 1: changed its default argument
                items.append(item)
            @node.on("echo")
            def echo(msg):
                node.save("state", {"log": {3: "x"}, "ballot": (1, "n1")})
                saved = node.load("state")
                if which == 1: collect(1)
                if which == 2: node.timer("t", 5, tick())  # slip 2: needs a function, not None
                if which == 3: node.on("x", wait)  # slip 3: wait would never run
                if which == 4: node.rpc("n1", {"type": "x"}, tick)  # slip 4: tick must take one argument
                if which == 5: node.send("n1", msg)  # slip 5: the body is a whole message
                if which == 6: node.reply(msg["body"], {"type": "x"})  # slip 6: needs the whole request
                if which == 7: node.send(msg, {"type": "x"})  # slip 7: the destination is a whole message
                if which == 8: saved["log"].get(3)  # slip 8: has the key "3", but not 3
                if which == 9: print((1, "n1") == saved["ballot"])  # slip 9: is not equal to the tuple
                for peer in ["n1", "c0"] if which == 10 else []:
                    node.timer(peer, 5, lambda: print(peer))  # slip 10: share the variable peer
                for key in saved["log"]:
                    if which == 14: terms[key] += 1  # slip 14: terms has the key 3, but not "3"
                node.reply(msg, {"type": "echo_ok", "echo": "wrong"})
            terms = {3: 1}
            if which == 11: peers = list(node.node_ids)  # slip 11: node_ids is still empty
            if which == 12:
                def merge(target, more): target = target | more  # slip 12: assigns to the parameter target
            if which == 13:
                def choose(number): which = number  # slip 13: Declare `global which` in choose
            node.run()
            """, None, sys.executable, "node.py")

    def test_python_keys_that_became_strings(self):
        code = """
            class Bank:
                balances = None
            bank = Bank()
            bank.balances = {5: 1}
            @node.on("echo")
            def echo(msg):
                node.save("changes", {5: 2})
                for account, change in node.load("changes").items():
                    bank.balances[%s] = change
                node.reply(msg, {"type": "echo_ok", "echo": {5: {"name": 1}}})
            """
        result = self.grade("echo/one", *self.write_python(code % "account"))
        self.assertIn('bank.balances has both 5 and "5" as keys', self.text.unwrapped)
        self.assertIn('echo={"5":{name:1}}', result["events_that_matter"])
        self.grade("echo/one", *self.write_python(code % "int(account)"))
        self.assertNotIn("becomes a string", self.text.unwrapped)

    @needs("go")
    def test_go(self):
        shutil.copytree(SDK / "go", self.work / "sdk")
        (self.work / "go.mod").write_text("module node\ngo 1.15\nrequire dlab v0.0.0\nreplace dlab => ./sdk\n")
        self.check("main.go", """\
            package main
            import ("dlab"; "os"; "time")
            type tagged struct { term int `json:"term"` }
            func main() {
                n := dlab.New()
                n.On("echo", func(m dlab.Message) {
                    var body struct{ echo string }
                    switch os.Getenv("SLIP") {
                    case "1": n.Send("n1", dlab.Body{"type": "x", "log": []tagged{}}) // slip 1: the field term has
                    case "2": m.Decode(body) // slip 2: Decode needs a pointer
                    case "3": m.Decode(&body) // slip 3: cannot set the field echo
                    case "4": n.Send("n1", m) // slip 4: the body is a whole Message
                    case "5": n.Timer("t", 5, nil) // slip 5: Timer needs a callback
                    case "6": go func() { n.Send("n1", dlab.Body{"type": "x"}) }() // slip 6: another goroutine
                    case "7": go time.Sleep(time.Minute) // slip 7: this goroutine is still running
                    }
                    n.Reply(m, dlab.Body{"type": "echo_ok", "echo": "wrong"})
                })
                n.Run()
            }
            """, ["go", "build", "-o", "node", "."], "./node")

    @needs("node")
    def test_javascript(self):
        self.work /= "Übung: 1"
        self.work.mkdir()
        shutil.copy(SDK / "javascript/dlab.js", self.work)
        (self.work / "package.json").write_text('{"type": "module"}')
        self.env = {**QUICK, "FORCE_COLOR": "1"}
        self.check("node.js", """\
            import * as dlab from "./dlab.js";
            const node = new dlab.Node(), which = Number(process.env.SLIP), ask = { type: "x" };
            node.on("echo", (msg) => {
              if (which === 1) node.timer("t", 5, Math.abs(1)); // slip 1: needs a function, not 1
              if (which === 2) node.rpc("n1", ask, () => {}); // slip 2: rpc takes no callback
              if (which === 3) node.timer("t", node.config.ms, () => {}); // slip 3: milliseconds, not undefined
              if (which === 4) node.send("n1", { ...ask, sum: 1 + msg.body.delta }); // slip 4: "sum" is NaN
              if (which === 5) node.send("n1", { ...ask, v: node.sleep(1) }); // slip 5: "v" is a promise
              if (which === 6) node.reply(msg.body, ask); // slip 6: needs the whole request
              if (which === 7) console.log([9, 10].sort()); // slip 7: has put 10 before 9
              if (which === 8) console.log(msg.echo); // slip 8: use msg.body.echo
              if (which === 9) new Map(Object.entries({ 3: 1 })).get(3); // slip 9: but the key is "3"
              if (which === 10) console.log(node.rpc("n1", ask).body.type); // slip 10: "body" of a promise
              node.reply(msg, { type: "echo_ok", echo: "wrong" });
            });
            class Server { echo(msg) { this.last = msg; } }
            if (which === 11) node.on("echo", new Server().echo); // slip 11: echo is passed without its object
            if (which === 12) ask.from = node.id; // slip 12: node.id is still empty
            node.run();
            """, None, "node", "node.js")

    @needs("javac", "java")
    def test_java(self):
        self.check("src/main/java/lab/Main.java", """\
            package lab;
            import dlab.*;
            public class Main {
                public static void main(String[] args) {
                    Dlab node = new Dlab();
                    if (System.getenv("SLIP").equals("5")) node.ids(); // slip 5: ids() is still empty
                    node.on("echo", msg -> {
                        switch (System.getenv("SLIP")) {
                            case "1" -> node.send("n1", msg); // slip 1: the body is a whole Message
                            case "2" -> Json.of(0.0 / 0); // slip 2: JSON cannot hold NaN
                            case "3" -> msg.get("type").equals("echo"); // slip 3: is not equal to a String
                            default -> { if (msg.src() == node.id()) return; } // slip 4: Use equals
                        }
                        node.reply(msg, Json.object("type", "echo_ok", "echo", "wrong"));
                    });
                    node.run();
                }
            }
            """, [*workspace.JAVAC, "-d", "classes", *(SDK / "java").glob("*.java"), "src/main/java/lab/Main.java"],
            *workspace.JAVA, "-cp", "classes", "lab.Main")


BROADCAST = """
    values = set()
    def peers(): return [name for name in node.node_ids if name != node.node_id]
    def learn(msg):
        values.add(msg["body"]["message"])
        node.reply(msg, {"type": msg["body"]["type"] + "_ok"})
    def broadcast(msg):
        learn(msg)
        for peer in peers():
            spread(peer, {"type": "gossip", "message": msg["body"]["message"]})
    def resend():
        for peer in peers():
            for value in sorted(values):
                node.send(peer, {"type": "gossip", "message": value})
    spread = node.send
    node.on("topology", lambda msg: node.reply(msg, {"type": "topology_ok"}))
    node.on("read", lambda msg: node.reply(msg, {"type": "read_ok", "messages": sorted(values)}))
    node.on("broadcast", broadcast)
    node.on("gossip", learn)
"""


class FromTheTrace(SlipCase):
    def slip(self, test, code):
        result = self.grade(test, *self.write_python(textwrap.dedent(BROADCAST) + textwrap.dedent(code)))
        slip = result["explanation"].get("slip", {"kind": None, "text": "", "events": []})
        self.assertIn(slip["text"].split(". ")[0], self.text.unwrapped)
        self.assertLessEqual(set(slip["events"]), {line["seq"] for line in result["explanation"]["story"]})
        self.assertTrue(result["hint"])
        self.assertEqual(result["hint"][:30] in self.text.unwrapped, slip["kind"] != "unknown destination")
        return slip["kind"]

    def test_no_handler_is_a_note_and_no_hint(self):
        self.assertEqual(self.slip("broadcast/five-nodes", 'del node._handlers["gossip"]'), "no handler")
        self.assertIn("hint 1 of", self.says("hint broadcast five-nodes"))
        self.assertIn('no handler for "gossip", which', self.says("replay broadcast", status=(0, 1)))

    def test_a_refusal_for_an_answered_request_explains_no_missing_reply(self):
        node = ROOT / "tests/wrong/replication/tail_asks_predecessor.py"
        self.assertNotIn("slip", self.grade("replication/chain-path", sys.executable, node)["explanation"])

    def test_an_ignored_acknowledgement_is_no_slip(self):
        self.assertIsNone(self.slip("broadcast/partition", ""))

    def test_a_timer_that_fires_once(self):
        code = 'node.on("init", lambda msg: node.timer("retry", 500, resend))'
        self.assertEqual(self.slip("broadcast/partition", code), "stopped timer")

    def test_timers_that_share_a_name(self):
        self.assertEqual(self.slip("broadcast/partition", """
            def spread(peer, body):
                node.send(peer, body)
                node.timer("retry", 500, lambda: node.send(peer, body))"""), "replaced timer")

    def test_a_timeout_in_seconds(self):
        self.assertEqual(self.slip("broadcast/partition", """
            def spread(peer, body):
                node.rpc(peer, body, lambda reply: reply["body"]["type"] == "error" and spread(peer, body), 1)"""),
                         "short timeout")

    def test_replies_of_a_callback(self):
        calls = {"reply from timeout": 'node.rpc("n1", {"type": "ignore"}, lambda _: answer(request), 100)',
                 "misdirected reply": 'node.rpc("n1", {"type": "ask"}, answer, 100)'}
        for kind, reply in calls.items():
            self.assertEqual(self.slip("echo/one", f"""
                def answer(msg): node.reply(msg, {{"type": "echo_ok", "echo": "wrong"}})
                node.on("ignore", lambda msg: None)
                node.on("ask", lambda msg: node.reply(msg, {{"type": "told"}}))
                node.on("echo_ok", lambda msg: None)
                node.on("echo", lambda request: {reply})"""), kind)

    def test_an_error_reply_to_a_timeout(self):
        self.assertEqual(self.slip("echo/one", """
            node.on("ignore", lambda msg: None)
            def give_up(msg): node.reply(msg, {"type": "error", "code": 11})
            node.on("echo", lambda request: node.rpc("n1", {"type": "ignore"}, give_up, 100))"""), "misdirected reply")
        self.assertIn("reply to the timeout's message", self.text.unwrapped)

    def test_destinations_are_explained(self):
        for dest, words in [("0", "is a number"), ('"n1"', "has quotes"), (" n1", "around the name n1"),
                            ("", "is empty")]:
            code = f'node.on("echo", lambda msg: node.send({dest!r}, {{"type": "x"}}))'
            self.assertEqual(self.slip("echo/one", code), "unknown destination")
            self.assertIn(words, self.text.unwrapped)
        self.assertIn("is empty", self.says("hint echo one"))
        self.assertIn("hint 1 of", self.says("hint echo one"))

    def test_a_rejected_message(self):
        self.assertEqual(self.slip("echo/one", """
            node.on("ask", lambda msg: node.reply(msg, {"type": "error", "code": 12, "text": "via must be a list"}))
            node.on("echo", lambda msg: node.rpc("n1", {"type": "ask", "via": None}, print))"""), "rejected message")
        self.assertIn("via must be a list. It was sent as null", self.text.unwrapped)

    def test_retries_to_the_last_node(self):
        self.assertEqual(self.slip("broadcast/partition", """
            def spread(peer, body):
                node.rpc(peer, body, lambda reply: reply["body"]["type"] == "error" and spread(peers()[-1], body))"""),
                         "shared loop variable")

    def test_a_number_that_lost_bits(self):
        self.assertEqual(self.slip("broadcast/one-node", """
            def narrow(msg):
                msg["body"]["message"] = (msg["body"]["message"] + 2**31) % 2**32 - 2**31
                learn(msg)
            node.on("broadcast", narrow)"""), "narrowed number")

    def test_a_list_of_repeats(self):
        self.assertEqual(self.slip("broadcast/five-nodes", """
            def spread(peer, body): node.send(peer, {"type": "batch", "values": [body["message"]] * 100})
            node.on("read", lambda msg: node.reply(msg, {"type": "read_ok", "messages": []}))
            node.on("batch", lambda msg: None)"""), "growing list")

    def test_a_key_that_two_requests_share(self):
        self.assertEqual(self.slip("exactly-once/calm", """
            adds = {}
            def forward(msg, body):
                answer = {"type": msg["body"]["type"] + "_ok"}
                node.rpc("n1", body, lambda reply: node.reply(msg, {**reply["body"], **answer}))
            def apply(msg):
                adds.setdefault(msg["body"]["key"], msg["body"].get("delta", 0))
                node.reply(msg, {"type": "apply_ok", "value": sum(adds.values())})
            node.on("apply", apply)
            node.on("add", lambda msg: forward(msg, {"type": "apply", "key": "k1", "delta": msg["body"]["delta"]}))
            node.on("read", lambda msg: forward(msg, {"type": "apply", "key": "none"}))"""), "shared identifier")

    def test_a_handler_that_sleeps_is_named_and_one_that_computes_is_not(self):
        for wait, is_named in [("time.sleep(0.5)", True), ("sum(range(10_000_000))", False)]:
            self.grade("echo/one", *self.write_python(f"""
                import time
                waits = [1]
                @node.on("echo")
                def echo(msg):
                    if waits and waits.pop(): {wait}
                    node.reply(msg, {{"type": "echo_ok", "echo": msg["body"]["echo"]}})"""), status=0)
            self.assertEqual("n1 slept or blocked in its handler for echo" in self.text.unwrapped, is_named)

    def test_a_dropped_message_has_its_line(self):
        self.grade("echo/one", *self.write_python('node.on("echo", lambda msg: node.send("client", {"type": "x"}))'))
        self.assertRegex(self.text.unwrapped, r"does not exist: .* node\.py:3")


class Logs(SlipCase):
    def test_an_unknown_field_type_is_named(self):
        self.grade("echo/one", *self.write_python("""
            from dlab_validate import reject_malformed
            node.on("echo", lambda msg: reject_malformed(node, msg, "echo:str"))"""))
        self.assertIn("unknown field type: str; use int, text", self.text.unwrapped)

    def test_colour_codes_are_dropped(self):
        self.grade("echo/one", *self.write_python(r"""
            node.on("echo", lambda msg: print("\033[1;32mINFO\033[0m got \033[2J it") or
                    node.reply(msg, {"type": "echo_ok", "echo": "wrong"}))"""))
        self.assertIn("printed: INFO got ?[2J it", self.text)

    def test_a_long_unfinished_line_takes_linear_time(self):
        self.grade("echo/one", *self.write_python("""
            entries = list(range(100_000))
            @node.on("echo")
            def echo(msg):
                while entries:
                    print(f"entry{entries.pop()}", end=" ")
                node.reply(msg, {"type": "echo_ok", "echo": msg["body"]["echo"]})"""), status=0)

    def test_the_fault_handlers_escapes_and_c_stack(self):
        """As Python 3.14 writes them."""
        self.work /= "Übung ć"
        self.work.mkdir()
        result = self.grade("echo/one", *self.write_python(r"""
            import os, sys
            @node.on("echo")
            def echo(msg):
                path = os.path.abspath(__file__).encode("ascii", "backslashreplace").decode()
                sys.stderr.write(f'Current thread 0x1 (most recent call first):\n  File "{path}", line 4 in echo\n\n'
                                 "Current thread's C stack trace (most recent call first):\n  Binary file \"x\"\n")
                sys.stderr.flush()
                os._exit(3)"""))
        self.assertIn("node.py:4", result["seen"])


if __name__ == "__main__":
    main()
