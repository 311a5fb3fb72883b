#!/usr/bin/env python3
"""Compiles the translated code: each lesson's blocks inside the lab's starter. The SDK calls of the lessons, the hints
and the SDK's reference, and the other inline code of the steps, go inside the starter of `echo`. JavaScript gets only
a syntax check. It also runs the command with which the lesson `sockets` starts its server.

usage: snippets.py [LANGUAGE...]

A comment such as "// In main:" tells the learner, and this script, where the code below it goes. Code without one
goes to the top level if the Python block defines a function, and else into a handler.
"""
import contextlib
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import tally
from translation_kit import (DLAB, LESSONS, ROOT, TITLES, blocks_of, rows_of, spans_in, spans_of, steps_of,
                             translate_spans)
from waiting import poll

TOOLS = {"go": "go", "c": "cc", "javascript": "node", "java": "javac", "rust": "cargo"}
STARTERS = {"go": "{lab}/main.go", "c": "{lab}/{lab}.c", "javascript": "{lab}/{lab}.js",
            "java": "src/main/java/{package}/Main.java", "rust": "{lab}/src/main.rs"}
PLACES = {"At the top level": "top", "In the class": "top", "In main": "main", "In run": "main", "In State": "state",
          "In the handler": "handler", "In the read handler": "handler"}
IMPORT = re.compile(r"(import |#include |use std::).*")
# Inline code that uses the SDK. A name alone is not code, and the learner's own functions do not exist here.
EXPRESSION = re.compile(r"(?![a-z_]+\().*(node\.\w+[(\[)]|\b(msg|answer)\[)")

# A parameter of each kind, in Go, C, Java and Rust.
PARAMETERS = {
    "int": ("% int64", "int64_t %", "long %", "%: i64"),
    "bound": ("% int", "int %", "int %", "%: i64"),
    "index": ("% int", "size_t %", "int %", "%: usize"),
    "text": ("% string", "const char *%", "String %", "%: &str"),
    "json": ("% []byte", "struct dlab_json %", "Json %", "%: Json"),
    "body": ("% dlab.Body", "struct dlab_text *%", "Json %", "%: Json"),
    "message": ("% dlab.Message", "const struct dlab_msg *%", "Dlab.Message %", "%: &Message"),
    "cells": ("% []dlab.Cell", "struct dlab_cell *%", "List<Json> %", "%: &[Json]"),
    "table": ("% map[string]int64", "void *%", "Map<String, Long> %", "%: Vec<i64>"),
    "handler": ("% func(dlab.Message)", "dlab_handler *%", "Consumer<Dlab.Message> %",
                "%: fn(&mut Node, &mut State, &Message)"),
    "timer": ("% func()", "dlab_handler *%", "Runnable %", "%: fn(&mut Node, &mut State)"),
}
# The variables that inline code uses. A key that starts with a lab's name applies only there.
KINDS = {name: kind for kind, names in {
    "int": "AT MS COUNT balance ballot block count delay epoch index key ms number op period position slot term time "
           "timeout token trip txn value version view zxid",
    "bound": "BOUND CODE i limit total",
    "index": "INDEX",
    "text": "DEST FIELDS GROUP NAME TEXT TYPE backend command digest name order owner sender text traceID traceId "
            "trace_id exactly-once:key lsm:value quorum:key echo:key",
    "json": "VALUE txn:value echo:value",
    "body": "BODY REPORT b body r work pbft:order",
    "message": "answer exactly-once:request",
    "cells": "CELLS",
    "table": "table",
    "handler": "CALLBACK HANDLER answered callback counted fetched",
    "timer": "TIMER collect persist startElection start_election tick win",
}.items() for name in names.split()}

# What a lesson's blocks leave to the learner: variables that are in scope, and functions.
IN_SCOPE = {"broadcast": "value collect", "chat": "name", "pbft": "digest"}
GIVEN = {
    "vr": {"go": "func execute([]byte) dlab.Body { return nil }",
           "c": "struct dlab_text *execute(struct dlab *, struct dlab_json);",
           "java": "Json execute(Json request) { return request; }",
           "rust": "fn execute(_: &mut State, request: &Json) -> Json { request.clone() }"},
    "swim": {"java": "void tick() {}", "rust": "fn tick(_: &mut Node, _: &mut State) {}"},
    "broadcast": {"java": "void collect() {}"},
    "echo": {"java": "void TIMER() {} void persist() {} void startElection() {} void win() {}"},
}
JAVA_IMPORTS = ["import java.util.*;", "import java.util.function.*;"]


