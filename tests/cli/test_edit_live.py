#!/usr/bin/env python3
"""Editing the code of a live cluster, in a real terminal: `test_edit_live.py [LANGUAGE...]`."""
import json
import re
import shutil
import sys
import tempfile
from pathlib import Path

from harness import DLAB, ROOT, SOAK, dlab, tally
from learner_fixtures import ENV
from tmux_terminal import Terminal

sys.path.append(str(ROOT / "tests/labs"))
import walk_files  # noqa: E402

TOOLS = {"python": "python3", "c": "cc", "go": "go", "javascript": "node", "java": "javac", "rust": "cargo"}
WAYS = {"the lesson": [], "sim": ["run", "echo", "--watch", "-f", "sim"], "proc": ["run", "echo", "--watch"]}
OLD, NEW = "11111", "22222"
OFFER, REPEATED = "Press R to repeat", "repeats your actions"
EDITOR = "VISUAL=f() { echo \"EDITING $*\"; read -r line; }; f"


def new_workspace(work, language):
    """Returns the starter's file."""
    dlab("new", work, "--lang", language, env=ENV)
    [file] = [path for path in work.rglob("*.*") if "echo" in path.parent.parts and path.suffix != ".md" and
              "echo_ok" in path.read_text()]
    return file


def replying(starter, number):
    source, changes = re.subn(r'(echo"?[:,] "?)0', rf"\g<1>{number}", starter)
    assert changes == 1, starter
    return source


def open_cluster(terminal, work, words):
    terminal.start(work, ["env", EDITOR, DLAB, *words], 130, 40)
    if not words:
        terminal.wait("Lesson")
        terminal.press("c")
    terminal.wait(lambda screen: screen.has("ime is paused") or (screen.has("real time") and screen.time > 0.5))


def command(terminal, line, result):
    terminal.press(f":{line}\r")
    return terminal.wait(lambda screen: screen.has(result) and screen.has("PAUSED|real time"), result)


def save_and_repeat(terminal, file, source, result):
    file.write_text(source)
    terminal.wait(OFFER)
    terminal.press("R")
    return terminal.wait(lambda screen: screen.has(result) and screen.has("PAUSED|real time"), result)


def a_save_is_repeated(terminal, work, file, words):
    starter = file.read_text()
    try:
        file.write_text(replying(starter, OLD))
        open_cluster(terminal, work, words)
        command(terminal, "n1 echo echo=a", OLD)
        command(terminal, "kill n2", "n2.* down")
        save_and_repeat(terminal, file, starter + "\n)\n", "new code does not run")
        terminal.wait(lambda screen: screen.has(OLD) and screen.has(rf"{file.name}:\d+"), "the error and the old run")
        terminal.press("e")
        terminal.wait(rf"EDITING \+\d+ .*{file.name}")
        terminal.press("Enter")
        terminal.wait("LIVE")
        command(terminal, "start n2", "a restart needs the old code")
        command(terminal, "undo", "going back needs the old code|only sim can undo")
        new = save_and_repeat(terminal, file, replying(starter, NEW), rf"(?s){NEW}.*{REPEATED}")
        assert not new.has(OLD), new.text
        terminal.wait("n2.* down")
        assert command(terminal, "undo", "Undone: kill n2|only sim can undo").has(NEW)
    finally:
        file.write_text(starter)


def roles_are_resolved_again(terminal, work):
    """The node is given after --, and an action that one version cannot repeat is kept for the next."""
    file = work / "leads.py"
    node = """import json, sys
for line in sys.stdin:
    m = json.loads(line)
    reply = {"type": "init_ok", "in_reply_to": m["body"]["msg_id"]}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": reply}))
    state = {"type": "state", "term": 1, "role": "leader" if m["dest"] == %s else "follower"}
    print(json.dumps({"src": m["dest"], "dest": "dlab", "body": state}), flush=True)
"""
    file.write_text(node % json.dumps("n1"))
    open_cluster(terminal, work, ["run", "raft", "--watch", "-f", "sim", "--", sys.executable, file.name])
    command(terminal, "kill leader", "n1 ✗ down")
    save_and_repeat(terminal, file, node % "None", '"kill leader" was skipped')
    assert not save_and_repeat(terminal, file, node % json.dumps("n3"), "n3 ✗ down").has("n1 ✗ down")


