# test: away  a front that has heard nothing for 18 s answers a read with what it heard last
# next: before n1's response could have arrived
# rule: 1
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('life = 0\n',
     'life = 0\nlast = {"value": 0}\n'),
    ('show(request, "done", settled=True)',
     'last.update(answer["body"])'),
    ('node.reply_error(msg, 0,',
     'node.reply(msg, make_reply(last)) if request["type"] == "get" else node.reply_error(msg, 0,'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
