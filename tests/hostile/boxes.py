#!/usr/bin/env python3
"""What a node in a box can reach: a node of the lab echo tries it all, and writes what it found into its log. What one of its
lives can leave to the next one: a node of the lab raft, which is killed again and again, leaves all that it can.

usage: boxes.py     BUILD names the build folder; the last line is `N passed, N failed`
"""
import json
import os
import pathlib
import socket
import sqlite3
import subprocess
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, ROOT, SOAK, tally
from waiting import poll

NODE = '''
import json, os, socket, subprocess, sys
sys.path.insert(0, os.path.join(os.getcwd(), "sdk"))
import dlab

def tries(act, *words):
    try:
        return act(*words)
    except Exception as error:
        return type(error).__name__

def write(path):
    with open(path, "w") as file:
        return file.write("x")

# As root of namespaces of its own, it tries to take away what covers the folders of all runs.
UNCOVER = "import ctypes, os; c = ctypes.CDLL(None); print(c.unshare(0x10020000), c.umount2(b'/proc', 2), os.path.exists('/proc/data'))"

data = os.environ["DLAB_DATA_DIR"]
found = {
    "uncovered": subprocess.run([sys.executable, "-c", UNCOVER], capture_output=True, text=True).stdout.split(),
    "secret": os.environ.get("SECRET"),
    "neighbour": tries(os.listdir, NEIGHBOUR),
    "passwd": tries(open, "/etc/shadow"),
    "home": tries(os.listdir, "/root"),
    "tmp": sorted(os.listdir("/tmp")),
    "processes": [p for p in os.listdir("/proc") if p.isdigit()],
    "port": tries(socket.create_connection, ("127.0.0.1", PORT), 1),
    "own folder": tries(write, "left.txt"),
    "own data": tries(write, data + "/kept"),
    "system": tries(write, "/usr/left.txt"),
    "runs": tries(os.listdir, ".dlab"),
    "nodes": os.listdir(data),
}
sys.stderr.write(json.dumps(found, default=str) + chr(10))
sys.stderr.flush()
node = dlab.Node()

@node.on("echo")
def echo(msg):
    node.reply(msg, {"type": "echo_ok", "echo": msg["body"]["echo"]})

node.run()
'''


# It looks for what an earlier life left, and leaves it again: all of it, a time only, or nothing. A socket that lies in its
# own queue is held by no process, and stays until the kernel finds it.
LEAVES = '''
import contextlib, ctypes, fcntl, glob, json, os, pathlib, socket, subprocess, sys
libc = ctypes.CDLL(None, use_errno=True)
IPC_CREAT, KEY, USER_KEYRING = 0o1000, 4711, -4
number = int(os.environ["DLAB_NODE"][1:])
lock = open(sorted(glob.glob(os.path.dirname(os.__file__) + "/*.py"))[number])  # another file for each node
counted = open("/proc/net/dev").read().split("lo:")[1].split()
way = ["/tmp", *(str(folder) for folder in pathlib.Path.cwd().parents if folder.parts[:2] == ("/", "tmp"))]  # may lead home
box = os.stat("/tmp").st_ctime_ns
found = {
    "files": set(os.listdir("/tmp")) - {pathlib.Path.cwd().parts[2]},
    "a time": any(os.stat(folder).st_mtime == KEY for folder in way),
    "processes": [pid for pid in os.listdir("/proc") if pid.isdigit() and int(pid) != os.getpid()],
    "number": os.getpid() != 2,
    "shared memory": LEAVE == "all" and libc.shmget(KEY, 4096, 0) >= 0,  # who asks has left something already
    "sockets": open("/proc/net/unix").read().splitlines()[1:],
    "bytes of a network": any(int(n) for n in counted),
    "keys": LEAVE == "all" and libc.syscall(KEYCTL_SEARCH, 10, USER_KEYRING, b"user", b"left", 0) > 0,
}
try:
    fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    found["lock"] = False
except OSError:
    found["lock"] = True
life = os.environ["DLAB_DATA_DIR"] + "/life"
lives = os.path.exists(life) and int(open(life).read())
with open(life, "w") as file:
    file.write(str(lives + 1))
sys.stderr.write(json.dumps({"life": lives + 1, "box": box, "found": [what for what, left in found.items() if left]}) + chr(10))
sys.stderr.flush()
if LEAVE:
    for folder in way:
        with contextlib.suppress(OSError):
            os.utime(folder, (KEY, KEY))
if LEAVE == "all":
    open("/tmp/left", "w").write("x")
    open("/dev/shm/left", "w").write("x")
    libc.shmget(KEY, 4096, IPC_CREAT | 0o600)
    libc.syscall(ADD_KEY, b"user", b"left", b"x", 1, USER_KEYRING)
    a, b = socket.socketpair()
    c = socket.socket(socket.AF_UNIX)
    c.bind(chr(0) + "left")
    socket.send_fds(a, [b"x"], [a.fileno(), b.fileno(), c.fileno()])
    d = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    d.sendto(b"left", ("127.0.0.1", 9))
    subprocess.Popen(["sleep", "987"], start_new_session=True, env={}, pass_fds=[lock.fileno()], stdin=subprocess.DEVNULL,
                     stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
'''
CALLS = {"x86_64": (248, 250)}.get(os.uname().machine, (217, 219))  # add_key, keyctl


