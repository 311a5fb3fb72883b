"""A service of the test project. usage: peer.py [PEER...]

It keeps sending its NAME to each peer by unicast, and to everyone by broadcast and multicast. It logs the first
datagram of each kind from each sender, and answers over HTTP on ports 8000 and 8001:

    /heard       the number of datagrams so far, by "SENDER KIND"; and of its own rounds of sending
    /ask/HOST    what that host answers to /name
    /exit        it exits with status 3
"""
import collections
import contextlib
import json
import os
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

NAME = os.environ.get("NAME") or socket.gethostname()
GROUP, UDP_PORT, ROUND_S = "239.1.2.3", 9000, 0.1
counts = collections.Counter()


def send_rounds(udp):
    targets = [*((peer, "unicast") for peer in sys.argv[1:]), ("255.255.255.255", "broadcast"), (GROUP, "multicast")]
    while True:
        for host, kind in targets:
            with contextlib.suppress(OSError):
                udp.sendto(f"{NAME} {kind}".encode(), (host, UDP_PORT))
        counts["rounds"] += 1
        time.sleep(ROUND_S)


def receive(udp):
    while True:
        text = udp.recv(100).decode()
        if text not in counts and not text.startswith(f"{NAME} "):
            print("heard", text)
        counts[text] += 1


def ask(host):
    try:
        with socket.create_connection((host, 8000), 5) as peer:
            peer.sendall(b"GET /name HTTP/1.0\r\n\r\n")
            return json.loads(peer.makefile().read().partition("\n\n")[2])
    except OSError as error:
        return {"error": str(error)}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/exit":
            os._exit(3)
        if self.path.startswith("/ask/"):
            answer = ask(self.path.removeprefix("/ask/"))
        elif self.path == "/heard":
            answer = dict(counts)
        else:
            answer = {"name": NAME, "host": socket.gethostname(), "port": self.server.server_port,
                      "greeting": os.environ.get("GREETING")}
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    def log_message(self, *_):
        pass


udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
udp.bind(("", UDP_PORT))
udp.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(GROUP) + socket.inet_aton("0.0.0.0"))
servers = [ThreadingHTTPServer(("", port), Handler) for port in (8000, 8001)]
print("listening", file=sys.stderr)
for work, arguments in (send_rounds, [udp]), (receive, [udp]), (servers[1].serve_forever, []):
    threading.Thread(target=work, args=arguments, daemon=True).start()
servers[0].serve_forever()
