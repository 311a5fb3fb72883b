# test: away  n1 keeps a key for 17 s, and its front tries for 18
# next: did n1 expire the key too early
# rule: 15
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('KEEP_MS = 25000',
     'KEEP_MS = 17000'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
