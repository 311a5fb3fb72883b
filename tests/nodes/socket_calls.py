"""What the calls of TCP and UDP do, case by case, each on a line. On sim it must say what it says with the real kernel.

usage: socket_calls.py FILE     writes there; under dlab it then listens, as a node must"""
import ctypes, errno, os, select, signal, socket, struct, sys, threading
from socket import MSG_DONTWAIT, MSG_PEEK, MSG_WAITALL, SHUT_RDWR, SHUT_WR, SOCK_DGRAM, SOL_SOCKET

HERE = ("127.0.0.1", 0)
MUCH = bytes(range(251)) * 40000


def tried(call, *arguments):
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def until(sock, events):
    """For 0: until it is broken."""
    poll = select.poll()
    poll.register(sock, events)
    assert poll.poll(20000)


def pair():
    with socket.create_server(HERE) as listener:
        return socket.create_connection(listener.getsockname()), listener.accept()[0]


def bound(kind=socket.SOCK_STREAM):
    sock = socket.socket(type=kind)
    sock.bind(HERE)
    return sock


def names():
    listener = socket.create_server(("", 0))
    a = socket.create_connection(("127.0.0.7", listener.getsockname()[1]))
    b, who = listener.accept()
    return listener.getsockname()[0], b.getsockname()[0], who == a.getsockname() == b.getpeername(), who[0], b.get_inheritable()


def unconnected():
    a = socket.socket()
    return a.getsockname(), tried(a.getpeername), tried(a.recv, 1), tried(a.send, b"x"), tried(a.accept)


def addresses_in_use():
    listener, a = socket.create_server(HERE), socket.socket()
    return (tried(socket.create_server, listener.getsockname()), tried(a.bind, ("", listener.getsockname()[1])),
            tried(a.bind, ("192.0.2.1", 0)), tried(listener.bind, HERE), tried(bound(SOCK_DGRAM).listen))


def time_wait():
    a, b = pair()
    at = b.getsockname()
    b.close()
    a.recv(1)
    a.close()
    return tried(socket.socket().bind, at), socket.create_server(at).getsockname() == at


def refused_and_tried_again():
    later, a = bound(), socket.socket()
    first = tried(a.connect, later.getsockname())
    later.listen()
    return first, a.connect(later.getsockname()), a.send(b"x"), later.accept()[0].recv(9)


def connects_without_waiting():
    for there in (socket.create_server(HERE), bound()):
        a = socket.socket()
        a.setblocking(False)
        yield tried(a.connect, there.getsockname())
        until(a, select.POLLOUT)
        yield [a.getsockopt(SOL_SOCKET, socket.SO_ERROR) for _ in range(2)], tried(a.send, b"x")


def half_close():
    a, b = pair()
    a.send(b"ask")
    a.shutdown(SHUT_WR)
    return b.recv(9), b.recv(9), b.send(b"answer"), a.recvfrom(9), tried(a.send, b"x")


def reset_by_linger():
    a, b = pair()
    a.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    a.close()
    return tried(b.recv, 9), tried(b.recv, 9), tried(b.send, b"x")


def reset_by_what_is_unread():
    a, b = pair()
    b.send(b"x")
    until(a, select.POLLIN)
    a.close()
    until(b, 0)
    return tried(b.send, b"x"), tried(b.send, b"x"), tried(b.recv, 9)


def writes_to_who_has_left():
    signals = []
    signal.signal(signal.SIGPIPE, lambda *_: signals.append(1))
    a, b = pair()
    a.close()
    return b.recv(9), b.send(b"x"), until(b, 0), tried(b.send, b"x"), tried(b.send, b"x", socket.MSG_NOSIGNAL), signals


def one_call_moves_all():
    a, b = pair()
    for send in (lambda: os.write(a.fileno(), MUCH), lambda: a.sendmsg([MUCH[:7], b"", MUCH[7:]]),
                 lambda: os.writev(a.fileno(), [MUCH[:-1], MUCH[-1:]])):
        threading.Thread(target=send).start()
        yield b.recv(len(MUCH), MSG_WAITALL) == MUCH


