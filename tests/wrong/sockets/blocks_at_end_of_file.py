# test: half-close  sends the remaining output with a blocking call
# next: when it sees end of file
# rule: 8
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for right, wrong in [
    ('            self.inbuf.clear()\n\n    def take',
     '            self.inbuf.clear()\n            self.sock.setblocking(True)\n\n    def take'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
