#!/usr/bin/env python3
"""`dlab debug` under jdb. usage: test_java.py [unittest's arguments]"""
import pathlib
import re
import sys

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import main
sys.dont_write_bytecode = True
from run import DebugCase, needs, snapshot  # noqa: E402
from terminal import Terminal  # noqa: E402

JDB = r"main\[1\] "
# Saves only every fourth number.
NODE = """public final class Main {
    private final Dlab node = new Dlab();
    private long count;

    private void onGenerate(Dlab.Message msg) {
        count++;
        if (count % 4 == 0) {
            node.save("count", count);
        }
        node.reply(msg, Json.object("type", "generate_ok", "id", node.id() + "-" + count));
    }

    public static void main(String[] args) {
        Main main = new Main();
        main.node.on("init", msg -> {
            main.count = main.node.load("count").isNull() ? 0 : main.node.load("count").asLong();
        });
        main.node.on("generate", main::onGenerate);
        main.node.run();
    }
}
"""


@needs("jdb")
class Java(DebugCase):
    def project(self, node=NODE):
        self.dlab("new java --lang java")
        self.work /= "java"
        self.source = self.work / "src/main/java/unique_ids/Main.java"
        self.source.write_text("package unique_ids; import dlab.Dlab; import dlab.Json; " + node)

    def from_the_verdict(self):
        verdict = self.dlab("test unique-ids -t restart --seed 1 -j 1 -v", status=1)
        node, number = re.search(r'(n\d) returned "n\d-(\d+)" .* after a restart', verdict).groups()
        before = snapshot(self.work)
        with self.debug_marked_event(verdict) as t:
            t.expect(r"Main.onGenerate\(\), line=6 .*\n6 +count\+\+;")
            self.ask(t, JDB, "p count", rf"count = {int(number) - 1}\n")
            self.ask(t, JDB, "event", rf'Event \d+, {node} at .*"type":"generate"')
            self.ask(t, JDB, "break Main.java:10", "Set breakpoint")
            self.ask(t, JDB, "continue", r"Breakpoint hit.*\n10 +node.reply")
            self.leave(t, JDB)
            self.assertNotIn("diverges", t.text)
        self.assertEqual(snapshot(self.work), before)
        self.assertEqual(list(self.temporary.glob("dlab-*")), [])

    def test_project(self):
        self.project()
        self.from_the_verdict()

    def test_a_handler_that_takes_a_record(self):
        record = "record Generate() { Generate { check(); } static void check() { System.out.flush(); } }"
        node = NODE.replace("long count;", f"long count; {record}").replace('"generate",', "Generate.class,")
        self.project(node.replace(" msg)", " msg, Generate g)"))
        self.from_the_verdict()

    def test_changed_code_and_an_editor(self):
        self.project()
        events = self.record()
        with self.terminal(f"debug --at {events[6]}") as t:
            self.ask(t, JDB, "continue", "no more input for n1")
            self.assertEqual(t.wait(), 0)
        with self.terminal(f"debug --wait --at {events[6]}") as t:
            address = t.expect(r"listens on (127.0.0.1:\d+)")[1]
            with Terminal(["jdb", "-attach", address], self.work, self.env) as editor:
                self.ask(editor, "> ", "stop at unique_ids.Main:6", "Set breakpoint")
                self.ask(t, "press Enter", "", "\n")
                editor.expect("Breakpoint hit")
        self.edit("count++;", 'if (++count == 6) { node.log("stuck"); while (count > 0) { } }')
        with self.terminal(f"debug --at {events[6]}") as t:
            self.ask(t, JDB, "continue", r"\nstuck")
            t.type("\x03")
            t.expect(r"\[1\] unique_ids.Main.onGenerate")
            self.leave(t, JDB)


if __name__ == "__main__":
    main()
