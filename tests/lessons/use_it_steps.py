"""Carries out the steps of one "Use it" section.

An indented `dlab run` command starts dlab. "Type `COMMAND`" in the text goes to its prompt. After `quit`, dlab starts
again, with the same command unless another one follows. A line "$ COMMAND" goes to a shell, and each reply must have
the fields of the line below it. The last run is the one for the section's project, so its checks must still be on.
"""
import json
import re
import shlex

from harness import run
from serving import Server
from waiting import poll

STEP = re.compile(r"\b[Tt]ype\s`(?P<typed>[^`]+)`|^\$ (?P<shell>.+)\n(?P<reply>.+)|^    dlab run (?P<run>.+)", re.M)
REPEATABLE = re.compile(r"/(read|get|poll)\b|seq=")
ACCUSATION = re.compile(r"Rule broken.*\n(?!.*r \+ w = 2)")  # the lesson of quorum invites a stale read
CHECKS_OFF = re.compile("Stopped checking|No rules are checked")
REPEAT_S = 120


def section_of(page):
    return re.search(r"^## Use it\b(.*?)(?=^## |\Z)", page.read_text(), re.M | re.S)[1]


def read_reply(line):
    """Correct nodes differ in the order of siblings, and in the offsets of messages."""
    reply = json.loads(line)
    reply.get("values", []).sort()
    for key, pairs in reply.get("msgs", {}).items():
        reply["msgs"][key] = [message for _, message in pairs]
    return reply


def has_fields(line, expected):
    reply = read_reply(line)
    return all(reply.get(name) == value for name, value in expected.items())


def check_command(server, command, printed):
    expected = read_reply(printed.replace(", ...", ""))
    replies = ""

    def is_as_printed():
        nonlocal replies
        replies = run("sh", "-c", command.replace(":8400", f":{server.port}"), env={"no_proxy": "*"}).stdout
        return replies and all(has_fields(line, expected) for line in replies.splitlines())

    if not poll(is_as_printed, REPEAT_S if REPEATABLE.search(command) else 0):
        raise AssertionError(f"{command}\nexpected {printed}\nbut got {replies[:500]}\n{server.output[-2000:]}")


def follow(section, folder, *more_words, serve=Server):
    steps = list(STEP.finditer(section))
    assert "--serve" in steps[0]["run"] and all(any(step[kind] for step in steps) for kind in ("typed", "shell"))
    while steps:
        if steps[0]["run"]:
            words = shlex.split(steps.pop(0)["run"])
        with serve(folder, *words, *more_words) as server:
            while steps and (step := steps.pop(0))["typed"] != "quit":
                if step["typed"]:
                    server.type(step["typed"])
                else:
                    check_command(server, step["shell"], step["reply"])
            server.type()
        assert not ACCUSATION.search(server.output) and server.process.returncode == 0, server.output[-3000:]
    assert not CHECKS_OFF.search(server.output), server.output[-3000:]
