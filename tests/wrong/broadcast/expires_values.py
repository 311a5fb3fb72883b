# test: partition  stops retransmitting a value after 40 s
# next: give up after many attempts
# rule: 7
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/broadcast/python/broadcast.py"
text = solution.read_text()
for old, new in [
    ('unconfirmed[peer] |= new',
     'unconfirmed[peer] |= new\n            node.timer(str((peer, new)), 40000,'),
    ('40000,',
     '40000, lambda peer=peer: unconfirmed[peer].difference_update(new))'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
