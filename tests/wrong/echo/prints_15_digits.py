# test: unicode  prints numbers with 15 digits
# next: A double can need 17 digits
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/echo/python/echo.py"
text = solution.read_text()
for old, new in [
    ('    node.reply(msg,',
     '    if type(msg["body"].get("echo")) is float:\n'
     '        msg["body"]["echo"] = float("%.15g" % msg["body"]["echo"])\n    node.reply(msg,'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
