# test: crash-steps  n1 saves its file after changing the counter, and again after adding the key
# next: between two file writes
# rule: 8
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for old, new in [
    ('    value += request["delta"]\n',
     '    value += request["delta"]\n    node.save("counter", {"value": value, "seen": seen})\n'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
