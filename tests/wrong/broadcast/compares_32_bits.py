# test: one-node  takes values with the same low 32 bits for duplicates
# next: does not return it itself
# rule: 3, 2
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/broadcast/python/broadcast.py"
text = solution.read_text()
for old, new in [
    ('if value not in values:',
     'if all((value - known) % 2**32 for known in values):'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
