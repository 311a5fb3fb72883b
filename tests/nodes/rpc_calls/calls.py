"""A socket server whose first node calls the second through Python's libraries. The argument chooses the protocol."""
import json
import os
import socket
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

LISTEN, PEER = os.environ["DLAB_LISTEN"], os.environ["DLAB_PEERS"].rpartition("=")[2]


def address(text):
    host, port = text.split(":")
    return host, int(port)


def serve_grpc():
    import grpc
    methods = {"RequestVote": grpc.unary_unary_rpc_method_handler(lambda request, _: request[:2] + b"\x10\x01"),
               "AppendEntries": grpc.unary_unary_rpc_method_handler(lambda request, _: b"")}
    server = grpc.server(ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler("raft.Raft", methods)])
    server.add_insecure_port(LISTEN)
    server.start()
    threading.Event().wait()


def call_grpc():
    import grpc
    channel = grpc.insecure_channel(PEER, [("grpc.enable_http_proxy", 0)])
    for term in b"\x08\x01", b"\x08\x02":
        channel.unary_unary("/raft.Raft/RequestVote")(term + b"\x12\x02n1", wait_for_ready=True)
        channel.unary_unary("/raft.Raft/AppendEntries")(term + b"\x1a\x05\x0a\x01x\x10\x07")
    with suppress(grpc.RpcError):
        channel.unary_unary("/raft.Raft/Absent")(b"")


def serve_xmlrpc():
    from xmlrpc.server import SimpleXMLRPCServer
    server = SimpleXMLRPCServer(address(LISTEN))
    server.register_function(lambda term, node: "granted", "request_vote")
    server.serve_forever()


def call_xmlrpc():
    from xmlrpc.client import ServerProxy
    ServerProxy(f"http://{PEER}").request_vote(2, "n1")


def serve_heartbeats():
    listener = socket.create_server(address(LISTEN))
    while True:
        with listener.accept()[0] as peer:
            if peer.recv(1000):
                peer.sendall(b'{"type": "ok"}\n')


def call_heartbeats():
    for term in [1] * 20 + [2] * 40:
        print(time.strftime("%Y/%m/%d %H:%M:%S"), "leading term", term)
        with suppress(OSError), socket.create_connection(address(PEER)) as peer:
            peer.sendall(json.dumps({"type": "heartbeat", "term": term}).encode() + b"\n")
            peer.recv(1000)
        time.sleep(0.1)


threading.Thread(target=globals()["serve_" + sys.argv[1]]).start()
if os.environ["DLAB_NODE"] == "n1":
    time.sleep(1)
    globals()["call_" + sys.argv[1]]()
    print("all calls returned")
threading.Event().wait()
