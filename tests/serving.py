"""A served cluster for tests: `with Server(folder, "raft-kv") as server: server.post("/write", key="x", value=5)`."""
import contextlib
import http.client
import json
import os
import re
import signal
import socket
import subprocess
import threading
import urllib.parse
from typing import NamedTuple

from harness import DLAB, run
from waiting import WAIT_S, eventually  # noqa: F401 (for the tests that serve)


class Reply(NamedTuple):
    status: int
    body: object  # the JSON value, or else the text
    node: str = None


def read_reply(connection):
    response = connection.getresponse()
    text = response.read().decode()
    is_json = response.getheader("Content-Type") == "application/json"
    return Reply(response.status, json.loads(text) if is_json else text, response.getheader("Dlab-Node"))


@contextlib.contextmanager
def reserved_port(port=0):
    """A port for dlab to listen on later, or several times. Meanwhile, the kernel gives it to no other program.

    The socket that holds it does not listen, so another with SO_REUSEADDR can still bind it by its number."""
    with socket.socket() as holder:
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("", port))
        yield holder.getsockname()[1]


def curl(command):
    """Runs a command as it was printed. The reply's body is text."""
    output = run("sh", "-c", command + " -sS --noproxy '*' -w '%{http_code}'", timeout=WAIT_S).stdout
    return Reply(int(output[-3:]), output[:-3])


class Client:
    def __init__(self, port):
        self.port = int(port)

    def connect(self):
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=WAIT_S)

    def begin(self, method, path, body=None, headers=None):
        """Sends a request, and returns the connection for read_reply."""
        connection = self.connect()
        connection.request(method, path, body, headers or {})
        return connection

    def request(self, method, path, body=None, headers=None):
        with contextlib.closing(self.begin(method, path, body, headers)) as connection:
            return read_reply(connection)

    def post(self, path, /, **fields):
        return self.request("POST", path, json.dumps(fields))


class Server(Client):
    """`dlab run --serve WORDS...` on a free port. `commands` are the curl commands that it has printed."""
    RUN = DLAB, "run", "--serve", "--port", "0"

    def __init__(self, folder, *words, env=None, prefix=()):
        self.process = subprocess.Popen([*prefix, *self.RUN, *map(str, words)], cwd=folder,
                                        env={**os.environ, **(env or {})}, stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8")
        self.lines, self.has_ended, self.changed = [], False, threading.Condition()
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()
        try:
            self.wait_until_serving()
        except AssertionError:
            self.stop()
            raise
        self.commands = re.findall(r"^  (curl .*)", self.output, re.M)

    def wait_until_serving(self):
        super().__init__(self.wait(r"Serving on http://localhost:(\d+)")[1])
        self.wait("^Messages between nodes")

    def read(self):
        for line in self.process.stdout:
            with self.changed:
                self.lines.append(line)
                self.changed.notify_all()
        with self.changed:
            self.has_ended = True
            self.changed.notify_all()

    @property
    def output(self):
        return "".join(self.lines)

    def wait(self, pattern, since=0):
        """Until the output matches, from line number `since` on."""
        def search():
            return re.search(pattern, "".join(self.lines[since:]), re.M)

        with self.changed:
            self.changed.wait_for(lambda: self.has_ended or search(), WAIT_S)
        assert search(), f"expected {pattern}:\n{self.output[-4000:]}"
        return search()

    def type(self, *lines):
        """Returns what the commands print, once they have been carried out."""
        since = len(self.lines)
        print(*lines, "state", sep="\n", file=self.process.stdin, flush=True)
        found = self.wait(r"^[\d.]+ s$", since)
        return found.string[:found.start()]

    @contextlib.contextmanager
    def suspended(self):
        """To a client, it is as if its packets vanished."""
        self.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def stop(self):
        """Returns the exit status."""
        self.process.terminate()
        self.process.wait(WAIT_S)
        self.reader.join()
        self.process.stdin.close()
        self.process.stdout.close()
        return self.process.returncode

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        self.stop()


class SocketServers(Server):
    """The same with --sockets. `ports` has each node's port, by its name."""

    def __init__(self, folder, nodes, *words):
        self.nodes = nodes
        super().__init__(folder, "--sockets", "-n", nodes, *words)

    def wait_until_serving(self):
        self.ports = {f"n{k}": int(self.wait(rf"^  n{k} +localhost:(\d+)")[1]) for k in range(1, self.nodes + 1)}


class Visitor(Client):
    """Someone who has the address of a shared run, and asks as the page does."""

    def __init__(self, url, name, source="127.0.0.1"):
        address = urllib.parse.urlsplit(url)
        super().__init__(address.port)
        self.prefix, self.name, self.source = address.path.rstrip("/"), str(name), source

    def connect(self):
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=WAIT_S, source_address=(self.source, 0))

    def begin(self, method, path, body=None, headers=None):
        return super().begin(method, self.prefix + path, body, {"Dlab-Visitor": self.name, **(headers or {})})

    def state(self):
        return self.request("GET", "/page/state")


class SharedServer(Server):
    """The same with --share. `url` is its address on loopback."""

    def __init__(self, folder, *words, **options):
        super().__init__(folder, "--share", *words, **options)

    def wait_until_serving(self):
        self.public_url = self.wait(r"^Sharing on (\S+)")[1]
        self.url, port = self.wait(r"^On this machine: (http://localhost:(\d+)\S+)").groups()
        self.port = int(port)
