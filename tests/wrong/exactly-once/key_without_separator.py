# test: fronts  the key does not separate the incarnation from the sequence number
# next: reuse idempotency keys
# rule: 9
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for old, new in [
    ('"%s-%d-%d"',
     '"%s-%d%d"'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
