"""The node of a lab with `server:` and `client:` (core/fabric/server_node.h).

It starts the servers, and calls the client's functions for dlab's requests. If either fails, the node exits, and dlab
ends its remaining processes."""
from __future__ import annotations

import json
import os
import signal
import socket
import sys
import threading
import time
from collections import deque
from typing import Any, Callable, NoReturn

sys.dont_write_bytecode = True
if "DLAB_PEERS" not in os.environ:
    sys.exit("a lab's servers run only in a cluster on sim or docker")

from dlab_client import CONFIG, HOST, HOSTS, NODE, Body, Error  # noqa: E402

NO_VERDICT, SERVER_CRASHED = 1, 70  # exit statuses
TIMEOUT = 0  # an error code
START_MS, POLL_S, TIMEOUT_S = 30000, 0.5, 1.0
DATA = os.environ["DLAB_DATA_DIR"]
NUMBERED = {name: f"n{number}" for number, name in enumerate(HOSTS, 0 if "n0" in HOSTS else 1)}

output = threading.RLock()
replies = os.fdopen(os.dup(1), "wb")


def send(dest: str, body: Body) -> None:
    """As "n2" even if the node has a name, because the agents on docker know only numbers."""
    line = json.dumps({"src": NUMBERED[NODE], "dest": dest, "body": body}, separators=(",", ":"), allow_nan=False)
    with output:
        replies.write(line.encode() + b"\n")
        replies.flush()


def log(text: str) -> None:
    """Hides the data folder's random name, so that a seed repeats the log too."""
    with output:
        sys.stderr.write(text.replace(DATA, "$DLAB_DATA_DIR").rstrip() + "\n")


def stop(status: int, reason: str) -> NoReturn:
    with output:
        log(reason)
        os._exit(status)


def guarded(function: Callable[..., None], *args: Any) -> None:
    try:
        function(*args)
    except BaseException as error:
        import traceback  # slow to import
        frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename != __file__]
        lines = traceback.format_list(frames) + traceback.format_exception_only(type(error), error)
        stop(NO_VERDICT, "".join(lines) + "dlab: the client crashed")


def spawn(function: Callable[..., None], *args: Any) -> None:
    threading.Thread(target=guarded, args=(function, *args), daemon=True).start()


def options(name: str) -> list[str]:
    """Without those that follow another node's --node."""
    owner, values = NODE, []
    for key, value in zip(sys.argv[1::2], sys.argv[2::2]):
        owner = value if key == "--node" else owner
        if key == name and owner == NODE:
            values.append(value)
    return values


def set_environment() -> None:
    os.environ["PATH"] = os.environ.get("PATH", os.defpath) + ":/usr/local/sbin:/usr/sbin:/sbin"
    os.environ["DLAB_HOST"] = HOST
    for name, host in HOSTS.items():
        os.environ["DLAB_HOST_" + name.replace("-", "_")] = os.environ["DLAB_HOST_" + NUMBERED[name]] = host
    os.environ["DLAB_LISTEN"] = dict(peer.split("=") for peer in os.environ["DLAB_PEERS"].split(","))[NODE]
    for folder in options("--exercise"):
        os.environ["DLAB_EXERCISE"] = os.path.abspath(os.path.join(os.environ.get("DLAB_LAB_DIR", ""), folder))
    for key, value in CONFIG.items():
        os.environ[f"DLAB_CONFIG_{key}"] = value if isinstance(value, str) else json.dumps(value)


def names_lab_file(command: str, image_folder: str) -> bool:
    """Whether it has a relative path, a module or a class that is in the lab's folder but not in the image's."""
    separators = str.maketrans(dict.fromkeys("\"'=:;&|<>()", " "))
    words = [word for word in command.translate(separators).split() if not word.startswith("/")]
    stems = {word.lstrip("./").split("/")[0].split(".")[0] for word in words}
    return any(name.split(".")[0] in stems - {""} and not os.path.exists(os.path.join(image_folder, name))
               for name in os.listdir())


def server_commands() -> list[tuple[str, str]]:
    """Each with a prefix for the shell. An image's server runs in that image's working directory, as when it is served.
    The client always runs in the lab's folder."""
    if "DLAB_LAB_DIR" not in os.environ:
        return [("", command) for command in options("--server")]
    image_folder = os.environ["DLAB_IMAGE_DIR"] = os.getcwd()
    os.chdir(os.environ["DLAB_LAB_DIR"])
    return [("" if names_lab_file(command, image_folder) else 'cd "$DLAB_IMAGE_DIR"; ', command)
            for command in options("--server")]


def shell() -> tuple[str, list[str]]:
    """The program and its first words. An image without a shell borrows one (docker/pod.h)."""
    if "DLAB_LAB_DIR" not in os.environ or os.path.exists("/bin/sh"):
        return "/bin/sh", ["sh"]
    return "/dlab-tools/ld.so", ["ld.so", "--library-path", "/dlab-tools/lib", "/dlab-tools/bin/sh"]


