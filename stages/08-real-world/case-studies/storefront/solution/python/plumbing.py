"""What the services share: HTTP, the database, the queue and mail.

A failure of another machine raises Unavailable. Any other exception is a bug, and ends the service with a traceback.
"""
from __future__ import annotations

import inspect
import json
import os
import select
import socket
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any, NoReturn

import psycopg2  # type: ignore

Body = dict[str, Any]
Rows = list[tuple[Any, ...]]

HTTP_PORT, QUEUE_PORT = 8000, 4222


class Unavailable(OSError):
    """There is no answer, or the answer is an error. The operation may still take effect, even later."""


def address(node: str) -> str:
    return os.environ[f"DLAB_HOST_{node}"]


def crash() -> NoReturn:
    traceback.print_exc()
    os._exit(1)


def background(function: Callable[[], object]) -> None:
    """Runs the function in a thread of its own."""
    def run() -> None:
        try:
            function()
        except Exception:
            crash()

    threading.Thread(target=run, daemon=True).start()


def take_idle(connections: list[Any]) -> Any:
    """Removes and returns a connection that its server has not closed, or returns None."""
    with suppress(IndexError):
        while connection := connections.pop():
            poll = select.poll()
            poll.register(connection, select.POLLRDHUP)
            if not poll.poll(0):
                return connection
            connection.close()


# --- HTTP ---

def call(node: str, path: str, timeout: float | None = None, **fields: Any) -> Body:
    """Calls another service. `timeout` limits the seconds spent connecting, and then waiting for the reply."""
    try:
        with closing(HTTPConnection(address(node), HTTP_PORT, timeout=timeout)) as connection:
            connection.request("POST", path, json.dumps(fields).encode())
            response = connection.getresponse()
            reply: Body = json.loads(response.read())
    except (OSError, HTTPException, ValueError) as error:
        raise Unavailable(f"{node}: {error}") from error
    if response.status != 200:
        raise Unavailable(reply["error"])
    return reply


def serve(routes: dict[str, Callable[..., Body]], workers: int) -> None:
    """Serves HTTP forever. A request waits until a worker thread is free, and its JSON fields become arguments."""
    pool = ThreadPoolExecutor(workers)

    class Handler(BaseHTTPRequestHandler):
        wbufsize = -1  # one packet for each reply

        def do_POST(self) -> None:
            status, reply = answer(routes.get(self.path), self.rfile.read(int(self.headers["Content-Length"] or 0)))
            data = json.dumps(reply).encode()
            self.send_response_only(status)
            self.send_header("Content-Length", str(len(data)))
            self.end_headers()
            self.wfile.write(data)

        do_GET = do_POST

    class Server(HTTPServer):
        request_queue_size = 128

        def process_request(self, request: Any, client_address: Any) -> None:
            pool.submit(self.work, request, client_address)

        def work(self, request: socket.socket, client_address: Any) -> None:
            with request, suppress(OSError):  # the caller may have hung up
                self.finish_request(request, client_address)

    Server(("", HTTP_PORT), Handler).serve_forever(poll_interval=3600)


def arguments(function: Callable[..., Body], data: bytes) -> Body:
    fields: Body = json.loads(data or "{}")
    for name, value in inspect.signature(function).bind(**fields).arguments.items():
        if function.__annotations__.get(name) in (int, "int") and type(value) is not int:
            raise TypeError(f"{name} must be an integer")
    return fields


def answer(function: Callable[..., Body] | None, data: bytes) -> tuple[int, Body]:
    if function is None:
        return refuse(404, "no such page")
    try:
        fields = arguments(function, data)
    except (TypeError, ValueError) as error:
        return refuse(400, error)
    try:
        return 200, function(**fields)
    except OSError as error:
        return refuse(503, error)
    except (psycopg2.DataError, psycopg2.IntegrityError) as error:  # such as a huge number, or a duplicate key
        return refuse(400, error.diag.message_primary)
    except Exception:
        crash()


def refuse(status: int, reason: object) -> tuple[int, Body]:
    print(f"error {status}: {reason}", file=sys.stderr)
    return status, {"error": str(reason)}


# --- PostgreSQL ---

idle_sessions: list[Any] = []