def parameters(language, lab, names):
    kinds = {name: KINDS.get(f"{lab}:{name}", KINDS.get(name)) for name in names}
    column = ("go", "c", "java", "rust").index(language)
    return [PARAMETERS[kind][column].replace("%", name) for name, kind in kinds.items() if kind]


def function(language, name, variables, code):
    """A function with a handler's parameters, and these variables."""
    more = "".join(f", {variable}" for variable in variables)
    return {"go": f"func {name}(n *dlab.Node, m dlab.Message{more})",
            "c": f"void {name}(struct dlab *d, const struct dlab_msg *m, void *arg{more})",
            "javascript": f"function {name}(msg)", "java": f"void {name}(Dlab.Message msg{more})",
            "rust": f"fn {name}(node: &mut Node, state: &mut State, msg: &Message{more})"}[language] + \
        f" {{ {{\n{code}\n}} }}"


def compact(code):
    return "".join(IMPORT.sub("", code).split())


def sort_lines(language, lab, starter):
    """The lines of the lab's blocks that the starter lacks, by the place where they go."""
    places = {"import": [], "top": [GIVEN.get(lab, {}).get(language, "")], "main": [], "state": [], "handler": []}
    for block in (block for block in blocks_of(lab) if compact(block[language]) not in compact(starter)):
        place = "top" if re.search("^def ", block["python"], re.M) else "handler"
        for line in block[language].splitlines():
            place = next((to for comment, to in PLACES.items() if line.startswith(f"// {comment}")), place)
            places["import" if IMPORT.match(line) else place].append(line)
    if lab in IN_SCOPE and language != "javascript":
        variables = parameters(language, lab, IN_SCOPE[lab].split())
        declare = {"go": "var {}", "c": "{} = 0;", "java": "{} = any();", "rust": "let {} = any();"}[language]
        places["handler"][:0] = map(declare.format, variables)
        places["top"].append({"java": "<T> T any() { return null; }", "rust": "fn any<T>() -> T { todo!() }"}
                             .get(language, ""))
        places["import"] += JAVA_IMPORTS if language == "java" else []
    return places


def insert(text, before, lines):
    if not any(lines):  # a hand-written starter may lack the place
        return text
    at = re.search(before, text, re.M).start()
    return "\n".join([text[:at], *lines, text[at:]])


def fill_starter(language, text, places):
    top = "\n".join(places["top"])
    if language != "go":  # a block can replace one of the starter's handlers
        for name in re.findall(r"(?:void|fn) (\w+)\(", top):
            text = re.sub(rf"(void|fn) {name}\(", rf"\1 replaced_{name}(", text)
    text = insert(text, r"^ *\t*(n\.Reply|dlab_reply|node\.reply)\(", places["handler"])
    text = insert(text, r"^ *\t*(n\.Run|return dlab_run|node\.run)\(", places["main"])
    if language == "rust":
        text = insert(text, r"(?<=struct State \{)", places["state"])
    imports = [line for line in dict.fromkeys(places["import"]) if line.removeprefix("import ") not in text]
    if language == "java":
        return insert(insert(text, r"^    private void", [top]), r"^public ", imports)
    return insert(text, r"^(func main|static void |node\.on|type Node)", [*imports, top])


def calls():
    """For each SDK call in inline code or in the reference: its lab, its Python, and its code in each language."""
    for lab in LESSONS:
        spans = [span for span in spans_of(lab) if re.fullmatch(r"node\.\w+\([^(]*(\(.*\))?[^(]*\)", span)
                 and "..." not in span]
        spans += [span for span in spans_in(steps_of((LESSONS[lab] / "guide.md").read_text()))
                  if EXPRESSION.match(span) and span not in spans and "..." not in span]
        translated = translate_spans(lab, spans)
        yield from ((lab, span, {language: translated[language][span] for language in TITLES}) for span in spans)
    for row in list(rows_of((ROOT / "stages/manual/sdk.md").read_text()))[1:]:  # the first creates the node
        if "Python" in row:
            code = {language: row[title] for language, title in TITLES.items()}
            if "timer(" in row["Python"]:
                code = {language: text.replace("CALLBACK", "TIMER") for language, text in code.items()}
            yield "echo", row["Python"], code


def as_statement(language, python, code):
    is_call = re.fullmatch(r"(node\.\w+|reject_malformed)\(.*\)", python)
    if is_call or code.endswith(";") or ":=" in code or ("\n" in code and code[-1] == "}") or "m.Decode" in code:
        return code + ";"
    return {"go": "_ = {}", "c": "(void)({});", "java": "Object x = {};", "rust": "let _ = &{};"}.get(
        language, "{};").format(code)


