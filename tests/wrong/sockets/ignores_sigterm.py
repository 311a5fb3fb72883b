# test: sigterm
# next: do after SIGTERM
# rule: 14
"""Ignores SIGTERM."""
import os
import signal
import socket
import threading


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


signal.signal(signal.SIGTERM, signal.SIG_IGN)
listener = listen()
while True:
    connection, _ = listener.accept()
    threading.Thread(target=quietly, args=(connection,), daemon=True).start()
