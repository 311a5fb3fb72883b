# test: pruned  keys expire as soon as the front end has given up
# next: expire the key too early
# rule: 15
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for old, new in [
    ('KEEP_MS = 25000',
     'KEEP_MS = 18000'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
