# test: no-leaks  does not close a connection whose output was all sent before end of file
# next: the connection was still open
# rule: 11, 9
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for right, wrong in [
    ('        client.write()\n',
     '        if client.input_over and not client.out:\n'
     '            selector.unregister(client.sock)\n'
     '            kept.append(client.sock)\n'
     '            return\n'
     '        client.write()\n'),
    ('CHUNK = 64',
     'kept = []\nCHUNK = 64'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
