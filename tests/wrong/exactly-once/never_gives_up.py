# test: away  a front tries for 90 s, and n1 has forgotten the key by then
# next: as long as a front end may retry
# rule: 15
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('TRY_MS = 18000',
     'TRY_MS = 90000'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
