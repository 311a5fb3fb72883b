# test: crash-steps  n1 writes the value, then the keys, in two files
# next: between two file writes
# rule: 8
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('value, seen = saved["value"], saved["seen"]',
     'value, seen = saved, node.load("seen") or {}'),
    ('node.save("counter", {"value": value, "seen": seen})',
     'node.save("counter", value), node.save("seen", seen)'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
