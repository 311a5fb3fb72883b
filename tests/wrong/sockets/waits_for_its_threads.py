# test: sigterm  sys.exit() ends the main thread, and Python waits for the threads, which wait for their clients
# next: Is a thread still waiting
# rule: 14
import os
import signal
import socket
import sys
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


signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
listener = listen()
while True:
    connection, _ = listener.accept()
    threading.Thread(target=quietly, args=(connection,)).start()
