# test: loss  a batch that begins with a known value is taken for a duplicate
# next: store every value of a message
# rule: 7, 1
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/broadcast/python/broadcast.py"
text = solution.read_text()
for old, new in [
    ('    learn(told, msg["src"])',
     '    if told[0] not in values:\n        learn(told, msg["src"])'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
