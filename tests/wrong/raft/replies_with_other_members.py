# test: member-add  reconfigure_ok lists the leader's peers, but not the leader
# next: build its reply from the configuration
# rule: 36
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python/raft.py"
text = solution.read_text()
right = '"reconfigure_ok", "members": entry["members"]'
assert right in text
text = text.replace(right, '"reconfigure_ok", "members": [n for n in entry["members"] if n != self.node.node_id]')
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
