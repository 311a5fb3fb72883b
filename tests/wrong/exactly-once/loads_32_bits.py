# test: crash  reads the saved counter as a 32-bit integer
# next: 64-bit integers
# rule: 8
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/exactly-once/python/exactly-once.py"
text = solution.read_text()
for right, wrong in [
    ('saved["value"], saved["seen"]',
     'saved["value"] % 2**32, saved["seen"]'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
