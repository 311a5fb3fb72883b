# test: restart  the incarnation number has eight bits
# next: can two incarnations still produce the same result
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/unique-ids/python/unique-ids.py"
text = solution.read_text()
for right, wrong in [
    ('id = "%s-%d-%d" % (node.node_id, life, count)',
     'id = "%s-%d-%d" % (node.node_id, life % 2**8, count)'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
