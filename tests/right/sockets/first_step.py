# part: one-line
"""The starter after the steps Collect and Answer of the guide."""
import os
import socket


def listen_on(address):
    """Gives a listening socket for an address like 127.0.0.1:4711."""
    host, port = address.rsplit(":", 1)
    listener = socket.socket()
    listener.bind((host, int(port)))
    listener.listen()
    return listener


def serve(conn):
    buffer = b""
    while True:
        data = conn.recv(65536)  # some bytes: a part of a line, or several lines
        if not data:  # the client sends no more
            break
        buffer += data
        while b"\n" in buffer:
            line, buffer = buffer.split(b"\n", 1)
            conn.sendall(line + b"\n")


def main():
    listener = listen_on(os.environ["DLAB_LISTEN"])
    while True:
        conn, _ = listener.accept()
        serve(conn)
        conn.close()


if __name__ == "__main__":
    main()
