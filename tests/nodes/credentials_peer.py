"""n2 holds each conversation of the table with n1 twice: in whole packets, and with each secret split in the middle."""
import os
import socket
import struct
import time


def secret(name):
    """Both halves are recognizable."""
    return f"sesame{name}-{name}mellon".encode()


def redis(*words):
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


def postgres(kind, body):
    return kind + struct.pack("!I", len(body) + 4) + body


def http2_headers(*headers):
    block = b"".join(b"\0" + bytes([len(name)]) + name + bytes([len(value)]) + value for name, value in headers)
    return b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + len(block).to_bytes(3, "big") + b"\1\5\0\0\0\1" + block


def nats_with_header(header):
    headers = b"NATS/1.0\r\n%s\r\n\r\n" % header
    return b"HPUB orders %d %d\r\n%shi\r\n" % (len(headers), len(headers) + 2, headers)


def post(body):
    return b"POST / HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)


def chunked(*chunks):
    body = b"".join(b"%x\r\n%s\r\n" % (len(chunk), chunk) for chunk in (*chunks, b""))
    return b"POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + body


def rejected_sql(password):
    return (LOGIN + postgres(b"Q", b"ALTER ROLE a PASSWORD %s\0" % password),
            postgres(b"E", b'SERROR\0Msyntax error at or near "%s"\0\0' % password) + postgres(b"Z", b"I"))


OK, HTTP_OK = b"+OK\r\n", b"HTTP/1.1 204 No Content\r\n\r\n"
NATS, LOGIN = b'CONNECT {"verbose":false}\r\n', postgres(b"", b"\0\3\0\0user\0lab\0\0")
UPGRADE = b"Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n"
# For a secret, the request and the reply.
CONVERSATIONS = {
    "redis": lambda s: (redis(b"AUTH", s) + redis(b"GET", b"visible"), OK),
    "hello": lambda s: (redis(b"PING") + redis(b"HELLO", b"3", b"AUTH", b"default", s), OK),
    "inline": lambda s: (b"auth %s\r\n" % s, OK),
    "migrate": lambda s: (redis(b"MIGRATE", b"n3", b"6379", b"x", b"0", b"9", b"AUTH", s), OK),
    "setting": lambda s: (redis(b"CONFIG", b"SET", b"masterauth", s), redis(b"requirepass", s)),
    "acl": lambda s: (redis(b"ACL", b"SETUSER", b"lab", b"on", b">" + s), OK),
    "bearer": lambda s: (b"GET /cart HTTP/1.1\r\nAuthorization: Bearer %s\r\nHost: visible\r\n\r\n" % s, HTTP_OK),
    "cookie": lambda s: (b"GET / HTTP/1.1\r\nCookie: a=1; id=%s\r\n\r\n" % s,
                         b"HTTP/1.1 204 No Content\r\nSet-Cookie: id=%s\r\n\r\n" % s),
    "proxy": lambda s: (b"GET http://lab:%s@n1/ HTTP/1.1\r\nProxy-Authorization: %s\r\n\r\n" % (s, s), HTTP_OK),
    "socket": lambda s: (b"GET /chat HTTP/1.1\r\nX-Api-Key: %s\r\n%s" % (s, UPGRADE),
                         b"HTTP/1.1 101 Switching Protocols\r\n" + UPGRADE),
    "grpc": lambda s: (http2_headers((b":method", b"POST"), (b":path", b"/Shop/Buy"), (b"authorization", s)),
                       b"\0\0\0\4\0\0\0\0\0"),
    "nats": lambda s: (b'CONNECT {"verbose":false,"pass":"%s"}\r\n' % s, OK),
    "header": lambda s: (NATS + nats_with_header(b"Authorization: " + s), OK),
    "login": lambda s: (LOGIN + postgres(b"p", s + b"\0"), postgres(b"Z", b"I")),
    "sql": lambda s: (LOGIN + postgres(b"Q", b"SELECT dblink('postgres://lab:%s@n3/db')\0" % s), postgres(b"Z", b"I")),
    "json": lambda s: (b'{"type":"join","url":"amqp://lab:%s@n3"}\n' % s, b'{"type":"ok"}\n'),
    "text": lambda s: (b"SEND STOMP\nauthorization:%s\n\n" % s, b"see redis://:%s@n3\n" % s),
    "hash": lambda s: (redis(b"HSET", b"u", b"password", s), redis(b"name", b"lab", b"password", s)),
    "form": lambda s: (post(b'--b\r\nContent-Disposition: form-data; name="password"\r\n\r\n%s\r\n--b--' % s), HTTP_OK),
    "encoded": lambda s: (b"GET /?db=pg%%3A%%2F%%2Flab%%3A%s%%40n3 HTTP/1.1\r\n\r\n" % s, HTTP_OK),
    "nested": lambda s: (b"GET /?next=%%2Fa%%3Faccess_token%%3D%s HTTP/1.1\r\n\r\n" % s, HTTP_OK),
    "xml": lambda s: (post(b"<login><password>%s</password></login>" % s), HTTP_OK),
    "pairs": lambda s: (post(b'[["Authorization","Bearer %s"]]' % s), HTTP_OK),
    "openid": lambda s: (post(b'{"id_token":"%s"}' % s), HTTP_OK),
    "chunks": lambda s: (chunked(b"{", b'"password"', b": ", b'"%s"' % s, b"}"), HTTP_OK),
    "quoted": lambda s: rejected_sql(b'"%s"' % s),
    "unquoted": rejected_sql,
    "token": lambda s: (b'{"type":"join","url":"nats://%s@n3:4222"}\n' % s, b'{"type":"ok"}\n'),
    "binary": lambda s: (b"\1\0\0\0\x20\0lab\0" + s, b"\1\0"),
}


def send(link, data, word, is_split):
    at = data.find(word) + len(word) // 2 if is_split and word in data else len(data)
    link.sendall(data[:at])
    time.sleep(0.01)
    link.sendall(data[at:])


def accept(listener):
    """dlab probes the port without sending anything."""
    while not (link := listener.accept()[0]).recv(1, socket.MSG_PEEK):
        link.close()
    return link


def main():
    listener = socket.create_server(("", int(os.environ["DLAB_LISTEN"].rpartition(":")[2])))
    host, port = dict(peer.split("=") for peer in os.environ["DLAB_PEERS"].split(","))["n1"].rsplit(":", 1)
    is_server = os.environ["DLAB_NODE"] == "n1"
    time.sleep(0 if is_server else 0.5)
    for is_split in (False, True):
        for name, conversation in CONVERSATIONS.items():
            request, reply = conversation(secret(name))
            with accept(listener) if is_server else socket.create_connection((host, int(port))) as link:
                link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                if is_server:
                    link.recv(len(request), socket.MSG_WAITALL)
                send(link, reply if is_server else request, secret(name), is_split and name != "binary")
                if not is_server:
                    link.recv(len(reply), socket.MSG_WAITALL)
    print("finished", flush=True)
    time.sleep(600)


if __name__ == "__main__":
    main()
