# test: sigterm  on SIGTERM, it first sends all output, even to a client that does not read
# next: in recv() or send()
# rule: 14
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for right, wrong in [
    ('lambda *_: sys.exit(0)',
     'lambda *_: drain(selector)'),
    ('def main():',
     'def drain(selector):\n    for key in selector.get_map().values():\n        if key.data:\n'
     '            key.fileobj.setblocking(True)\n            key.data.write()\n    sys.exit(0)\ndef main():'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
