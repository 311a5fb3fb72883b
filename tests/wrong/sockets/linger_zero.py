# test: last-line  sets SO_LINGER to 0, so close() resets the connection
# next: SO_LINGER
# rule: 5
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for old, new in [
    ('import sys',
     'import struct\nimport sys'),
    ('sock.setblocking(False)',
     'sock.setblocking(False)\n'
     '        sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
