"""A failing handler's prints are in the run, and the verdict knows its source lines.

Without DLAB_SOAK=1, this covers Python and C on sim and proc. With it, six languages on three fabrics.
Words on the command line select cases: `test_prints.py "go docker"`.
"""
import contextlib
import functools
import json
import os
import pty
import select
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness import DLAB, ROOT, SOAK, dlab, run, run_functions

NODES = ROOT / "tests/nodes/prints"
FILES = {"python": "echo/echo.py", "c": "echo/echo.c", "go": "echo/main.go", "javascript": "echo/echo.js",
         "java": "src/main/java/echo/Main.java", "rust": "echo/src/main.rs"}
TOOLS = {"python": "python3", "c": "addr2line", "go": "go", "javascript": "node", "java": "javac", "rust": "cargo"}
EXCEPTIONS = {"python": "KeyError: 'boom'", "go": "panic: boom", "javascript": "Error: boom",
              "java": "IllegalStateException: boom", "rust": "panic: boom"}
SCRATCH = tempfile.TemporaryDirectory(prefix="test-prints-")
Path(SCRATCH.name).chmod(0o755)


@functools.lru_cache(maxsize=None)
def workspace(language):
    if not shutil.which(TOOLS[language]):
        raise unittest.SkipTest(f"{TOOLS[language]} is not installed")
    folder = Path(SCRATCH.name, language)
    dlab("new", folder, "--lang", language)
    shutil.copy(NODES / f"{language}.in", folder / FILES[language])
    return folder


def line_of(language, mark):
    lines = (NODES / f"{language}.in").read_text().splitlines()
    return next(number for number, line in enumerate(lines, 1) if line.endswith(mark))


def place(language, mark):
    return f" at {Path(FILES[language]).name}:{line_of(language, mark)}"


class Failure:
    def __init__(self, folder, mode, *options):
        (folder / "mode").write_text(mode)
        output = dlab("test", "echo", "-t", "one", "-j", "1", "--json", "-", *options, cwd=folder, status=1)
        self.run = json.loads(output.stdout)["tests"][0]["runs"][0]
        self.seen = self.run["seen"]
        with contextlib.closing(sqlite3.connect(folder / self.run["file"])) as db:
            self.meta = dict(db.execute("SELECT key, value FROM meta"))
            self.events = db.execute("SELECT seq, name, cause, CAST(text AS TEXT) FROM events "
                                     "JOIN kinds ON kinds.id = kind").fetchall()
        self.table = json.loads(self.meta.get("call_stacks", "{}"))

    def last(self, kind):
        return [seq for seq, name, _, _ in self.events if name == kind][-1]

    def log_of(self, handler):
        return "\n".join(text or "" for _, name, cause, text in self.events if name == "log" and cause == handler)


def lines(table, rows, seq):
    stacks = [table["stacks"][row[1]] for row in table[rows] if row[0] == seq]
    return [[(frame["file"], frame["line"]) for frame in stack] for stack in stacks]


def check_wrong_reply(failure, language):
    file, asked = FILES[language], (FILES[language], line_of(language, "CALL"))
    for table in failure.table, failure.run["explanation"]["call_stacks"]:
        assert lines(table, "events", failure.last("reply")) == [[(file, line_of(language, "REPLY")), asked]], table
        assert lines(table, "writes", failure.last("call")) == [[(file, line_of(language, "SAVE")), asked]], table
        assert table["writes"][0][2] == "last", table
    [[(_, handler)]] = lines(failure.table, "handlers", failure.last("call"))
    source = (NODES / f"{language}.in").read_text().splitlines()
    definition = source[handler - 2] if source[handler - 1] == "{" else source[handler - 1]  # a C compiler's choice
    assert "answer(" in definition or "on_echo(struct" in definition, failure.table


