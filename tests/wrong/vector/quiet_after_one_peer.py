# test: use-five  stops retransmitting once any one replica has sent the same versions
# next: retransmitted
# rule: 13
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python/vector.py"
text = solution.read_text()
for old, new in [
    ('def on_versions(self, msg):\n',
     'def on_versions(self, msg):\n'
     '        if sorted(v for v, _ in msg["body"]["versions"]) == sorted(v for v, _ in self.versions):\n'
     '            self.agreed = self.versions\n'),
    ('self.telling = False\n        self.tell()\n',
     'self.telling = False\n'
     '        if getattr(self, "agreed", None) is not self.versions:\n            self.tell()\n'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
