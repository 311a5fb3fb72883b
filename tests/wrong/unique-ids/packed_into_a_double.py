# test: restart  packs its ID into 64 bits, and sends it as a double
# next: exceeds 2^53
# rule: 1, 5
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/unique-ids/python/unique-ids.py"
text = solution.read_text()
for old, new in [
    ('"id": id',
     '"id": float(life << 48 | int(node.node_id[1:]) << 40 | count)'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
