#!/usr/bin/env python3
"""A verdict begins with the memory errors of a C node and the warnings of a build, each with its line."""
import json
import os
import shutil
import unittest

from harness import DLAB, ROOT, Case, main, run, soak_only
from tmux_terminal import Terminal

MISTAKES = (ROOT / "tests/nodes/mistakes.c.in").read_text()
ERRORS = {
    "kept-message": "dlab_reply() reads a message or a part of it after its handler returned",
    "kept-string": "reads the result of dlab_format() at {kept result} after its handler returned",
    "local-argument": "reads the local variable `attempts`",
    "short-buffer": "strcpy() writes past the end of the 2 bytes that were allocated at {allocation}",
    "short-local": "writes past the end of the local variable `small`",
    "index": "uses index 4",
    "realloc": "reads memory that realloc() has moved at {reallocation}",
    "freed": "allocated at {allocation}, after they were freed at {first free}",
    "freed-twice": "already freed at {first free}",
    "frees-sdk": "belongs to the SDK",
    "uninitialized": "never initialized",
    "missing-field": "strcmp() reads through a NULL pointer",
    "format": "Does each argument match its format?",
    "recursion": "a recursion that does not end",
    "division": "divides by zero",
}
REFUSALS = {
    "reply-in-timer": "dlab_reply: the message is NULL",
    "no-callback": "dlab_rpc: the callback is NULL",
    "no-such-node": "dlab_node: the index must be",
    "key-in-array": "dlab_put: an array has no keys",
    "stale-cursor": "dlab_next: set the item to {0}",
}
WARNS = """#define DLAB_IMPLEMENTATION
#include "dlab.h"
static void on_echo(struct dlab *d, const struct dlab_msg *m, void *arg)
{
    int spare;
    if (arg = NULL)
        dlab_reply(d, m, dlab_body(d, "echo_ok"));
}
int main(void) { struct dlab *d = dlab_new(); dlab_on(d, "echo", on_echo, NULL); return dlab_run(d); }
"""
NARROWS = """#define DLAB_IMPLEMENTATION
#include "dlab.h"
static void on_other(struct dlab *d, const struct dlab_msg *m, void *arg)
{
    const char *text = dlab_string(d, dlab_get(m->body, "echo")), *known[] = { "hello" };
    dlab_reply(d, m, dlab_body(d, text != NULL && text == known[0] ? "known" : arg));
}
static void on_broadcast(struct dlab *d, const struct dlab_msg *m, void *list)
{
    static struct dlab_text *body;
    static int values[1000], n;
    values[n] = dlab_int(dlab_get(m->body, "message"), 0);
    n += !list;
    body = dlab_body(d, list ? "read_ok" : "broadcast_ok");
    struct dlab_text *all = dlab_array(d);
    for (int i = 0; list && i < n; i++)
        dlab_put_int(all, NULL, values[i]);
    dlab_put(body, "messages", dlab_as_json(all));
    dlab_reply(d, m, body);
}
int main(void)
{
    struct dlab *d = dlab_new();
    dlab_on(d, "echo", on_other, "echo_ok");
    dlab_on(d, "topology", on_other, "topology_ok");
    dlab_on(d, "broadcast", on_broadcast, NULL);
    dlab_on(d, "read", on_broadcast, d);
    return dlab_run(d);
}
"""


def place(mark):
    return f"echo.c:{MISTAKES[:MISTAKES.index(f'/* {mark} */')].count(chr(10)) + 1}"


class Workspace(Case):
    env = {"DLAB_RERUN": "1", "CFLAGS": "-O0 -g -w"}

    def create(self, language="c", source=MISTAKES):
        self.dlab(f"new w --lang {language} --main-path")
        self.work = self.folder / "w"
        if language == "c":
            (self.work / "echo/echo.c").write_text(source)

    def choose(self, mistake):
        doc = json.loads((self.work / "dlab.json").read_text())
        doc["labs"]["echo"]["run"] = ["bin/echo", mistake]
        (self.work / "dlab.json").write_text(json.dumps(doc))

    def failure(self, *options, **env):
        self.output = self.dlab("test", "echo", "-t", "one", "--no-shrink", "--json", self.folder / "report.json",
                                *options, status=1, env=env)
        return json.loads((self.folder / "report.json").read_text())["tests"][0]["runs"][0]

    def findings(self, *options, **env):
        self.result = self.failure(*options, **env)
        return [(f["label"], f["text"]) for f in self.result["explanation"].get("code_findings", [])]

    def assert_error(self, mistake, *options, **env):
        self.choose(mistake)
        (label, text), *_ = self.findings(*options, **env)
        marks = ("kept result", "allocation", "reallocation", "first free")
        self.assertEqual(label, "error")
        self.assertIn(ERRORS[mistake].format_map({mark: place(mark) for mark in marks}), text)
        self.assertRegex(text, rf"{place(mistake)}\b")


