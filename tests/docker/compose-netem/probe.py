"""Without arguments, echoes datagrams. Otherwise it measures the round trip to each address once, and exits."""
import contextlib
import socket
import sys
import time

PORT, COUNT, PAUSE_S, QUIET_S = 9000, 100, 0.02, 5


def wait_for_server(udp, address):
    while True:
        udp.sendto(b"hello", (address, PORT))
        with contextlib.suppress(TimeoutError):
            return udp.recv(100)


def measure(udp, address):
    times, sent, due = [], 0, time.monotonic()
    while (now := time.monotonic()) < due + QUIET_S or sent < COUNT:
        if sent < COUNT and now >= due:
            udp.sendto(str(now).encode(), (address, PORT))
            sent, due = sent + 1, now + PAUSE_S
        with contextlib.suppress(TimeoutError, ValueError):
            began = float(udp.recv(100))
            times.append(time.monotonic() - began)
    print(f"measured {address}: {COUNT - len(times)} lost, fastest {int(1000 * min(times))} ms")


with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as own:
    own.bind(("", PORT))
    while not sys.argv[1:]:
        own.sendto(*own.recvfrom(100))
    own.settimeout(PAUSE_S)
    for server in sys.argv[1:]:
        wait_for_server(own, server)
        measure(own, server)