def nobody_reads():
    a, b = pair()
    a.setsockopt(SOL_SOCKET, socket.SO_SNDTIMEO, struct.pack("ll", 0, 50000))
    a.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 50000))
    return (0 < a.send(8 * MUCH) < 8 * len(MUCH), tried(a.recv, 1), tried(a.recv, 1, MSG_DONTWAIT), b.recv(2, MSG_PEEK),
            os.readv(b.fileno(), [bytearray(1), bytearray(2)]), os.read(b.fileno(), 1))


def accept_is_woken():
    listener = socket.create_server(HERE)
    threading.Timer(0.01, listener.shutdown, [SHUT_RDWR]).start()
    return [tried(listener.accept)]


def options():
    a = socket.create_server(HERE)
    nodelay = (socket.IPPROTO_TCP, socket.TCP_NODELAY)
    yield a.getsockopt(*nodelay), a.setsockopt(*nodelay, 1), a.getsockopt(*nodelay)
    for name in (socket.SO_TYPE, socket.SO_DOMAIN, socket.SO_PROTOCOL, socket.SO_ACCEPTCONN, socket.SO_REUSEADDR):
        yield a.getsockopt(SOL_SOCKET, name), bound(SOCK_DGRAM).getsockopt(SOL_SOCKET, name)
    for name in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL, socket.TCP_KEEPCNT, socket.TCP_USER_TIMEOUT):
        yield [tried(a.setsockopt, socket.IPPROTO_TCP, name, value) for value in (-1, 0, 128, 32768, 5)]
        yield a.getsockopt(socket.IPPROTO_TCP, name)


def datagrams():
    a, b, c = (bound(SOCK_DGRAM) for _ in range(3))
    yield tried(a.send, b"x"), tried(a.sendto, bytes(65508), b.getsockname())
    a.sendto(b"one", b.getsockname())
    c.sendmsg([b"t", b"wo"], [], 0, b.getsockname())
    a.sendto(b"", b.getsockname())
    a.sendto(bytes(65507), b.getsockname())
    yield b.recvfrom(9, MSG_PEEK) == b.recvfrom(9) == (b"one", a.getsockname())
    yield b.recvmsg(2) == (b"tw", [], socket.MSG_TRUNC, c.getsockname()), b.recv(9), len(b.recv(70000))
    b.connect(c.getsockname())
    a.sendto(b"stranger", b.getsockname())
    c.sendto(b"peer", b.getsockname())
    yield b.recv(9), b.send(b"back"), c.recv(9)


def disconnects():
    b, c = bound(SOCK_DGRAM), bound(SOCK_DGRAM)
    for a in (socket.socket(type=SOCK_DGRAM), bound(SOCK_DGRAM)):
        a.connect(b.getsockname())
        yield ctypes.CDLL(None).connect(a.fileno(), struct.pack("H14x", socket.AF_UNSPEC), 16)
        yield a.getsockname()[0], tried(a.getpeername), tried(a.send, b"x")
        a.sendto(b"out", c.getsockname())
        c.sendto(b"back", c.recvfrom(9)[1])
        yield a.recv(9)


def looks_up_both_versions():
    for flags in (socket.AI_PASSIVE, 0):
        yield sorted(found[4] for found in socket.getaddrinfo(None, 80, type=socket.SOCK_STREAM, flags=flags))


CASES = [names, unconnected, addresses_in_use, time_wait, refused_and_tried_again, connects_without_waiting, half_close,
         reset_by_linger, reset_by_what_is_unread, writes_to_who_has_left, one_call_moves_all, nobody_reads, accept_is_woken,
         options, datagrams, disconnects, looks_up_both_versions]

with open(sys.argv[1], "w") as out:
    for case in CASES:
        print(case.__name__, *case(), file=out, flush=True)
if "DLAB_LISTEN" in os.environ:  # by IPv6, where clients of IPv4 must arrive, too
    door = socket.create_server(("::", int(os.environ["DLAB_LISTEN"].split(":")[1])), family=socket.AF_INET6, dualstack_ipv6=True)
    signal.pause()
