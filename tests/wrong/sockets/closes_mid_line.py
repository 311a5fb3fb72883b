# test: byte-by-byte
# next: read() can return part of a line
# rule: 3
"""Takes a read without a newline for a broken request, and closes the connection."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python"))
import sockets


class Wrong(sockets.Client):
    def take_lines(self, data):
        super().take_lines(data)
        self.input_over = bool(self.inbuf)


sockets.Client = Wrong
sockets.main()
