#!/usr/bin/env python3
"""A node in a reused process behaves like one in a new process. What the nodes print is part of the trace hash."""
import json
import os
import pathlib
import signal
import subprocess
import sys

from harness import run_functions
from test_fork_server import DLAB, ROOT, SDK, processes_in, write
from waiting import eventually, poll

SEEDS = 10
PYTHON_NODE = """\
import os, random, sys, json
import dlab
with open("starts", "a") as starts:
    print(os.getpid(), random.random(), file=starts)
print(hasattr(json, "left"), "csv" in sys.modules, os.open("/dev/null", os.O_RDONLY), hash("a"), sys.path)
print([item for item in os.environ.items() if item[0] in ("LEFT", "DLAB_SEED", "DLAB_CHECKPOINT")])
print(os.path.isdir(os.environ["DLAB_DATA_DIR"]))
import csv
json.left = [bytearray(1000) for _ in range(3000)]
os.environ["LEFT"] = "1"
node = dlab.Node()
node.on("echo", lambda msg: node.reply(msg, {"type": "echo_ok", "echo": msg["body"]["echo"]}))
node.run()
"""


def compile_node(output, sources, *options):
    subprocess.run(["cc", "-D_GNU_SOURCE", "-I", ROOT / "core/sdk/c", *options, "-o", output, *sources,
                    "-lm", "-lpthread"], check=True)


def compile_probe(*options):
    compile_node("node", [ROOT / "tests/nodes/leaves_traces.c"], *options)


def command_for(node, seeds, test=("echo", "-t", "one")):
    return [DLAB, "test", *test, "--seeds", str(seeds), "-j", "1", "--json", "-", "--", *node]


def read_starts():
    return [line.split() for line in pathlib.Path("starts").read_text().splitlines()]


def play(command, **env):
    """The hashes of the runs, which must pass."""
    write("starts", "")
    done = subprocess.run(command, env={**os.environ, "PYTHONPATH": str(SDK), **env}, capture_output=True, text=True,
                          timeout=300)
    assert done.returncode == 0 and not done.stderr, done.stdout + done.stderr
    assert processes_in(os.getcwd()) == []
    return [run["hash"] for run in json.loads(done.stdout)["tests"][0]["runs"]]


def count_reuses(command):
    """Also checks that reuse changes no run."""
    expected = play(command, DLAB_REUSE="0")
    assert len({start[0] for start in read_starts()}) == len(read_starts())
    assert play(command) == expected, command
    return len(read_starts()) - len({start[0] for start in read_starts()})


def test_a_compiled_node_finds_nothing_of_the_last_one():
    compile_probe()
    assert count_reuses(command_for(["./node", "nothing"], SEEDS)) >= SEEDS // 2


def test_a_process_that_cannot_be_restored_is_not_reused():
    compile_probe()
    for change in "signal limit umask folder alarm flags nice thread child orphan".split():
        if change != "nice" or os.nice(0) < 19:
            assert count_reuses(command_for(["./node", change], 7)) == 0, change


def test_other_programs_start_as_usual():
    write("empty.c", "int nothing;")
    compile_node("libempty.so", ["empty.c"], "-shared")
    compile_probe("-Wl,--no-as-needed", os.path.abspath("libempty.so"))
    assert count_reuses(command_for(["./node", "nothing"], 7)) == 0
    compile_probe()
    write("wrapper", "#!/bin/sh\nexec ./node nothing\n")
    os.chmod("wrapper", 0o755)
    assert count_reuses(command_for(["./wrapper"], 7)) == 0


def test_a_python_node_finds_nothing_of_the_last_one():
    write("node.py", PYTHON_NODE)
    assert count_reuses(command_for([sys.executable, "node.py"], 20)) >= 2
    assert len({start[1] for start in read_starts()}) == len(read_starts()), "the random module repeats itself"


def test_memory_of_the_fork_server_that_a_node_has_released_comes_back():
    """Once it is read again, the page is the kernel's zero page, which is shared like an unchanged one."""
    write("node.py", f"""import ctypes, mmap
text = "{"x" * 200_000}"
print(text.count("x"))
page = (id(text) + 70_000) // mmap.PAGESIZE * mmap.PAGESIZE
ctypes.CDLL(None).madvise(ctypes.c_void_p(page), ctypes.c_size_t(mmap.PAGESIZE), mmap.MADV_DONTNEED)
assert text.count("x") < len(text)
{PYTHON_NODE}""")
    assert count_reuses(command_for([sys.executable, "node.py"], 20)) >= 2


