# test: no-leaks  forgets the descriptor of a client that leaves output behind
# next: when a send fails
# rule: 11
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for right, wrong in [
    ('        client.sock.close()',
     '        kept.append(client.sock) if len(client.out) > CHUNK else client.sock.close()'),
    ('CHUNK = 64',
     'kept = []\nCHUNK = 64'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
