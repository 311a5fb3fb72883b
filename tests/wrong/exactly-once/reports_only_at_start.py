# test: pruned  n1 reports its table only before it loads it, and never expires a key
# next: wherever it adds or deletes a key
# rule: 14
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for old, new in [
    ('KEEP_MS = 25000',
     'KEEP_MS = 10**9'),
    ('node.state({"value": value, "table": len(seen)})',
     'pass'),
    ('    if saved:\n',
     '    node.state({"table": 0})\n    if saved:\n'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
