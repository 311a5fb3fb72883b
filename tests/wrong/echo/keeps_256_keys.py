# test: long-line  copies at most 256 keys of an object
# next: return the value unchanged
# rule: 1
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/echo/python/echo.py"
text = solution.read_text()
for old, new in [
    ('    node.reply(msg,',
     '    if type(msg["body"].get("echo")) is dict:\n'
     '        msg["body"]["echo"] = dict(list(msg["body"]["echo"].items())[:256])\n    node.reply(msg,'),
]:
    assert old in text
    text = text.replace(old, new)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
