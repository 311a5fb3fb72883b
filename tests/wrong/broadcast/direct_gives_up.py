# test: at-once  with a low latency target, it gives up on a peer after 4 s
# next: retransmit each value until it is acknowledged
# rule: 7, 13
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/broadcast/python/broadcast.py"
text = solution.read_text()
for right, wrong in [
    ('    def answer(msg):\n        if msg["body"]["type"] == "gossip_ok":',
     '    def answer(msg):\n        if msg["body"]["type"] == "gossip_ok" or direct and node.now() > stop:'),
    ('def send_values(peer, batch):\n',
     'def send_values(peer, batch):\n    stop = first.setdefault((peer, batch[0]), node.now()) + 4000\n'),
    ('values = set() ',
     'first = {}\nvalues = set() '),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