def load_client(path: str) -> dict[str, Any]:
    client = sys.modules["client"] = type(sys)("client")
    client.__file__ = os.path.abspath(path)
    sys.path.insert(0, os.path.dirname(client.__file__))
    with open(path, "rb") as file:
        exec(compile(file.read(), path, "exec"), vars(client))
    if "ready" not in vars(client):
        stop(NO_VERDICT, f"dlab: {path} needs a function ready()")
    return vars(client)


def data_cells(data: Body) -> dict[tuple[str, str], Body]:
    """By group and column. No cell is settled: a server may still lose what it has acknowledged."""
    cells: dict[tuple[str, str], Body] = {}
    for key, value in data.items():
        if isinstance(value, set):
            for text in sorted(map(str, value), key=lambda text: (len(text), text)):
                cells[str(key), text] = {"text": text, "tone": text}
        elif isinstance(value, dict):
            for column, item in value.items():
                cells[str(key), str(column)] = {"text": str(item), "tone": str(item)}
        else:
            cells["data", str(key)] = {"text": str(value), "tone": str(value)}
    return cells


class ServerNode:
    def __init__(self, servers: list[tuple[str, str]], client: dict[str, Any]) -> None:
        self.servers = servers
        self.client = client
        self.expected = (Error, OSError, EOFError, *client.get("UNKNOWN", ()))
        if "DLAB_SERVED" in os.environ:  # a user may store data that the lab's client cannot parse
            self.expected += (ValueError, LookupError, TypeError)
        self.ready = threading.Event()
        self.is_restart = False
        self.obstacle = "ready() did not return"
        self.state: Body = {}
        self.cells: dict[tuple[str, str], Body] = {}

    def run_server(self, prefix: str, command: str) -> None:
        reader, writer = os.pipe()
        files = [(os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0), (os.POSIX_SPAWN_DUP2, writer, 1),
                 (os.POSIX_SPAWN_DUP2, writer, 2)]
        program, words = shell()
        pid = os.posix_spawn(program, [*words, "-c", prefix + command], os.environ, file_actions=files,
                             setsigdef=[signal.SIGPIPE])
        os.close(writer)
        last: deque[str] = deque(maxlen=5)
        with open(reader, errors="replace") as lines:
            for line in lines:
                last.append(line.rstrip() + "\n")
                log(line)
        status = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
        own_log = "".join(last) if len(options("--server")) > 1 else ""  # the others' lines may have buried it
        how = f"exited with status {status}" if status else "exited, but must stay in the foreground"
        shown = command if len(command) <= 60 else command[:57] + "..."
        stop(SERVER_CRASHED if status and (self.ready.is_set() or self.is_restart) else NO_VERDICT,
             f"{own_log}dlab: the server `{shown}` {how}")

    def watch(self) -> None:
        while not self.ready.is_set() or "status" in self.client:
            time.sleep(POLL_S)
            try:
                if not self.ready.is_set() and self.client["ready"]():
                    self.ready.set()
                self.obstacle = "ready() did not return True"
                if "status" in self.client and self.ready.is_set():
                    self.report(dict(self.client["status"]()))
            except self.expected as error:
                self.obstacle = f"ready() raised {error!r}"

    def report(self, state: Body) -> None:
        cells = data_cells(state.pop("data", {}))
        if state != self.state:
            send("dlab", {**state, "type": "state"})
        for key in {**self.cells, **cells}:
            if cells.get(key) != self.cells.get(key):
                send("dlab", {"type": "show", "what": key[0], "at": key[1], **cells.get(key, {})})
        self.state, self.cells = state, cells

    def start(self) -> Body:
        """Only the first start waits: after a crash, a partition may keep a server from becoming ready."""
        marker = os.path.join(DATA, ".dlab-started")
        self.is_restart = os.path.exists(marker)
        limit_s = int((options("--start-timeout") or [str(START_MS)])[0]) / 1000
        for server in self.servers:
            spawn(self.run_server, *server)
        spawn(self.watch)
        if not self.is_restart:
            if not self.ready.wait(limit_s):
                stop(NO_VERDICT, f"dlab: the server was not ready within {limit_s:g} s (`start-timeout:` in lab.txt): "
                                 f"{self.obstacle}")
            os.mkdir(marker)
        return {"type": "init_ok"}

    def call(self, request: Body) -> Body:
        name = "on_" + request["type"]
        if name not in self.client:
            stop(NO_VERDICT, f"dlab: the client has no function {name}")
        try:
            return {"type": request["type"] + "_ok", **(self.client[name](request) or {})}
        except self.expected as error:
            return {"type": "error", "code": error.code if isinstance(error, Error) else TIMEOUT, "text": str(error)}

    def handle(self, message: Body) -> None:
        request = message["body"]
        reply = self.start() if request["type"] == "init" else self.call(request)
        send(message["src"], {**reply, "in_reply_to": request["msg_id"]})


def main() -> None:
    os.dup2(2, 1)  # so that the client can print
    sys.stdout = sys.stderr
    set_environment()
    node = ServerNode(server_commands(), load_client(options("--client")[0]))
    socket.setdefaulttimeout(node.client.get("TIMEOUT", TIMEOUT_S))
    for line in sys.stdin.buffer:
        spawn(node.handle, json.loads(line))


if __name__ == "__main__":
    guarded(main)
