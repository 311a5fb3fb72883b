"""Runs a command, then ends and collects every process that it left behind. usage: reaper.py COMMAND...

A daemon such as the tmux server leaves its parent, so its CPU time would be counted nowhere. This process adopts such
orphans (PR_SET_CHILD_SUBREAPER in prctl(2)), which adds their time to its own.
After Ctrl-C, or SIGTERM, which is passed on as Ctrl-C, the command has some time to clean up before it is killed.
"""
import contextlib
import ctypes
import os
import signal
import sys

PR_SET_CHILD_SUBREAPER = 36
CLEANUP_S = 40


def children():
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError), open(f"/proc/{pid}/stat", "rb") as stat:
            if int(stat.read().rpartition(b")")[2].split()[1]) == os.getpid():
                found.append(int(pid))
    return found


def wait_for(command):
    while True:
        pid, status = os.wait()
        if pid == command:
            return os.waitstatus_to_exitcode(status)


def end_leftovers():
    """Each process that ends hands its own children to this one."""
    while pids := children():
        for pid in pids:
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)


def pass_signals_to(command):
    def interrupt(number, _):
        if number == signal.SIGTERM:  # a terminal sends Ctrl-C to the command by itself
            os.kill(command, signal.SIGINT)
        signal.alarm(CLEANUP_S)
    signal.signal(signal.SIGTERM, interrupt)
    signal.signal(signal.SIGINT, interrupt)
    signal.signal(signal.SIGALRM, lambda *_: os.kill(command, signal.SIGKILL))


def main():
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    command = os.posix_spawnp(sys.argv[1], sys.argv[1:], os.environ,
                              setsigdef=(signal.SIGHUP, signal.SIGINT, signal.SIGPIPE, signal.SIGXFSZ))
    pass_signals_to(command)
    status = wait_for(command)
    signal.alarm(0)
    end_leftovers()
    return status if status >= 0 else 128 - status  # as a shell reports a signal


if __name__ == "__main__":
    sys.exit(main())
