# test: restart
# next: Set SO_REUSEADDR
# rule: 13
"""Binds without SO_REUSEADDR."""
import os
import signal
import socket
import threading


def listen():
    host, port = os.environ["DLAB_LISTEN"].rsplit(":", 1)
    listener = socket.socket()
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
    threading.Thread(target=quietly, args=(connection,), daemon=True).start()
