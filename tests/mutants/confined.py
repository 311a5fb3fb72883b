"""Runs one test where a broken dlab can do no harm. It is process 1 of new mount, pid and network namespaces.

usage: confined.py CPU_LIMIT WALL_LIMIT WRITABLE COMMAND...

Every file system is read-only, apart from the folder WRITABLE and empty temporary folders. These also hide the sockets
of Docker and tmux. The working directory stays visible. The last line of the output is `ENDING CPU_SECONDS`.
"""
import contextlib
import ctypes
import fcntl
import os
import signal
import socket
import struct
import sys
import time

LIBC = ctypes.CDLL(None, use_errno=True)
SYS_MOUNT_SETATTR, AT_FDCWD, AT_RECURSIVE, MOUNT_ATTR_RDONLY, MS_BIND = 442, -100, 0x8000, 1, 0x1000
SIOCSIFFLAGS, IFF_UP = 0x8914, 1
TEMPORARY = ("/tmp", "/var/tmp", "/run", "/dev/shm")


def checked(result):
    if result:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def set_read_only(path, read_only, flags=0):
    change = struct.pack("4Q", MOUNT_ATTR_RDONLY * read_only, MOUNT_ATTR_RDONLY * (not read_only), 0, 0)
    checked(LIBC.syscall(SYS_MOUNT_SETATTR, AT_FDCWD, path.encode(), flags, change, ctypes.c_size_t(len(change))))


def confine(writable):
    tree = os.getcwd()
    kept = {path: os.open(path, os.O_PATH) for path in (tree, writable)}
    set_read_only("/", True, AT_RECURSIVE)
    set_read_only("/proc", False)  # dlab's own sandbox writes uid_map
    for path in TEMPORARY:
        checked(LIBC.mount(b"tmpfs", path.encode(), b"tmpfs", 0, b"size=2g"))
    for path, descriptor in kept.items():
        os.makedirs(path, exist_ok=True)
        checked(LIBC.mount(f"/proc/self/fd/{descriptor}".encode(), path.encode(), None, MS_BIND, None))
        os.close(descriptor)
    set_read_only(writable, False)
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
    for name in "HOME", "TMPDIR":
        os.environ[name] = "/tmp"
    os.mkdir("/tmp/test")
    os.chdir("/tmp/test")


def cpu_seconds():
    """Of the namespace's processes, including those that have ended."""
    ticks = 0
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError), open(f"/proc/{pid}/stat", "rb") as stat:
            ticks += sum(map(int, stat.read().rpartition(b")")[2].split()[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


def wait_for(command, cpu_limit, wall_limit):
    deadline = time.monotonic() + wall_limit
    while time.monotonic() < deadline:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == command:
            return "failed" if status else "passed"
        if not pid and not signal.sigtimedwait([signal.SIGCHLD], 0.5) and cpu_seconds() > cpu_limit:
            return "spun"
    return "hung"


def main():
    cpu_limit, wall_limit, writable, *words = sys.argv[1:]
    if os.getpid() != 1:
        sys.exit("confined.py must be process 1 of its own namespaces")
    confine(writable)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
    command = os.posix_spawnp(words[0], words, os.environ, setpgroup=0, setsigmask=(),
                              setsigdef=(signal.SIGINT, signal.SIGPIPE, signal.SIGXFSZ))
    ending = wait_for(command, float(cpu_limit), float(wall_limit))
    print(f"\n{ending} {cpu_seconds()}")  # the kernel ends the other processes when this one exits


if __name__ == "__main__":
    main()
