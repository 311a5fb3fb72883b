# test: away  a front that has heard nothing for 18 s says add_ok
# next: acknowledged the add
# rule: 1
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('node.reply_error(msg, 0, "no reply from " + SERVER)',
     'node.reply(msg, {"type": "add_ok"}) if "key" in request else None'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"))