class MemoryErrors(Workspace):
    def test_each_is_named_with_its_line(self):
        self.create()
        for mistake in ERRORS:
            with self.subTest(mistake):
                self.assert_error(mistake)
                self.assertRegex(self.output, r" echo/one .*\n +error ")
                self.assertNotIn("to check", self.output)
        for mistake, words in REFUSALS.items():
            self.choose(mistake)
            self.assertEqual(self.findings(), [])
            self.assertRegex(self.result["seen"], rf"^{words.replace('{', '.')}.* at {place(mistake)}$")

    def test_only_an_error_replaces_the_guess(self):
        self.create()
        self.assertEqual(self.findings(), [])
        plain, built = self.result, (self.work / "bin/.echo.sanitized").stat().st_ino
        self.choose("overflow")
        [(label, text)] = self.findings()
        self.assertEqual((label, self.result["hint"]), ("undefined", plain["hint"]))
        self.assertRegex(text, f"{place('overflow')} .* may be unrelated.* signed integer overflow")
        self.choose("unset-counter")
        self.assertIn("read before it is set", self.findings(MALLOC_PERTURB_="255")[0][1])
        self.assert_error("kept-string")
        self.assertEqual([self.result[key] for key in ("rule", "seen")], [plain["rule"], plain["seen"]])
        self.assertIn("after its handler returned", self.says("replay echo/one"))
        self.assertEqual((self.work / "bin/.echo.sanitized").stat().st_ino, built)
        self.assertEqual(self.findings(DLAB_RERUN="0"), [])
        self.assert_error("missing-field", "--fabric", "proc")
        self.choose("unhandled")
        self.failure()
        self.assertEqual(self.says("replay echo/one --raw --type log").count('log n1 dlab: no handler for "gossip"'), 1)

    def test_the_learners_own_flags(self):
        self.create()
        self.assert_error("realloc", CFLAGS="-g -w -fsanitize=address,undefined")
        self.assertFalse((self.work / "bin/.echo.sanitized").exists())
        self.assertNotIn("Shadow", self.output)

    def test_without_sanitizers(self):
        self.create()
        self.choose("kept-string")
        (self.folder / "cc").write_text(f'#!/bin/sh\ncase "$*" in *-fsanitize*) exit 1;; esac\n'
                                        f'exec {shutil.which("cc")} "$@"\n')
        (self.folder / "cc").chmod(0o755)
        path = f"{self.folder}:{os.environ['PATH']}"
        self.assertEqual(self.findings(PATH=path), [])
        self.assertRegex(self.dlab("doctor", env={"PATH": path}), r"ok  language .*\n--  sanitizers .*\n.* binutils ")
        self.assertRegex(self.dlab("doctor"), r"\nok  sanitizers ")
        self.assertRegex(self.dlab("doctor", status=3, env={"CC": "false"}), r"!!  language +a new node in C does not")

    def test_grading_rebuilds_in_the_sandbox(self):
        """The sanitized build fails if it can write to the submission."""
        if "ok  sandbox" not in self.dlab("doctor", status=None):
            self.skipTest("there is no sandbox")
        self.create()
        self.choose("kept-string")
        makefile = self.work / "Makefile"
        makefile.write_text(makefile.read_text().replace("-O2 ", "").replace(
            "\t@mkdir", "\t@test -z \"$$DLAB_REBUILD_ROOT\" || ! touch \"$$DLAB_REBUILD_ROOT/changed\"\n\t@mkdir"))
        (self.folder / "class").mkdir()
        shutil.move(self.work, self.folder / "class/ann")
        self.work = self.folder
        self.dlab("grade class --labs echo --out grades", status=None)
        page = "".join(path.read_text() for path in (self.folder / "grades/students/ann").glob("*.html"))
        self.assertRegex(page, f"(?s)In the code.{{0,80}}error: {place('kept-string')}")

    @soak_only
    def test_a_hang(self):
        self.create()
        self.choose("hang")
        self.assertIn(f"{place('hang')} uses index 4", self.findings()[0][1])

    @soak_only
    def test_clang(self):
        self.create()
        for mistake in ERRORS:
            self.assert_error(mistake, CC="clang")


