#!/usr/bin/env python3
"""A Python node that the fork server starts behaves like one that starts cold."""
import json
import os
import pathlib
import signal
import subprocess
import sys

from harness import DLAB, ROOT, run_functions
from waiting import eventually

SDK = ROOT / "core/sdk/python"
# Seed 1 starts cold, seeds 2 to 9 are each server's first node, and the rest get preloaded modules.
SEEDS = 11
# Each start leaves a line in the file `starts`: its pid, whether it was forked, and the first random number.
HEAD = """\
import os, random, sys
with open("/proc/self/cmdline") as command, open("starts", "a") as starts:
    print(os.getpid(), "\\0-\\0" in command.read().split("node.py")[0], random.random(), file=starts)
import dlab
node = dlab.Node()
node.on("echo", lambda msg: node.reply(msg, {"type": "echo_ok", "echo": msg["body"]["echo"]}))
"""
# Everything goes to stderr, so it is part of the trace hash.
DESCRIBE = """
import helper, subprocess
varying = ("DLAB_SESSION", "DLAB_DATA_DIR", "DLAB_FORK_SERVER", "LC_CTYPE")
print(list(globals()), __file__, __name__, __doc__, __spec__, __cached__, type(__loader__))
print(sys.argv, sys.path)
print(getattr(sys, "orig_argv", None), os.getcwd(), sys.flags, sys.getrecursionlimit(), hash("a"), set("abcdefgh"))
print(*(item for item in os.environ.items() if item[0] not in varying), sep="\\n")
print(subprocess.getoutput("echo $DLAB_NODE $DLAB_SEED"), os.path.isdir(os.environ["DLAB_DATA_DIR"]))
print(os.getsid(0) == os.getpid(), os.open("/dev/null", os.O_RDONLY), open(f"/proc/{os.getppid()}/comm").read())
print(helper.__file__, helper.__cached__, [int(line.split()[1], 16) % 2**31  # glibc keeps signal 32 for itself
                                           for line in open("/proc/self/status") if line.startswith("SigIgn")])
"""
ENDINGS = {
    "exception": "def fail():\n    raise ValueError('no')\nfail()",
    "own hook": "import traceback\nsys.excepthook = lambda *e: traceback.print_exception(*e)\n1 / 0",
    "recursion": "def again():\n    again()\nagain()",
    "import": "import broken",
    "exit": "import atexit\natexit.register(print, 'at exit', file=sys.stderr)\nsys.exit('enough')",
    "signal": "os.abort()",
}


def write(name, text):
    pathlib.Path(name).parent.mkdir(exist_ok=True)
    pathlib.Path(name).write_text(text)


def command_for(command, seeds):
    return [DLAB, "test", "echo", "-t", "one", "--seeds", str(seeds), "-j", "1", "--json", "-", "--", *command]


def read_starts():
    return [line.split() for line in pathlib.Path("starts").read_text().splitlines()]


def play(command, seeds=SEEDS, **env):
    """What each run came to, and the lines of `starts`."""
    write("starts", "")
    env["DLAB_CONFIRM"] = "0"  # so that failures come from forked nodes too
    done = subprocess.run(command_for(command, seeds), env={**os.environ, "PYTHONPATH": str(SDK), **env},
                          capture_output=True, text=True, timeout=300)
    assert done.returncode in (0, 1) and not done.stderr, done.stderr
    runs = json.loads(done.stdout)["tests"][0]["runs"]
    return [(run["verdict"], run["hash"], run.get("seen"), run.get("stderr")) for run in runs], read_starts()


def forked(starts):
    return [start[1] == "True" for start in starts]


def compare(command, seeds=SEEDS, **env):
    cold, cold_starts = play(command, seeds, DLAB_FORK_SERVER="0", **env)
    warm, starts = play(command, seeds, **env)
    assert warm == cold, f"{warm}\n{cold}"
    assert len(starts) == len(cold_starts) and not any(forked(cold_starts))
    return warm, starts


def processes_in(folder):
    found = []
    for link in pathlib.Path("/proc").glob("[0-9]*/cwd"):
        try:
            if os.readlink(link) == folder and int(link.parent.name) != os.getpid():
                found.append(int(link.parent.name))
        except OSError:
            pass
    return found


def test_a_forked_node_sees_what_a_cold_one_sees():
    write("lab/helper.py", "import sys\nprint('imported', file=sys.stderr)")
    write("lab/node.py", HEAD + DESCRIBE + "node.run()")
    runs, starts = compare([sys.executable, "-u", "./lab/node.py", "-", "two words"])
    assert {run[0] for run in runs} == {"passed"}
    assert forked(starts) == [False] + [True] * (SEEDS - 1)
    assert len({start[2] for start in starts}) == SEEDS, "the random module repeats itself"