def log_of(folder, holds):
    """What nodes wrote to stderr."""
    for run in (folder / ".dlab/runs").glob("*.db"):
        with sqlite3.connect(run) as db:
            for text, in db.execute("SELECT text FROM readable WHERE text LIKE ?", (f"{{%{holds}%",)):
                yield json.loads(text)


def lives(where, leave):
    """What the lives of a node found; and the last words of the test."""
    folder = where / f"leaves {leave}"
    folder.mkdir()
    for path in ("core/sdk/python/dlab.py", "solutions/raft/python/raft.py"):
        (folder / pathlib.Path(path).name).write_bytes((ROOT / path).read_bytes())
    values = {"LEAVE": repr(leave), "ADD_KEY": CALLS[0], "KEYCTL_SEARCH": CALLS[1]}
    head = "".join(f"{name} = {value}\n" for name, value in values.items())
    (folder / "node.py").write_text(head + LEAVES + "import runpy\nrunpy.run_path('raft.py', run_name='__main__')\n")
    job = subprocess.run([DLAB, "test", "raft", "-t", "persist-all", "--seeds", "2" if SOAK or not leave else "1", "--keep", "--box", "--", "python3", "node.py"],
                         cwd=folder, capture_output=True, text=True)
    return list(log_of(folder, "life")), job.stdout[-2000:] + job.stderr


def passes_nothing(lives_of_nodes):
    return any(one["life"] > 1 for one in lives_of_nodes) and not any(one["found"] for one in lives_of_nodes)


def children(pid):
    return {int(child) for path in pathlib.Path(f"/proc/{pid}/task").glob("*/children") for child in path.read_text().split()}


def nothing_stays(folder):
    """After dlab was killed: no process that was its child, so no namespace and no mount either."""
    command = [DLAB, "test", "echo", "-t", "three-nodes", "--seeds", "1000", "-j", "1", "--box", "--", "python3", "node.py"]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL) as job:
        seen = poll(lambda: len(found := children(job.pid)) >= 8 and found)  # a guard, two for each box, a node
        job.kill()
    return seen and poll(lambda: not any(os.path.exists(f"/proc/{pid}") for pid in seen))