def prints(language, fabric, mode):
    if fabric == "docker" and (not shutil.which("docker") or run("docker", "info", status=None).returncode):
        raise unittest.SkipTest("no Docker engine is running")
    failure = Failure(workspace(language), mode, *(["--box"] if fabric == "box" else ["--fabric", fabric]))
    log = failure.log_of(failure.last("call"))
    assert "printed 1\nlogged 2" in log, failure.events
    assert "unfinished 3" in log or (language, mode) == ("rust", "loop"), log
    assert failure.meta["seen"] == failure.seen
    if mode == "crash" and language in EXCEPTIONS:
        assert failure.seen.startswith(EXCEPTIONS[language] + place(language, "CRASH") + ";"), failure.seen
    if fabric not in ("sim", "box"):
        return
    if mode == "wrong":
        check_wrong_reply(failure, language)
        return
    assert place(language, mode.upper()) in failure.seen, failure.seen
    [stack] = lines(failure.table, "events", failure.last("exit"))
    assert stack[0] == (FILES[language], line_of(language, mode.upper())), failure.table
    if mode == "loop":
        assert "handler for echo from c1 did not return" in failure.seen, failure.seen
        assert not any("done" in failure.run[key] for key in ("rule", "expected", "seen", "hint")), failure.run


def python_node(body):
    """A workspace whose handler of echo has these lines, from line 7 on."""
    folder = Path("w").resolve()
    dlab("new", folder, "--lang", "python")
    (folder / "echo/echo.py").write_text('import os, sys, time\nsys.path.append(".")\nimport dlab\nnode = dlab.Node()\n'
                                         '@node.on("echo")\ndef echo(msg):\n'
                                         + "".join(f"    {line}\n" for line in body) + "node.run()\n")
    return folder


WRONG = 'node.reply(msg, {"type": "echo_ok", "echo": 0})'


def a_rerun_that_diverges_is_discarded():
    failure = Failure(python_node(['node.reply(msg, {"type": "echo_ok", "echo": os.getpid()})']), "")
    assert not failure.table and "call_stacks" not in failure.run["explanation"], failure.table
    assert f"differed at event {failure.last('reply')}." in failure.run["notices"][0], failure.run["notices"]


def a_log_that_differs_is_no_divergence():
    failure = Failure(python_node(["for _ in range(os.getpid() % 7 + 1): print(time.time())", WRONG]), "")
    assert lines(failure.table, "events", failure.last("reply")) == [[("echo/echo.py", 8)]], failure.table
    assert not failure.run["notices"]


def restarted_nodes_have_stacks():
    node = ROOT / "tests/wrong/two-phase-commit/aborts_alone.py"
    output = dlab(f"test two-phase-commit -t coordinator-gone --first-failure --no-shrink -j 1 --json - "
                  f"-- python3 {node}", status=1)
    failed = json.loads(output.stdout)["tests"][0]["runs"][-1]
    table = failed["explanation"]["call_stacks"]
    assert table["events"] and table["writes"] and not any("deterministic" in notice for notice in failed["notices"])


def an_exception_survives_a_flood():
    failure = Failure(python_node(['node.log("x\\n" * 150000 + "y" * 9000)', 'raise ValueError("z" * 9000)']), "")
    assert failure.seen.startswith("ValueError: zzz") and "... at echo.py:8;" in failure.seen, failure.seen
    assert len(failure.seen) < 330 and len(failure.run["stderr"]) < 1000, failure.run["stderr"]


def a_server_keeps_its_prints_and_names_its_exception():
    Path("server.py").write_text('import os, socket\nhost, port = os.environ["DLAB_LISTEN"].split(":")\n'
                                 'listener = socket.create_server((host, int(port)))\n'
                                 'while not listener.accept()[0].recv(1): pass\n'
                                 'print("read", "x" * 9000)\nb"\\xff".decode()\n')
    output = dlab("test sockets -t long-line --json - -- python3 server.py", status=1)
    failed = json.loads(output.stdout)["tests"][0]["runs"][0]
    assert failed["seen"].startswith("UnicodeDecodeError") and " at server.py:6;" in failed["seen"], failed["seen"]
    assert "read xxx" in failed["stderr"] and len(failed["stderr"]) < 1000, failed["stderr"]


