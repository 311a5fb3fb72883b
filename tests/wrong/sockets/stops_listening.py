# test: slow-reader
# next: could not connect
# rule: 8
"""Closes its listening socket when input arrives. With an argument, it waits until it has that many clients."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sockets/python"))
import sockets

CLIENTS = int(sys.argv[1]) if sys.argv[1:] else 1


def step_and_close(selector, client):
    step(selector, client)
    for key in list(selector.get_map().values()):
        if key.data is None and not client.input_over and len(selector.get_map()) > CLIENTS:
            selector.unregister(key.fileobj)
            key.fileobj.close()


step, sockets.step = sockets.step, step_and_close
sockets.main()
