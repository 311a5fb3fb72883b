# test: store-get  a node without the value names no contacts in its reply to find_value
# next: name closer nodes
# rule: 18
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python/kademlia.py"
text = solution.read_text()
old, new = 'elif kind != "ping":', 'elif kind == "find_node":'
assert old in text
exec(compile(text.replace(old, new), solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
