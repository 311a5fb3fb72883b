"""Runs a command with empty temporary folders, and prints each process, file and IPC object that it leaves.

usage: unshare --mount --ipc python3 leftovers.py finish|interrupt COMMAND...
`interrupt` presses Ctrl-C once a lab's server is ready. Other programs on the machine cannot affect the result.
"""
import ctypes
import os
import signal
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from waiting import poll

ROOT = Path(__file__).resolve().parents[2]
TEMPORARY = ("/tmp", "/var/tmp", "/dev/shm")
PR_SET_CHILD_SUBREAPER = 36
WAIT_S, EXIT_S = 600, 60


def empty_temporary_folders(kept):
    handles = {folder: os.open(folder, os.O_RDONLY) for folder in kept}
    for folder in TEMPORARY:
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", folder], check=True)
    for folder, handle in handles.items():
        os.makedirs(folder, exist_ok=True)
        subprocess.run(["mount", "--no-canonicalize", "--bind", f"/proc/{os.getpid()}/fd/{handle}", folder], check=True)


def files(kept):
    found = set()
    for top in (*TEMPORARY, os.environ["HOME"], ROOT / "stages"):
        for folder, folders, names in os.walk(top):
            folders[:] = [name for name in folders if Path(folder, name) not in kept]
            found.update(os.path.join(folder, name) for name in (*folders, *names))
    return found


def ipc_objects():
    return [f"System V {kind}: {line}" for kind in ("shm", "sem", "msg")
            for line in Path("/proc/sysvipc", kind).read_text().splitlines()[1:]]


def reap_children():
    """True if none is left."""
    try:
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass
    except ChildProcessError:
        return True
    return False


def processes():
    """Every orphan has become a child of this process. One that was just killed gets time to exit."""
    if poll(reap_children, EXIT_S):
        return []
    pids = Path(f"/proc/self/task/{os.getpid()}/children").read_text().split()
    left = [f"process {Path('/proc', pid, 'cmdline').read_text()!r}" for pid in pids]
    for pid in pids:
        os.kill(int(pid), signal.SIGKILL)
    return left


def interrupt(child, kept):
    def is_ready():
        assert child.poll() is None, "it ended before a server was ready"
        return any(path.endswith("/.dlab-started") for path in files(kept))

    assert poll(is_ready, WAIT_S), "no server became ready"
    os.killpg(child.pid, signal.SIGINT)


def main(how, *command):
    work = Path.cwd()
    kept = {ROOT, work, Path(command[0]).parent}
    empty_temporary_folders(sorted({*kept, Path(os.environ["HOME"])}))
    os.environ.pop("TMPDIR", None)
    signal.signal(signal.SIGINT, signal.default_int_handler)  # a background job would pass on SIG_IGN
    assert ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
    before = files(kept)
    child = subprocess.Popen(command, cwd=work, stdout=sys.stderr, start_new_session=True)
    if how == "interrupt":
        interrupt(child, kept)
    status = child.wait(WAIT_S)
    assert (status == 0) == (how == "finish"), f"exit status {status}"
    for leftover in (*processes(), *sorted(files(kept) - before), *ipc_objects()):
        print(leftover)


if __name__ == "__main__":
    main(*sys.argv[1:])
