# test: five-nodes  truncates the values from a peer to 32 bits
# next: which no client submitted
# rule: 2
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/broadcast/python/broadcast.py"
text = solution.read_text()
for right, wrong in [
    ('learn(told, msg["src"])',
     'learn([value % 2**32 for value in told], msg["src"])'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
