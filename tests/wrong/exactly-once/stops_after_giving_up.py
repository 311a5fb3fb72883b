# test: pruned  a front end that has given up once refuses all later adds
# next: what the front end does after a timeout
# rule: 4
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('                node.reply_error(msg, 0,',
     '                node.on("add", lambda later: node.reply_error(later, 0, "n1 is down"))\n'
     '                node.reply_error(msg, 0,'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
