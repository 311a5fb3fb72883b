# test: no-leaks  leaks after two of three failed sends, as it appears when some resets come early
# next: when a send fails
# rule: 11
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for right, wrong in [
    ('        client.sock.close()',
     '        kept.append(client.sock) if len(client.out) > CHUNK and next(failures) % 3 else client.sock.close()'),
    ('CHUNK = 64',
     'import itertools\nkept, failures = [], itertools.count()\nCHUNK = 64'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
