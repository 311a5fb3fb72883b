# test: calm  takes a delta of 0 for a missing one
# next: A delta can be 0
# rule: 5
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('if type(delta) is not int:',
     'if type(delta) is not int or not delta:'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