class Warnings(Workspace):
    env = {"DLAB_RERUN": "1"}

    def test_they_outlive_the_build(self):
        self.create(source=WARNS)
        flags = {"CFLAGS": "-Wall -Wextra"}
        for built_by in "dlab", "nobody", "make":
            if built_by == "make":
                (self.work / "echo/echo.c").write_text("\n" + WARNS)
                run("make", "bin/echo", cwd=self.work, env=flags)
            first, second = self.findings(**flags)
            self.assertRegex(first[1], f"echo.c:{6 + (built_by == 'make')}: warning: .*parentheses")
            self.assertRegex(second[1], "unused variable")
        (self.work / "echo/echo.c").write_text(WARNS.replace("arg = NULL", "arg").replace("int spare;", ""))
        self.assertEqual(self.findings(**flags), [])

    def test_a_compiler_that_translates_its_messages(self):
        """The wrapper chooses its language as gettext does."""
        self.create(source=WARNS)
        (self.folder / "cc").write_text("""
            case ${LC_ALL:-${LC_MESSAGES:-$LANG}} in C | POSIX) exec cc "$@" ;; esac
            case ${LANGUAGE:-${LC_ALL:-${LC_MESSAGES:-$LANG}}} in de*) ;; *) exec cc "$@" ;; esac
            cc "$@" 2>&1 | sed s/warning:/Warnung:/ >&2""")
        flags = {"CC": f"sh {self.folder}/cc", "CFLAGS": "-Wall", "LC_ALL": "", "LANGUAGE": "", "DLAB_RERUN": "0"}
        for variable in "LANG", "LC_ALL", "LANGUAGE":
            shutil.rmtree(self.work / "bin", ignore_errors=True)
            findings = self.findings(**{**flags, "LANG": "C.UTF-8", variable: "de_DE.UTF-8"})
            self.assertRegex(str(findings), "echo.c:6: warning", variable)

    def test_e_opens_each_line_of_a_verdict(self):
        self.create("python")
        (self.work / "echo/helper.py").write_text("\ndef answer(): return {}['echo']\n")
        (self.work / "echo/echo.py").write_text(
            "import sys; sys.path.append('.')\nimport dlab, helper\nnode = dlab.Node()\n"
            "node.on('echo', lambda msg: helper.answer())\nnode.run()\n")
        terminal = Terminal(str(self.folder / "tmux"))
        self.addCleanup(terminal.close)
        editor = "VISUAL=f() { echo OPENS $*; read -r line; }; f"
        terminal.start(self.work, ["env", editor, DLAB])
        terminal.wait("e edit")
        terminal.press("t")
        for file, line in ("helper", 2), ("echo", 4):
            terminal.wait(f"Press e to edit echo/{file}.py:{line}")
            terminal.press("e")
            terminal.wait(rf"OPENS \+{line} ./echo/{file}.py")
            terminal.press("Enter")
        (self.work / "echo/echo.py").write_text("\n\ndef (")
        terminal.wait("Press e to edit echo/echo.py:3")
        terminal.press("o")
        terminal.wait("Score")
        terminal.press("e")
        terminal.wait(r"OPENS \+3 .*echo/echo.py")

    def test_a_narrowing_conversion_and_strings_compared_by_address(self):
        self.create(source=NARROWS)
        self.assertEqual(self.findings(), [])
        self.assertIn("echo.c:6: == and != compare the addresses", self.result["explanation"]["slip"]["text"])
        (self.work / "broadcast/broadcast.c").write_text(NARROWS)
        output = self.dlab("test broadcast -t one-node --no-shrink", status=1).unwrapped
        self.assertRegex(output, r"cut to 32 bits.* broadcast.c:12: warning: .*conversion")

    def test_the_lesson_screen(self):
        self.create(source=WARNS.replace("dlab_reply(d, m,", "dlab_reply(m,"))
        terminal = Terminal(str(self.folder / "tmux"))
        self.addCleanup(terminal.close)
        terminal.start(self.work, ["env", "CFLAGS=-Wall", "VISUAL=f() { echo OPENS $*; read -r line; }; f", DLAB])
        terminal.wait("e edit")
        terminal.press("t")
        terminal.wait(r"(?s)could not run.*echo/echo.c:7\.")
        terminal.press("e")
        terminal.wait(r"OPENS \+7 ./echo/echo.c")
        terminal.press("Enter")
        terminal.wait("could not run")
        (self.work / "echo/echo.c").write_text(WARNS)
        terminal.wait(r"compiler +echo.c:6: warning")
        terminal.press("s")
        terminal.wait(r"(?s)SDK reference.*dlab_new\(\)")

    def warning_after(self, language, file, old, new):
        self.create(language)
        self.assertEqual(self.findings(), [])
        source = self.work / file
        source.write_text(source.read_text().replace(old, new + old, 1))
        self.failure()
        [(label, text)] = self.findings()
        line = source.read_text().split(new)[0].count("\n") + 1
        self.assertEqual(label, "compiler")
        self.assertIn(f"{source.name}:{line}: warning: ", text)
        return text

    @unittest.skipUnless(shutil.which("go"), "needs Go")
    def test_go_vet(self):
        text = self.warning_after("go", "echo/main.go", "// Your code goes here", "x := 1; x = x; _ = x ")
        self.assertIn("self-assignment", text)

    @soak_only
    def test_rustc(self):
        text = self.warning_after("rust", "echo/src/main.rs", "// Your code goes here", "(0..1).map(|x| x); ")
        self.assertIn("must be used", text)

    @soak_only
    def test_javac(self):
        text = self.warning_after("java", "src/main/java/echo/Main.java", "// Your code goes here", "if (msg == null);")
        self.assertIn("empty statement", text)


main()