def a_print_inside_a_traceback_hides_no_line():
    lines = ["Traceback (most recent call last):", '  File "server.py", line 1, in f', "read 5 bytes", "KeyError: 5"]
    Path("server.py").write_text(f"import sys; sys.exit({chr(10).join(lines)!r})")
    output = dlab("test echo -t one --json - -- python3 server.py", status=1)
    seen = json.loads(output.stdout)["tests"][0]["runs"][0]["seen"]
    assert "KeyError: 5" in seen and " at server.py:1" in seen, seen


def a_caught_exception_is_not_the_crash():
    body = ['import traceback', 'try: 1 / 0', 'except Exception: traceback.print_exc()',
            'node.send("n1", {"type": "quit"})', 'node.on("quit", lambda _: os._exit(3))']
    assert Failure(python_node(body), "").seen == "n1 exited with status 3"


def a_sleeping_timer_is_named():
    seen = Failure(python_node(['node.timer("retry", 5, lambda: time.sleep(60))']), "").seen
    assert seen == 'n1 was stuck at echo.py:7: its handler for the timer "retry" did not return', seen


def a_forged_stack_names_no_other_file():
    forged = 'node.send("dlab", {"type": "stack", "saved": "x", "text": "at g (../secret.py:1)"})'
    Path("secret.py").touch()
    Path().chmod(0o755)
    folder = python_node([f'if "DLAB_STACKS" in os.environ: {forged}', WRONG])
    assert Failure(folder, "").table["writes"], "without the sandbox, a script may be anywhere"
    table = Failure(folder, "", "--box").table
    assert table["events"] and not table["writes"], table


def the_dashboard_shows_the_stack_and_opens_the_editor():
    folder = python_node(['node.save("last", 1)', WRONG])
    go = f":goto {Failure(folder, '').last('reply')}\r\r"
    screen = dlab("open", "--still", "-", "--size", "100x40", "--keys", go, cwd=folder)
    for text in "sent at", "echo/echo.py:8  echo", 'saved "last" at echo/echo.py:7':
        assert text in screen, screen
    terminal, its_end = pty.openpty()
    os.mkfifo("edited")
    environment = {**os.environ, "TERM": "xterm", "VISUAL": f"echo >{Path('edited').resolve()}"}
    edited = os.open("edited", os.O_RDWR)
    with subprocess.Popen([DLAB, "open"], cwd=folder, env=environment, stdin=its_end, stdout=its_end) as dashboard:
        try:
            shown = b""
            while edited not in (ready := select.select([terminal, edited], [], [], 60)[0]):
                assert ready, shown
                had_started, shown = b"Timeline" in shown, shown + os.read(terminal, 65536)
                if not had_started and b"Timeline" in shown:
                    os.write(terminal, go.encode() + b"e")
        finally:
            dashboard.kill()
    assert os.read(edited, 4096).decode() == f"+8 {folder}/echo/echo.py\n"


def rust_keeps_its_prints_at_exit():
    failure = Failure(workspace("rust"), "exit")
    log = failure.log_of(failure.last("call"))
    assert "printed 1" in log and "unfinished 3" in log, log


MATRIX = [(prints, language, fabric, mode) for language in FILES for fabric in ("sim", "proc", "docker", "box")
          for mode in ("wrong", "crash", "loop")]
QUICK = [case for case in MATRIX if case[1] in ("python", "c") and case[2] in ("sim", "proc") and case[3] != "loop"]
SLOW = [(a_sleeping_timer_is_named,), (restarted_nodes_have_stacks,), (rust_keeps_its_prints_at_exit,)]

run_functions([*(MATRIX if SOAK else QUICK + [(prints, "python", "sim", "loop")]),
               (a_rerun_that_diverges_is_discarded,), (a_log_that_differs_is_no_divergence,),
               (an_exception_survives_a_flood,), (a_caught_exception_is_not_the_crash,),
               (a_server_keeps_its_prints_and_names_its_exception,), (a_print_inside_a_traceback_hides_no_line,),
               (the_dashboard_shows_the_stack_and_opens_the_editor,), (a_forged_stack_names_no_other_file,),
               *(SLOW if SOAK else [])])
