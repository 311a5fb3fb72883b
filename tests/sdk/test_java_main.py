#!/usr/bin/env python3
"""The JVM is reused for each form of `main` that Java 25 accepts, and for its newer syntax."""
import json
import os
import pathlib
import sys
import unittest

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import main, run
import starters

FOLDERS = [*os.environ.get("TEST_RUNTIMES", "").split(), *sorted(pathlib.Path("/usr/lib/jvm").glob("*/bin"))]
NEW_JDK = next((folder for folder in FOLDERS if pathlib.Path(folder, "javac").exists() and
                int(run(f"{folder}/javac", "-version").split()[1].split(".")[0]) >= 25), None)
PROGRAM = """package echo;

import dlab.Dlab;
import dlab.Json;

class Base { %s }

public class Main extends Base {
    sealed interface Request {}
    record Echo(Json value) implements Request {}
    enum Other implements Request { PING }

    static Json answer(Request request) {
        return switch (request) {
            case Echo(Json value) -> value;
            case Other.PING -> Json.NULL;
        };
    }

    static void serve() {
        Dlab node = new Dlab();
        node.on("echo", m -> node.reply(m, Json.object("type", "echo_ok", "echo", answer(new Echo(m.get("echo"))))));
        IO.println("serving");
        node.run();
    }

    %s
}
"""
# The members of the superclass, and of the main class.
FORMS = [("", "void main() { serve(); }"),
         ("protected static void main() { Main.serve(); }", "private static void main(int unrelated) {}"),
         ("void main(String[] args) { Main.serve(); }", "static void main() { throw new AssertionError(); }")]


@unittest.skipUnless(NEW_JDK, "needs Java 25 or newer")
class Forms(starters.StarterCase):
    env = {**starters.ENV, "PATH": f"{NEW_JDK}:{os.environ['PATH']}"}
    stderr = None

    def test_no_form_starts_cold(self):
        self.work = self.new("java")
        for form in FORMS:
            (self.work / "src/main/java/echo/Main.java").write_text(PROGRAM % form)
            runs = json.loads(self.dlab("test echo -j 1 -t storm -n 3 --json -"))["tests"][0]["runs"]
            self.assertEqual(runs[-1]["starts"], {"method": "host"}, form)


main()
