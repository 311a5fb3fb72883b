# test: last-line  sends the incomplete last line as a C string
# next: and zero bytes
# rule: 4, 5
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for old, new in [
    ('self.out += self.inbuf  #',
     'self.out += self.inbuf.split(b"\\0")[0]  #'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
