# test: pruned  n1 always reports a table of 0 keys, whose accents are escaped in its file but not in messages
# next: n1 reported 0 keys
# rule: 14
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for old, new in [
    ('"table": len(seen)',
     '"table": 0'),
    ('"%s-%d-%d"',
     '"%s·%d·%d"'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
