# test: crash-steps  n1 writes the keys, then the value, in two files
# next: between two file writes
# rule: 8
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('saved = node.load("counter")',
     'saved = node.load("seen")'),
    ('value, seen = saved["value"], saved["seen"]',
     'value, seen = node.load("counter") or 0, saved'),
    ('node.save("counter", {"value": value, "seen": seen})',
     'node.save("seen", seen), node.save("counter", value)'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