def open_session() -> Any:
    return psycopg2.connect(host=address("db"), dbname="postgres", sslmode="disable", gssencmode="disable",
                            connect_timeout=2)


@contextmanager
def database(autocommit: bool) -> Iterator[Callable[..., Rows]]:
    def execute(statement: str, *values: Any) -> Rows:
        cursor = session.cursor()
        cursor.execute(statement, values or None)
        return list(cursor) if cursor.description else []

    try:
        session = take_idle(idle_sessions) or open_session()
        session.autocommit = autocommit
        try:
            yield execute
            session.commit()
        except BaseException:
            session.close()  # which also rolls back
            raise
        idle_sessions.append(session)
    except psycopg2.Error as error:
        if error.pgcode and not isinstance(error, psycopg2.OperationalError):  # the statement itself is wrong
            raise
        raise Unavailable("db: " + str(error).partition("\n")[0]) from error


def sql(statement: str, *values: Any) -> Rows:
    """Runs a statement and commits it. Each %s stands for one of the values. There is no timeout."""
    with database(autocommit=True) as execute:
        return execute(statement, *values)


@contextmanager
def transaction() -> Iterator[Callable[..., Rows]]:
    """In `with transaction() as execute:`, `execute` works like sql(), but all statements commit together."""
    with database(autocommit=False) as execute:
        yield execute


# --- NATS ---

class Queue:
    """A connection to NATS. Its stream `shop` keeps all messages with a subject such as `order.placed` on disk."""

    def __init__(self, timeout: float) -> None:
        self.socket = socket.create_connection((address("queue"), QUEUE_PORT), timeout)
        self.input = self.socket.makefile("rb")
        self.inbox = "_INBOX." + os.urandom(3).hex()
        self.send(f'CONNECT {{"verbose":false}}\r\nSUB {self.inbox} 1')

    def fileno(self) -> int:
        return self.socket.fileno()

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def send(self, command: str) -> None:
        self.socket.sendall(command.encode() + b"\r\n")

    def receive(self) -> tuple[str, Body]:
        """Returns the next message's reply subject and fields."""
        while (line := self.input.readline()).endswith(b"\n"):
            if line.startswith(b"MSG "):
                *_, reply_subject, size = line.decode().split()
                data = self.input.read(int(size) + 2)
                if len(data) == int(size) + 2:
                    return reply_subject, json.loads(data)
        raise Unavailable("the connection was closed")

    def request(self, subject: str, fields: Body) -> None:
        data = json.dumps(fields)
        self.send(f"PUB {subject} {self.inbox} {len(data)}\r\n{data}")
        if error := self.receive()[1].get("error"):
            raise Unavailable(error["description"])


idle_queues: list[Queue] = []


def publish(subject: str, **fields: Any) -> None:
    """Returns once the queue has stored the message, or gives up after 0.3 s."""
    try:
        queue = take_idle(idle_queues) or Queue(timeout=0.3)
        try:
            queue.request(subject, fields)
        except OSError:
            queue.close()
            raise
    except OSError as error:
        raise Unavailable(f"queue: {error}") from error
    idle_queues.append(queue)


def consume(subject: str, handle: Callable[..., object]) -> NoReturn:
    """Calls `handle` with the fields of each message. The queue repeats a message until a call has returned."""
    name = subject.replace(".", "-")
    consumer = {"durable_name": name, "filter_subject": subject, "deliver_subject": name,
                "ack_policy": "explicit", "ack_wait": 1_000_000_000}  # in nanoseconds
    while True:
        with suppress(OSError), closing(Queue(timeout=1)) as queue:
            queue.request(f"$JS.API.CONSUMER.DURABLE.CREATE.shop.{name}", {"stream_name": "shop", "config": consumer})
            queue.send(f"SUB {name} 2")
            queue.socket.settimeout(None)
            while True:
                acknowledgment, fields = queue.receive()
                handle(**fields)
                queue.send(f"PUB {acknowledgment} 0\r\n")
        time.sleep(0.5)


# --- mail ---

def send_mail(order: int) -> None:
    """Works only on the node `mail`. Its spool file stands in for the customers' mailboxes."""
    with open(os.path.join(os.environ["DLAB_DATA_DIR"], "spool"), "a") as spool:
        spool.write(f"{order:d}\n")
    print(f"mailed order {order}")
