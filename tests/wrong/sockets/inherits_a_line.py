# test: storm
# next: kernel reuses descriptor numbers
# rule: 7
"""Keeps unfinished lines by descriptor, and forgets to clear one when a client is reset: the next one with it inherits it."""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python"))
import sockets

UNFINISHED = {}


class Client(sockets.Client):
    def __init__(self, sock):
        super().__init__(sock)
        self.inbuf = UNFINISHED.setdefault(sock.fileno(), bytearray())


sockets.Client = Client
sockets.main()