def variables_of(language, lab, code, names):
    """In Go, `body.Term` is a field of the struct into which the handler has decoded its message."""
    fields = re.findall(r"\bbody\.([A-Z]\w*)", code) if language == "go" else []
    if not fields:
        return parameters(language, lab, names)
    return [*parameters(language, lab, set(names) - {"body"}), f"body struct {{ {', '.join(fields)} int64 }}"]


def sort_calls(language, all_calls):
    needed = {"go": ['import "fmt"', 'import "math/bits"'], "c": ['#include "dlab_validate.h"'], "java": JAVA_IMPORTS}
    imports = list(needed.get(language, []))
    top = []
    for i, (lab, python, translations) in enumerate(all_calls):
        code = translations[language]
        for comment in re.findall(r"^// ((?:import|#include) .*)", code, re.M):
            imports += re.findall(r'import "[\w/]+"', comment) if language == "go" else [comment]
        names = sorted(set(re.findall(r"\w+", code)) - set(re.findall(r"^(\w+) =", python, re.M)))
        variables = [] if language == "javascript" else variables_of(language, lab, code, names)
        top.append(function(language, f"call_{i}", variables, as_statement(language, python, code)))
    return {"import": imports, "top": top, "main": [], "state": [], "handler": []}


def commands(language, labs, files):
    if language == "c":
        strict = ["implicit-function-declaration", "int-conversion", "incompatible-pointer-types", "format"]
        return [["cc", "-fsyntax-only", "-I.", *(f"-Werror={name}" for name in strict), *files]]
    return {"go": [["go", "build", "-gcflags=-e", *(f"./{lab}" for lab in labs)]],
            "javascript": [["node", "--check", file] for file in files],
            "java": [["javac", "-J-XX:TieredStopAtLevel=1", "-d", "bin", "-sourcepath", "src/main/java", *files]],
            "rust": [["cargo", "check", "-q", "--offline", "--message-format", "short", "-p", lab] for lab in labs],
            }[language]


def errors_of(command, folder):
    """Go rejects unused variables, which a snippet leaves for the learner's next lines."""
    done = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8")
    lines = done.stdout.splitlines() or ["failed without a message"]
    harmless = re.compile(r"^# |declared (and|but) not used|: warning:")
    return [line for line in lines if not harmless.search(line)] if done.returncode else []


def accepts_connections(address):
    with socket.socket() as client:
        return client.connect_ex(address) == 0


def starts_server(language, folder):
    span = next(span for span in spans_of("sockets") if span.startswith("DLAB_LISTEN="))
    with socket.create_server(("127.0.0.1", 0)) as unused:
        address = unused.getsockname()
    command = translate_spans("sockets", [span])[language][span].replace(":5000", f":{address[1]}")
    with subprocess.Popen(command, shell=True, cwd=folder, start_new_session=True, stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL, env={**os.environ, "CARGO_NET_OFFLINE": "true"}) as server:
        poll(lambda: accepts_connections(address) or server.poll() is not None)
        is_listening = accepts_connections(address)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(server.pid, signal.SIGKILL)
    return is_listening


def check(language, all_calls):
    labs = [lab for lab in LESSONS if blocks_of(lab)]
    files = [STARTERS[language].format(lab=lab, package=lab.replace("-", "_")) for lab in labs]
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([DLAB, "new", folder, "--lang", language], check=True, stdout=subprocess.DEVNULL)
        for lab, file in zip(labs, files):
            starter = Path(folder, file).read_text()
            places = sort_lines(language, lab, starter)
            for place, lines in sort_calls(language, all_calls).items() if lab == "echo" else ():
                places[place] += lines
            Path(folder, file).write_text(fill_starter(language, starter, places))
        errors = [line for command in commands(language, labs, files) for line in errors_of(command, folder)]
        tally.check(f"{language}: the command in `sockets` starts the server", starts_server(language, folder))
    blocks = sum(len(blocks_of(lab)) for lab in LESSONS)
    tally.check(f"{language}: {blocks} blocks, {len(all_calls)} calls", not errors, "\n".join(errors))


def main():
    languages = sys.argv[1:] or list(TITLES)
    if not set(languages) <= set(TITLES):
        sys.exit(__doc__)
    installed = [language for language in languages if shutil.which(TOOLS[language])]
    for language in sorted(set(languages) - set(installed)):
        tally.skip(language, f"{TOOLS[language]} is not installed")
    all_calls = list(calls())
    for language in installed:
        check(language, all_calls)
    tally.finish()


if __name__ == "__main__":
    main()
