# part: forget
"""n1 saves its keys without their times. After a restart all count as new: it keeps them longer than it must."""
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for old, new in [
    ('"seen": seen}',
     '"seen": list(seen)}'),
    ('saved["seen"]',
     'dict.fromkeys(saved["seen"], node.now())'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"))
