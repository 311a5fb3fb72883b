# test: calm  a front asks n1, does not wait, and shows what n1 said the time before
# next: before n1's response could have arrived
# rule: 1
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('life = 0\n',
     'life = 0\nlast = {"value": 0}\n'),
    ('ask({"type": "get"}, msg, lambda answer: ',
     'node.rpc(SERVER, {"type": "get"}, lambda answer: last.update(answer["body"]))\n        node.reply(msg, '),
    ('answer["value"]',
     'last["value"]'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
