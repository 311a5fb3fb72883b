# test: pruned  n1 saves its keys without their times: after a restart all of them seem old
# next: recover the age of each key
# rule: 15
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('"seen": seen}',
     '"seen": list(seen)}'),
    ('saved["seen"]',
     'dict.fromkeys(saved["seen"], 0)'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
