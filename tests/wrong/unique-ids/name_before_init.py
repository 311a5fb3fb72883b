# test: three-nodes  reads its name when the program begins: then it is still empty
# next: something unique to each node
# rule: 1
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/unique-ids/python/unique-ids.py"
text = solution.read_text()
for right, wrong in [
    ('life = None',
     'life = None\nme = node.node_id'),
    ('(node.node_id, life',
     '(me, life'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
