# test: partition  keeps at most 1,024 unacknowledged values for a peer
# next: Does a queue drop some
# rule: 7
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/broadcast/python/broadcast.py"
text = solution.read_text()
for old, new in [
    ('unconfirmed[peer] |= new',
     'unconfirmed[peer] = set(sorted(unconfirmed[peer] | new)[-1024:])'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
