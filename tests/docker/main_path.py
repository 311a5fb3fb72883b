#!/usr/bin/env python3
"""Runs every shell command of the main path's lessons in the Python course image. usage: main_path.py [LAB...]

The commands run as an ordinary user on the starter code, so a test may fail, but it must reach a verdict. "Use it" runs
on the reference solution, with its requests sent from the host. With DLAB_SOAK=1, the reference also takes the tests.
"""
import contextlib
import functools
import json
import re
import shlex
import shutil
import sys

from course import RUN_LIMIT_S, run_all
from engine import need, soak
from harness import ROOT, dlab
from lab import PROMPT, run_with_image
from terminals import ContainerServer, shell

sys.path.append(str(ROOT / "tests/lessons"))
import terminal as pseudo_terminal
from use_it_steps import follow, section_of

CODE = re.compile(r"\n\n(?P<block>(?: {4}.*\n)+)|`(?P<span>[^`]+)`")
FIGURE = re.compile(r"^ *```.*?^ *```", re.M | re.S)
# Commands for dlab's prompt, lines of Python, message formats, and programs or options that a sentence only mentions.
NOT_FOR_THE_SHELL = re.compile(r"(cut|kill|go|import|global|consul) |\S+ [={]|\S+( -\w)?$|dlab run$")
ENDLESS = re.compile(r"\bnc 127")


def is_shell_command(text):
    program = re.match(r"\(?(?:[A-Z_]+=\S+ )*(\S*)", text)[1]
    return (program in ("dlab", "nc", "curl") or shutil.which(program)) and not NOT_FOR_THE_SHELL.match(text)


def commands_of(lesson):
    """In the lesson's order, without repetitions and without the served cluster of "Use it"."""
    found = []
    for code in CODE.finditer(FIGURE.sub("", lesson)):
        found += code["block"].splitlines() if code["block"] else [code["span"]]
    texts = dict.fromkeys(" ".join(text.split()) for text in found)
    return [text for text in texts if is_shell_command(text) and "--serve" not in text]


def execute(terminal, command, statuses=(0,), limit_s=0):
    terminal.type(f"timeout {limit_s} bash -o pipefail -c {shlex.quote(command)} </dev/null 2>&1 | cat; "
                  'echo "status=$PIPESTATUS."\n')
    start = terminal.seen
    status = int(terminal.expect(r"status=(\d+)\.")[1])
    output = terminal.text[start:]
    need(status in statuses and "command not found" not in output, command, "gave", status, output[-1500:])


def open_dashboard(terminal, command):
    terminal.type(f"{command}\n")
    terminal.expect("Cluster")
    terminal.type("Q\r")
    terminal.expect(PROMPT)


def run_command(terminal, command):
    if "--watch" in command:
        open_dashboard(terminal, command)
    elif ENDLESS.search(command):
        execute(terminal, command, statuses=(124,), limit_s=3)
    else:
        execute(terminal, command, statuses=(0, 1) if command.startswith("dlab test") else (0,))


def solve(workspace, lab):
    [reference], [starter] = (ROOT / "solutions" / lab / "python").glob("*.py"), (workspace / lab).glob("*.py")
    starter.write_text(reference.read_text())


def follow_lesson(lab, folder):
    [page], workspace = ROOT.glob(f"stages/*/{lab}/guide.md"), folder / "lab"
    commands = commands_of(page.read_text())
    need(commands, "the lesson has no commands")
    with shell(folder) as terminal, contextlib.ExitStack() as more_terminals:
        execute(terminal, f"dlab next {lab} && cp echo/echo.py my_echo.py")
        for command in commands:
            if command.startswith("DLAB_LISTEN="):
                solve(workspace, lab)  # the clients need replies
                more_terminals.enter_context(shell(folder)).type(f"{command}\n")
                execute(terminal, "until nc -z 127.0.0.1 5000; do sleep 0.2; done")
            else:
                run_command(terminal, command)
        solve(workspace, lab)
        if re.search(r"^    dlab run .*--serve", page.read_text(), re.M):
            shutil.copy(page, workspace / "book.txt")
            follow(section_of(page), folder, serve=ContainerServer)
        for command in soak(*commands):
            if re.match(rf"dlab test {lab}( |$)(?!.*my_echo)", command):
                execute(terminal, command)


def main():
    pseudo_terminal.WAIT_S = RUN_LIMIT_S  # one command may test a whole lab
    labs = sys.argv[1:] or [lab["id"] for lab in json.loads(dlab("list --json").stdout)["labs"] if not lab["elective"]]
    run_with_image([(lab, functools.partial(follow_lesson, lab)) for lab in labs], run_all, all_languages=False)


if __name__ == "__main__":
    main()
