#!/usr/bin/env python3
"""`dlab run --sockets --serve`: a user's own client reaches each node. tests/docker/capture.py serves an image."""
import contextlib
import os
import shutil
import signal
import socket
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import DLAB, main, run, soak_only
from own_lab_fixtures import LabCase
from serving import WAIT_S, SocketServers, reserved_port
from tmux_terminal import Terminal
from waiting import eventually

ECHO = """
import os, shutil, socketserver, sys
class Echo(socketserver.StreamRequestHandler):
    rbufsize = 0
    def handle(self):
        shutil.copyfileobj(self.rfile, self.wfile)
host, port = (sys.argv[1:] or [os.environ["DLAB_LISTEN"]])[0].split(":")
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((host, int(port)), Echo).serve_forever()
"""


def exchange(port, data):
    """Returns all that the node sends until it closes the connection."""
    with socket.create_connection(("127.0.0.1", port), WAIT_S) as link, ThreadPoolExecutor(1) as sender:
        sent = sender.submit(lambda: (link.sendall(data), link.shutdown(socket.SHUT_WR)))
        with link.makefile("rb") as reader:
            received = reader.read()
        sent.result()
        return received


@contextlib.contextmanager
def taken_port_after_a_free_one():
    """The kernel cannot choose a pair, and any port may still be held by another program's closed connection."""
    with contextlib.ExitStack() as held:
        while True:
            port = held.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
            with contextlib.suppress(OSError):
                held.enter_context(reserved_port(port - 1))
                break
        yield port


def repeat_until(expected, *command):
    eventually(lambda: expected in run(*command, status=None), lambda: f"{expected}: {run(*command, status=None)}")


class OwnClient(LabCase):
    def test_bytes_pass_unchanged_and_the_port_survives_a_restart(self):
        self.write("echo.py", ECHO)
        for words in ("-f proc -- python3 echo.py", "-f sim -- python3 echo.py",
                      "-f sim --listen 9000 -- python3 echo.py :9000"):
            with self.subTest(words), SocketServers(self.work, 2, "--store", "run.db", *words.split()) as cluster:
                self.assertEqual(exchange(cluster.ports["n2"], b"SET x 7\n"), b"SET x 7\n")
                cluster.type("kill n2", "go 200")
                self.assertRaises(OSError, exchange, cluster.ports["n2"], b"anyone?")
                cluster.type("start n2")
                repeat_until("again", "python3", "-c", "import socket; s = socket.create_connection(('127.0.0.1', "
                             f"{cluster.ports['n2']})); s.send(b'AGAIN'); print(s.recv(9).lower())")
                large = os.urandom(1 << 20)
                self.assertTrue(exchange(cluster.ports["n1"], large) == large)
                self.assertEqual(cluster.stop(), 0)
                self.assertRegex(self.dlab("replay run.db"), r"(?s)c1: SET x 7.*c1: SET x 7.*refuse connection")
        self.assertIn("cannot be repeated", self.says("run --from run.db -- true", status=2))
        for view in "export run.db --as svg", "export run.db --as mermaid", "open run.db --keys 2g --still -":
            self.assertIn("SET x 7", self.dlab(view))

    def test_save_says_what_it_omits(self):
        self.write("echo.py", ECHO)
        words = "-f sim --listen 9000 -- python3 echo.py :9000".split()
        notice = "omits your own client's traffic, --listen"
        with SocketServers(self.work, 2, *words) as cluster:
            self.assertIn(notice, cluster.type("isolate n2", "save a.scenario"))
        with contextlib.closing(Terminal(self.work / "tmux")) as terminal:
            terminal.start(self.work, [DLAB, "run", "--sockets", "--serve", "--port", "0", "--watch", *words], 100, 28)
            terminal.wait("n1 on localhost")
            terminal.press("I", "S", "Enter")
            terminal.wait(notice)

    def test_a_stack_trace_is_readable(self):
        line = "at " + "package." * 20 + "Main"
        self.write("echo.py", f"print('\\t{line}', flush=True)" + ECHO)
        with SocketServers(self.work, 1, "-f", "sim", "--", "python3", "echo.py") as cluster:
            cluster.wait(f"log: +{line}$")

    def test_ctrl_c_ends_the_wait_for_a_port(self):
        command = [DLAB, *"run --sockets --serve --port 0 -n 1 -- sh -c".split(), "touch started; exec sleep 99"]
        with subprocess.Popen(command, cwd=self.work, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                              preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as process:
            eventually((self.work / "started").exists)
            process.send_signal(signal.SIGINT)
            self.assertEqual(process.wait(WAIT_S), -signal.SIGINT)

    def test_mistakes(self):
        self.assertIn("requires --sockets --serve", self.says("run --listen 80 -- true", status=2))
        self.assertIn("share one address", self.says("run --sockets --serve --listen 80 -- true", status=2))
        self.assertIn("choose a lower one", self.says("run --sockets --serve --port 65534 -- true", status=3))
        self.assertIn("listens on port 80",
                      self.says("run --sockets --serve --port 0 -f sim --listen 80 -- sleep 99", status=1))
        with taken_port_after_a_free_one() as port:
            self.assertIn(f"port {port} is already in use",
                          self.says(f"run --sockets --serve --port {port - 1} -- true", status=3))


@soak_only
class CaseStudies(LabCase):
    """Set FABRIC=docker to run them in containers."""

    def serve(self, lab):
        return SocketServers(self.work, 3, lab, "--fabric", os.environ.get("FABRIC", "sim"))

    def survive_faults(self, cluster, client, write, read):
        """n3 misses a write behind a partition, and has it after the heal and after a restart."""
        repeat_until("OK", *client("n1"), write, "x", "before")
        repeat_until("before", *client("n3"), *read)
        cluster.type("isolate n3", "go 100")
        repeat_until("OK", *client("n1"), write, "x", "after")
        repeat_until("before", *client("n3"), *read)
        cluster.type("heal")
        repeat_until("after", *client("n3"), *read)
        cluster.type("kill n3", "go 200", "start n3")
        repeat_until("after", *client("n3"), *read)

    @unittest.skipUnless(shutil.which("redis-server"), "needs redis-server")
    def test_redis_cli(self):
        with self.serve("redis-sentinel") as cluster:
            repeat_until("1", "redis-cli", "-p", str(cluster.ports["n1"]), "sadd", "elements", "not a number")
            self.survive_faults(cluster, lambda node: ["redis-cli", "-p", str(cluster.ports[node])], "set",
                                ["get", "x"])
            cluster.wait(r"c\d+ +> n1 +set x after")

    @unittest.skipUnless(shutil.which("etcd") and shutil.which("etcdctl"), "needs etcd-server and etcd-client")
    def test_etcdctl(self):
        with self.serve("etcd-server") as cluster:
            self.survive_faults(cluster, lambda node: ["etcdctl", f"--endpoints=127.0.0.1:{cluster.ports[node]}"],
                                "put", ["get", "x", "--consistency=s"])
            cluster.wait(r'c\d+ +> n1 +Put 1="x" 2="after"')
            self.assertIn("your own client has connected", " ".join(cluster.output.split()))


if __name__ == "__main__":
    main()