def toolchains(where):
    """A build and a node use programs from conda and rustup layouts, and see nothing else of the home folder."""
    home, work = where / "home", where / "work"
    hidden = f"test ! -e {home}/.cargo/credentials.toml -a ! -e {home}/bin && ! touch {home}/conda/x 2>/dev/null"
    files = {home / "conda/conda-meta/history": "", home / ".cargo/credentials.toml": "", home / "bin/private": "",
             home / "conda/bin/interpreter": f'#!/bin/sh\n{hidden} && exec python3 "$@"',
             home / ".cargo/bin/rustup": '#!/bin/sh\nexec "$RUSTUP_HOME/compiler"',
             home / ".rustup/compiler": "#!/bin/sh\ncp source.py node.py",
             work / "dlab.py": (ROOT / "core/sdk/python/dlab.py").read_text(),
             work / "source.py": (ROOT / "solutions/echo/python/echo.py").read_text(),
             work / "dlab.json": json.dumps({"labs": {"echo": {"build": ["rustup"], "run": ["interpreter", "node.py"]}}})}
    for path, text in files.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)
    env = {"HOME": str(home), "PATH": f"{home}/bin:{home}/.cargo/bin:/usr/bin:/bin:{home}/conda/bin"}
    return subprocess.run([DLAB, "test", "echo", "-t", "one", "--box"], cwd=work, env=env, capture_output=True, text=True)


def main():
    with tempfile.TemporaryDirectory(dir="/tmp") as below_tmp:
        short, said_first = lives(pathlib.Path(below_tmp), "a time")
        tools = toolchains(pathlib.Path(below_tmp))
    with tempfile.TemporaryDirectory(dir="/var/tmp") as where, socket.create_server(("127.0.0.1", 0)) as door:
        where = pathlib.Path(where)
        mine, other = where / "mine", where / "other"
        (mine / "sdk").mkdir(parents=True)
        other.mkdir()
        (other / "solution.py").write_text("the work of somebody else")
        (mine / "sdk/dlab.py").write_bytes((ROOT / "core/sdk/python/dlab.py").read_bytes())
        (mine / "node.py").write_text(NODE.replace("NEIGHBOUR", repr(str(other))).replace("PORT", str(door.getsockname()[1])))
        command = [DLAB, "test", "echo", "-t", "three-nodes", "--box", "--", "python3", "node.py"]
        # No toolchain from the home folder is on this PATH; toolchains() covers that case.
        job = subprocess.run(command, cwd=mine, env={**os.environ, "SECRET": "key", "PATH": "/usr/bin:/bin"}, capture_output=True, text=True)
        found = next(log_of(mine, "neighbour"))
        left = sorted(path.name for path in mine.iterdir())
        ended = nothing_stays(mine)
        (full, said), (quiet, said_too) = lives(where, "all"), lives(where, "")
    checks = {
        "a right node passes in it": job.returncode == 0,
        "no variable of whoever grades": found["secret"] is None,
        "nobody else's work": found["neighbour"] == "FileNotFoundError",
        "toolchains outside /usr work, read-only": tools.returncode == 0,
        "no passwords": found["passwd"] == "FileNotFoundError",
        "no home of whoever grades": found["home"] == "FileNotFoundError",
        "an empty /tmp": len(found["tmp"]) <= 1,  # the way to its own data, where that lies below
        "no process but its own": len(found["processes"]) <= 2,
        "no network": found["port"] not in (None, "") and "socket" not in found["port"],
        "its folder stays as it is": found["own folder"] == "OSError" and left == [".dlab", "node.py", "sdk"],
        "its data folder is its own": found["own data"] == 1 and found["nodes"] == ["kept"],
        "no file of a run, of this one neither": found["runs"] == [],
        "the system stays as it is": found["system"] == "OSError",
        "what is covered stays so": found["uncovered"] == ["0", "-1", "False"],
        "nothing stays when dlab is killed": ended,
        "nothing passes from life to life but its data": passes_nothing(full),
        "not even the time of a folder": passes_nothing(short),
        "nor where a box is used again": passes_nothing(quiet) and len({one["box"] for one in quiet}) < len(quiet) / 2,
    }
    tally.check_all(checks)
    if not all(checks.values()):
        print(job.stdout[-2000:], job.stderr[-1000:], json.dumps(found, indent=1), left, full, said, quiet, said_too, short, said_first, tools)
    tally.finish()


if __name__ == "__main__":
    main()
