# test: many-clients
# next: do not let one client block the others
# rule: 6
"""Serves one client until it leaves; the others wait in the backlog."""
import os
import signal
import socket


def listen():
    host, port = os.environ["DLAB_LISTEN"].rsplit(":", 1)
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((host, int(port)))
    listener.listen(512)
    return listener


def serve(conn):
    rest = b""
    with conn:
        while True:
            data = conn.recv(65536)
            if not data:
                break
            lines = (rest + data).split(b"\n")
            rest = lines.pop()
            for line in lines:
                conn.sendall(line + b"\n")
        conn.sendall(rest)


def quietly(conn):
    try:
        serve(conn)
    except OSError:
        pass


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
listener = listen()
while True:
    connection, _ = listener.accept()
    quietly(connection)
