# test: fronts  n1 keeps the low-water mark of a front end across its restarts
# next: what it remembers of the earlier incarnation
# rule: 9
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for old, new in [
    ('    if body["key"] not in seen:\n',
     '    front, born, serial = body["key"].split("-")\n'
     '    if any(f == front and int(b) < int(born) and int(s) > int(serial) + 3\n'
     '           for f, b, s in (key.split("-") for key in seen)):\n'
     '        return\n'
     '    if body["key"] not in seen:\n'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
