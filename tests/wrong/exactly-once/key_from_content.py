# test: calm  the key is made of who asks and how much
# next: can two different adds have the same key
# rule: 1
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('"%s-%d-%d" % (node.node_id, life, number)',
     '"%s-%d" % (msg["src"], delta)'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
