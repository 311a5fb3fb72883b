# test: lost-answers  n1 keeps only the last 256 keys
# next: as long as a front end may retry
# rule: 15, 1
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for old, new in [
    ('while seen and next(iter(seen.values())) < node.now() - KEEP_MS:',
     'while len(seen) >= 256:'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
