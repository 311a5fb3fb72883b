"""Prefixes that run a command with a container's restrictions."""
import ctypes
import platform
import subprocess
import sys

# Root can then neither create a sandbox nor trace other users' processes.
AS_IN_DOCKER = ["setpriv", "--bounding-set=-setfcap,-sys_admin,-sys_ptrace"]
# Runs a command under a seccomp filter that fails one system call with EPERM, as a container's profile does.
DENY = """
import ctypes, os, struct, sys
code = [(0x20, 0, 0, 0), (0x15, 0, 1, int(sys.argv[1])), (6, 0, 0, 0x50001), (6, 0, 0, 0x7fff0000)]
program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *op) for op in code))
prctl, word = ctypes.CDLL(None).prctl, ctypes.c_ulong
assert prctl(38, word(1), word(0), word(0), word(0)) == 0
assert prctl(22, word(2), struct.pack("HP", len(code), ctypes.addressof(program))) == 0
os.execv(sys.argv[2], sys.argv[2:])
"""
SYSCALLS = dict(zip(("ptrace", "seccomp", "landlock"),
                    {"x86_64": (101, 317, 444), "aarch64": (117, 277, 444)}.get(platform.machine(), (0, 0, 0))))


def without(call):
    return [sys.executable, "-c", DENY, SYSCALLS[call]] if SYSCALLS[call] else []


def has_landlock():
    """In the version that dlab needs."""
    return ctypes.CDLL(None).syscall(444, None, 0, 1) >= 3


def hide_sandbox():
    """A user namespace that may create no others stands in for a machine without the sandbox. None if it cannot."""
    prefix = ["unshare", "-Ur", "sh", "-c", 'echo 0 >/proc/sys/user/max_user_namespaces && exec "$@"', "sh"]
    return prefix if subprocess.run([*prefix, "true"], capture_output=True).returncode == 0 else None
