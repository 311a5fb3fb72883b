# test: crash  n1 saves only the last 64 keys
# next: recover both the counter and the idempotency keys
# rule: 8
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for old, new in [
    ('"seen": seen}',
     '"seen": dict(list(seen.items())[-64:])}'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
