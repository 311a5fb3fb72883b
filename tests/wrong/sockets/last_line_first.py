# test: half-close  sends the last line directly, ahead of queued output
# next: append the last line to the queued output
# rule: 9, 5
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for old, new in [
    ('self.input_over = True',
     'self.input_over = True\n            try:\n                del self.inbuf[:self.sock.send(self.inbuf)]\n'
     '            except BlockingIOError:\n                pass'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
