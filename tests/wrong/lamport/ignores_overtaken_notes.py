# test: storm  takes a reordered `note` for a duplicate
# next: it was no duplicate, so it counts too
# rule: 1, 3
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python/lamport.py"
text = solution.read_text()
for old, new in [
    ('def on_note(self, msg):\n',
     'def on_note(self, msg):\n'
     '        if msg["body"]["time"] <= self.heard.get(msg["src"], -1):\n            return\n'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
