# test: no-leaks  closes all connections after 30 s without an event
# next: a timeout or cleanup that closed this connection
# skipped on proc: an idle time of over a minute
# rule: 12
import pathlib

solution = pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python/sockets.py"
text = solution.read_text()
for right, wrong in [
    ('        for key, _ in selector.select():',
     '        for key, _ in selector.select(30) or close_all(selector):'),
    ('def main():',
     'def close_all(selector):\n    for key in selector.get_map().values():\n'
     '        key.data and key.fileobj.shutdown(socket.SHUT_RDWR)\n    return []\ndef main():'),
]:
    assert right in text
    text = text.replace(right, wrong)
exec(compile(text, solution, "exec"), {"__file__": str(solution), "__name__": "__main__"})