def test_a_process_ends_when_later_seeds_need_another_hash_seed():
    write("node.py", f"""import os
own = int(os.environ["PYTHONHASHSEED"])
with open("hash_seeds", "a+") as earlier:
    earlier.seek(0)
    assert not any(os.path.exists(f"/proc/{{pid}}") for pid, seed in map(str.split, earlier) if int(seed) == own - 8)
    print(os.getpid(), own, file=earlier)
{PYTHON_NODE}""")
    play(command_for([sys.executable, "node.py"], 14, ("echo", "-t", "one", "--seed", "244")), DLAB_CONFIRM="0")


def test_storms_are_the_same_and_no_run_sees_a_pid_twice():
    write("note_start.c", """#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
static __attribute__((constructor)) void note_start(void) {
    char *folder = getenv("DLAB_DATA_DIR");
    FILE *starts = fopen("starts", "a");
    fprintf(starts, "%d %.*s\\n", getpid(), (int)(strrchr(folder, '/') - folder), folder);
    fclose(starts);
}""")
    compile_node("node", ["note_start.c", *(ROOT / "solutions/two-phase-commit/c").glob("*.c")])
    assert count_reuses(command_for(["./node"], 12, ("two-phase-commit", "-t", "storm"))) > 10
    assert len(set(map(tuple, read_starts()))) == len(read_starts())


def test_a_program_may_reuse_the_name_of_a_system_call():
    """A node without the SDK can also have its own open, read or close."""
    write("own.c", "int pread(int *value) { return *value; }")
    compile_probe("own.c")
    assert count_reuses(command_for(["./node", "nothing"], 7)) == 0


def test_a_helper_process_dies_without_seeing_its_pipe_close():
    write("helper.c", """#include <fcntl.h>
#include <unistd.h>
static __attribute__((constructor)) void start_helper(void) {
    int ends[2];
    char byte;
    if (pipe(ends) == 0 && fork() == 0)
        _exit(close(ends[1]) + read(ends[0], &byte, 1) + creat("finished", 0600));
}""")
    compile_probe("helper.c")
    play(command_for(["./node", "nothing"], SEEDS))
    assert not os.path.exists("finished")


def assert_next_version_takes_over(node, seeds):
    """The node notes its version, and replaces its own file with `next` in its seventh start from the end."""
    write("versions", "")
    play(command_for(node, seeds))
    assert pathlib.Path("versions").read_text() == "1" * (seeds - 6) + "2" * 6, pathlib.Path("versions").read_text()


def test_a_rebuilt_program_takes_over():
    write("version.c", """#include <stdio.h>
static __attribute__((constructor)) void note_version(void) {
    FILE *versions = fopen("versions", "a");
    fprintf(versions, "%d", VERSION);
    if (ftell(versions) == 8)
        rename("next", "node");
    fclose(versions);
}""")
    compile_probe("version.c", "-DVERSION=2")
    os.rename("node", "next")
    compile_probe("version.c", "-DVERSION=1")
    assert_next_version_takes_over(["./node", "nothing"], 14)


def test_an_edited_script_takes_over():
    for name, version in (("node.py", 1), ("next", 2)):
        write(name, f"""import os
with open("versions", "a") as versions:
    versions.write("{version}")
    if versions.tell() == 24:
        os.rename("next", "node.py")
{PYTHON_NODE}""")
    assert_next_version_takes_over([sys.executable, "node.py"], 30)


def test_a_log_line_after_the_last_step_stays_out_of_the_next_run():
    write("node.py", """\
import fcntl, json, os, sys, termios
with open("starts", "a") as starts:
    print(os.getpid(), any(fcntl.ioctl(2, termios.FIONREAD, bytes(4))), file=starts)
for number, line in enumerate(sys.stdin):
    msg = json.loads(line)
    body = {"type": msg["body"]["type"] + "_ok", "in_reply_to": msg["body"]["msg_id"], "id": f"{os.getpid()} {number}"}
    print(json.dumps({"src": msg["dest"], "dest": msg["src"], "body": body}))
    print('{"dest":"dlab","body":{"type":"done"}}', flush=True)
    print("handled", file=sys.stderr, flush=True)
""")
    play(command_for([sys.executable, "node.py"], 14, ("unique-ids", "-t", "partition")))
    assert len({pid for pid, _ in read_starts()}) < len(read_starts())
    assert {unread for _, unread in read_starts()} == {"False"}


def test_nothing_outlives_a_killed_dlab():
    compile_probe()
    write("starts", "")
    with subprocess.Popen(command_for(["./node", "nothing"], 10000)) as dlab:
        poll(lambda: len(read_starts()) >= SEEDS)
        dlab.send_signal(signal.SIGKILL)
    eventually(lambda: not processes_in(os.getcwd()), "no process to be left")
    assert len(read_starts()) >= SEEDS


if __name__ == "__main__":
    run_functions([(test,) for name, test in globals().items() if name.startswith("test_")])
