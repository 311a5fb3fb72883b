"""A server that speaks to its peers over raw sockets, as a line tells it to.

  tcp n2 BYTES    sends so many to n2, which answers with their hash: "whole", or the error
  udp n2 COUNT    sends so many datagrams
  heard           how many datagrams have come
  last            what the last `tcp` has led to"""
import contextlib, hashlib, os, random, socket, threading

PEERS = {name: (at.split(":")[0], int(at.split(":")[1]))
         for name, at in (peer.split("=") for peer in os.environ["DLAB_PEERS"].split(","))}
heard, results = [], ["nothing"]


def tcp(peer, n):
    data = random.randbytes(int(n))
    results.append("waits")
    try:
        with socket.create_connection(PEERS[peer]) as conn:
            conn.sendall(b"hash\n" + data)
            conn.shutdown(socket.SHUT_WR)
            results.append("whole" if conn.makefile().read().strip() == hashlib.md5(data).hexdigest() else "damaged")
    except OSError as error:
        results.append(error.strerror)
    return results[-1]


def udp(peer, count):
    return sum(mailbox.sendto(b"x", PEERS[peer]) for _ in range(int(count)))


def serve(conn):
    with conn, conn.makefile("rb") as text, contextlib.suppress(OSError):
        verbs = {"tcp": tcp, "udp": udp, "heard": lambda: len(heard), "last": lambda: results[-1],
                 "hash": lambda: hashlib.md5(text.read()).hexdigest()}
        if words := text.readline().decode().split():
            conn.sendall(f"{verbs[words[0]](*words[1:])}\n".encode())


def hear():
    while True:
        heard.append(mailbox.recv(9))


mailbox = socket.socket(type=socket.SOCK_DGRAM)
mailbox.bind(PEERS[os.environ["DLAB_NODE"]])
threading.Thread(target=hear).start()
listener = socket.create_server(mailbox.getsockname())
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
