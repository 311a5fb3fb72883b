# test: slow-reader  backpressure also counts the incomplete line
# next: also apply to an incomplete line
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for old, new in [
    ('len(self.out) < OUT_ENOUGH',
     'len(self.inbuf) + len(self.out) < 4 * OUT_ENOUGH'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
