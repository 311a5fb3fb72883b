# test: last-line  keeps reading after end of file, and never blocks again
# next: returns 0 at end of file
# rule: 5
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for old, new in [
    ('            self.input_over = True\n',
     ''),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
