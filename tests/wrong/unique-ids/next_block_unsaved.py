# test: restart  starts a new incarnation after 1,000 IDs, and saves it one ID late
# next: saved before it is used
# rule: 5
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/unique-ids/python/unique-ids.py"
text = solution.read_text()
for old, new in [
    ('    global count\n    count += 1\n',
     '    global count, life\n    if count == 1 and life != node.load("life"):\n        node.save("life", life)\n'
     '    if count == 1000:\n        life, count = life + 1, 0\n    count += 1\n'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