def test_a_forked_node_ends_like_a_cold_one():
    write("broken.py", "import json\njson.loads('{')")
    cases = "".join(f"def ending_{i}():\n    " + text.replace("\n", "\n    ") + "\n"
                    for i, text in enumerate(ENDINGS.values()))
    write("node.py", HEAD + cases + f"""
number = len(open("starts").readlines())
if number > 1:
    globals()["ending_%d" % (number % {len(ENDINGS)})]()
node.run()
""")
    runs, starts = compare([sys.executable, "node.py"], 9 + len(ENDINGS))
    assert all(forked(starts)[1:len(runs)])  # then comes the rerun for source lines
    for words in ("ValueError: no", "ZeroDivisionError", "RecursionError", "JSONDecodeError", "at exit", "signal 6"):
        assert words in str(runs), words


def test_a_script_with_an_interpreter_line():
    write("node.py", "#!/usr/bin/env python3\n" + HEAD + "print(sys.argv, __file__)\nnode.run()")
    os.chmod("node.py", 0o755)
    assert forked(compare(["./node.py", "x"], 2)[1]) == [False, True]


def test_a_local_module_still_shadows_the_standard_one():
    write("queue.py", "OURS = True")
    write("node.py", HEAD + "import queue\nassert queue.OURS\nnode.run()")
    runs, starts = play([sys.executable, "node.py"])
    assert {run[0] for run in runs} == {"passed"} and forked(starts)[-1]


def test_an_edit_takes_effect_at_the_next_start():
    write("helper.py", "COUNT = 0")
    write("node.py", HEAD + """
import helper
assert helper.COUNT == len(open("starts").readlines()) - 1
with open("helper.py", "w") as file:
    file.write("COUNT = %d" % (helper.COUNT + 1))
node.run()
""")
    runs, starts = play([sys.executable, "-B", "node.py"])
    assert {run[0] for run in runs} == {"passed"} and forked(starts)[-1]


def test_the_coarse_clock_begins_again_in_a_forked_node():
    write("node.py", "import time\nnow = time.time_ns()\n" + HEAD + """
born = int(open("/proc/self/stat").read().split()[21]) / os.sysconf("SC_CLK_TCK")
age = time.clock_gettime(time.CLOCK_BOOTTIME) - born
assert -0.016 <= (now - int(os.environ["DLAB_CLOCK"])) / 1e9 <= max(0, age - 0.5)  # it stands for 0.5 s at first
node.on("generate", lambda msg: node.reply(msg, {"type": "generate_ok", "id": os.urandom(16).hex()}))
if "-" in open("/proc/self/cmdline").read().split("\\0") and not os.path.exists("slept"):
    open("slept", "w").close()
    time.sleep(0.6)  # from then on, this server's own clock is running
node.run()
""")
    command = [DLAB, "test", "unique-ids", "-t", "storm", "--seeds", "6", "-j", "1", "--", sys.executable, "node.py"]
    done = subprocess.run(command, env={**os.environ, "PYTHONPATH": str(SDK)}, capture_output=True, text=True)
    assert done.returncode == 0 and forked(read_starts())[-1], done.stdout


def test_starts_are_cold_where_a_fork_would_differ():
    write("node.py", HEAD + "node.run()")
    write("warns.py", HEAD + "assert (1, 'always true')\nnode.run()")
    write("stack.py", HEAD + "import traceback\ntraceback.print_stack()\nnode.run()")
    write("site/sitecustomize.py", "")
    write("bin/python3", f'#!/bin/sh\nexec {sys.executable} "$@"\n')
    os.chmod("bin/python3", 0o755)
    for command, env in (([sys.executable, "warns.py"], {}), ([sys.executable, "stack.py"], {}),
                         ([sys.executable, "-X", "utf8", "node.py"], {}), (["bin/python3", "node.py"], {}),
                         ([sys.executable, "node.py"], {"PYTHONPATH": f"{SDK}:site"})):
        runs, starts = play(command, 2, **env)
        assert [run[0] for run in runs] == ["passed"] * 2 and forked(starts) == [False] * 2, command


def test_nothing_is_left_behind():
    write("node.py", HEAD + "import subprocess\nsubprocess.Popen(['sleep', '600'], start_new_session=True)\nnode.run()")
    os.mkdir("tmp")
    assert forked(play([sys.executable, "node.py"], 3, TMPDIR=os.path.abspath("tmp"))[1])[-1]
    assert processes_in(os.getcwd()) == [] and os.listdir("tmp") == []


def test_nothing_outlives_a_killed_dlab():
    os.mkfifo("ready")
    write("node.py", HEAD + """
if len(open("starts").readlines()) == 3:
    open("ready", "w").close()
    import time
    time.sleep(600)
node.run()
""")
    env = {**os.environ, "PYTHONPATH": str(SDK)}
    with subprocess.Popen(command_for([sys.executable, "node.py"], 5), env=env) as dlab:
        pathlib.Path("ready").read_text()
        assert len(processes_in(os.getcwd())) == 4  # dlab, two servers and the node
        dlab.send_signal(signal.SIGKILL)
    eventually(lambda: not processes_in(os.getcwd()), "no process to be left")


if __name__ == "__main__":
    run_functions([(test,) for name, test in globals().items() if name.startswith("test_")])
