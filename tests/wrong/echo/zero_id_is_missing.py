# test: ids-out-of-order  takes msg_id 0 for a missing msg_id
# next: A msg_id can be 0
# rule: 2
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/echo/python/echo.py"
text = solution.read_text()
for old, new in [
    ('    node.reply(msg,',
     '    if msg["body"].get("msg_id"):\n        node.reply(msg,'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
