"""Records a real client's conversation as an input of fuzz_packets, which test_decode_clients also reads.

    record_packets.py FILE PORT COMMAND...

The server listens on loopback at PORT. `{port}` in the command is the port of a relay to it. The connection with the
most bytes is kept.
"""
import selectors
import socket
import subprocess
import sys
from contextlib import suppress

path, port, *command = sys.argv[1:]
listener = socket.create_server(("127.0.0.1", 0))
client = subprocess.Popen([word.replace("{port}", str(listener.getsockname()[1])) for word in command])
sockets = selectors.DefaultSelector()
sockets.register(listener, selectors.EVENT_READ)
recordings = []
while (ready := sockets.select(0.1)) or client.poll() is None:
    for key, _ in ready:
        if key.fileobj is listener:
            ends = listener.accept()[0], socket.create_connection(("127.0.0.1", int(port)))
            recordings.append(bytearray())
            for side in (0, 1):
                sockets.register(ends[side], selectors.EVENT_READ, (side, ends[1 - side], recordings[-1]))
            continue
        side, peer, recording = key.data
        try:
            data = key.fileobj.recv(65535)
            peer.sendall(data)
        except OSError:
            data = b""
        if data:
            recording += bytes([side]) + len(data).to_bytes(2, "big") + data
        else:
            sockets.unregister(key.fileobj)
            with suppress(OSError):
                peer.shutdown(socket.SHUT_WR)
with open(path, "wb") as file:
    file.write(max(recordings, key=len))
