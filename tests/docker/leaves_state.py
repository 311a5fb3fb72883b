"""Logs the state that it finds, leaves state of its own, and runs a node. usage: leaves_state.py KIND NODE.py"""
import ctypes
import json
import os
import resource
import runpy
import socket
import subprocess
import sys
from pathlib import Path

FOLDERS = (os.environ["DLAB_DATA_DIR"], "/tmp", "/dev/shm")


def found():
    rows = [row for table in ("net/tcp", "sysvipc/shm") for row in Path("/proc", table).read_text().splitlines()[1:]]
    processes = [name for name in os.listdir("/proc") if name.isdigit() and int(name) not in (1, os.getpid())]
    limits = ["limit"] if resource.getrlimit(resource.RLIMIT_NOFILE)[0] == 100 else []
    return [folder for folder in FOLDERS if Path(folder, "left").exists()] + rows + processes + limits


def files():
    for folder in FOLDERS:
        Path(folder, "left").mkdir()
        Path(folder, "left/file").write_text("x")
    subprocess.Popen(["sleep", "600"], start_new_session=True, env={})


def locked_data():
    files()
    Path(FOLDERS[0], "left").chmod(0)


def locked_tmp():
    files()
    Path("/tmp/left").chmod(0)


def connection():
    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()):
        server.accept()[0].close()


def shared_memory():
    assert ctypes.CDLL(None).shmget(1, 4096, 0o1600) >= 0


def limit():
    resource.prlimit(1, resource.RLIMIT_NOFILE, (100, 100))


state = {"container": socket.gethostname(), "found": found(), "config": json.loads(os.environ.get("DLAB_CONFIG", "0"))}
print("started with", json.dumps(state), file=sys.stderr, flush=True)
globals()[sys.argv[1]]()
runpy.run_path(sys.argv[2], run_name="__main__")
