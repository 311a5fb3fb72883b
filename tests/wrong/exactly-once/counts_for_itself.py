# test: calm  every node has a counter of its own, as in the starter
# next: without asking n1
# rule: 1
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('if node.node_id == SERVER:',
     'if True:'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
