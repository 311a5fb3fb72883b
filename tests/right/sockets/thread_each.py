"""A thread for each client, in calls that wait; it listens on every address."""
import contextlib, os, signal, socket, threading


def serve(conn):
    rest = b""
    with conn, contextlib.suppress(OSError):
        while data := conn.recv(65536):
            lines, newline, rest = (rest + data).rpartition(b"\n")
            conn.sendall(lines + newline)
        conn.sendall(rest)


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
listener = socket.create_server(("", int(os.environ["DLAB_LISTEN"].rsplit(":", 1)[1])), backlog=512)
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