def an_action_shows_its_result(terminal, work):
    raft = ROOT / "solutions/raft/python/raft.py"
    open_cluster(terminal, work, ["run", "raft", "--watch", "-f", "sim", "--", sys.executable, raft])
    command(terminal, "go 1s", "leader in term 1")
    elected = command(terminal, "kill leader", "leader in term [2-9]")
    command(terminal, "manual", "w messages")
    [node] = set(re.findall(r"(n\d) became leader in term [2-9]", elected.text))
    assert command(terminal, f"pause {node}", f"{node} ‖ paused").time < elected.time + 0.01


def the_experiment_follows_the_run(terminal, work):
    open_cluster(terminal, work, [])
    terminal.press("x")
    terminal.wait("action 2 of|the last action")
    command(terminal, "undo", "action 1 of")
    terminal.press("q", ":lesson raft\r", "c")
    terminal.wait(r"(?s)action 1 of \d: let.*Time is paused")
    command(terminal, "go 3s", "action 2 of")


def a_fix_changes_the_answer(terminal, work):
    """The starter has no leader, so the experiment's command to isolate it is refused at first."""
    open_cluster(terminal, work, [])
    terminal.press("q", ":lesson raft\r", "c")
    actions = re.search(r"action 1 of (\d)", terminal.wait("raft.py. Time is paused").text)
    terminal.press("x" * (int(actions[1]) + 1))
    terminal.wait("differs from that of a finished node")
    source = next(source for name, source in walk_files.read("raft")[1].items() if not walk_files.step_of(name))
    save_and_repeat(terminal, work / "raft/raft.py", source, f"(?s)x for the answer.*{REPEATED}")
    terminal.press("x")
    answered = terminal.wait("Try faults of your own")
    assert not answered.has("differs|expected"), answered.text


def an_experiments_restart_needs_the_old_code(terminal, work):
    open_cluster(terminal, work, [])
    terminal.press("q", ":lesson unique-ids\r", "]", "c")
    terminal.wait("unique-ids.py. Time is paused")
    terminal.press("x")
    terminal.wait(lambda screen: screen.has("action 2 of .*restart") and screen.has("PAUSED"), "the second action")
    file = work / "unique-ids/unique-ids.py"
    file.write_text(file.read_text() + "\n")
    terminal.wait(OFFER)
    terminal.press("x")
    terminal.wait("a restart needs the old code")


def the_prompt_warns_of_a_restart(terminal, work, file):
    terminal.start(work, [DLAB, "run", "echo", "-f", "sim"])
    terminal.wait("Type `help`")
    terminal.press("kill n1\rstart n1\rkill n1\rn2 echo echo=a\r")
    assert not terminal.wait("echo_ok").has("code has changed")
    file.write_text(file.read_text() + "\n")
    terminal.press("start n1\r")
    terminal.wait("your code has changed")


def advice_uses_the_sdks_names(terminal, work, file):
    file.write_text(file.read_text().replace("dlab_reply(d, m,", 'dlab_send(d, "n99",'))
    terminal.start(work, [DLAB])
    terminal.wait("Lesson")
    terminal.press(":lesson echo\r", "t")
    assert not terminal.wait(r"dlab_node\(").has("node_ids")


def try_language(terminal, work, language):
    file = new_workspace(work, language)
    for way, words in WAYS.items():
        tally.attempt(f"{language}, from {way}: a save is repeated", a_save_is_repeated, terminal, work, file, words)
    if language == "c":
        tally.attempt("advice uses the SDK's names", advice_uses_the_sdks_names, terminal, work, file)
    if language != "python":
        return
    tally.attempt("the prompt warns of a restart", the_prompt_warns_of_a_restart, terminal, work, file)
    for test in (roles_are_resolved_again, an_action_shows_its_result, the_experiment_follows_the_run,
                 a_fix_changes_the_answer, an_experiments_restart_needs_the_old_code):
        tally.attempt(test.__name__.replace("_", " "), test, terminal, work)


def main():
    installed = [language for language, tool in TOOLS.items() if shutil.which(tool)]
    with tempfile.TemporaryDirectory() as scratch:
        terminal = Terminal(Path(scratch) / "socket")
        try:
            for language in sys.argv[1:] or (installed if SOAK else ["python", "c"]):
                try_language(terminal, Path(scratch) / language, language)
        finally:
            terminal.close()
    tally.finish()


if __name__ == "__main__":
    main()
