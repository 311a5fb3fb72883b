"""A Redis client that asks the Sentinel on its own node for the leader, before each request."""
from typing import Any

from dlab_client import HOST, HOSTS, Body, Connection, Error, connect

REDIS, SENTINEL = 6379, 26379


def parse(server: Connection) -> Any:
    line = server.line()
    kind, rest = line[0], line[1:]
    if kind == "-":
        raise Error(11 if rest.startswith(("READONLY", "NOREPLICAS", "LOADING")) else 13, rest)
    if kind == "*":
        return [parse(server) for _ in range(int(rest))]
    return server.line() if kind == "$" and rest != "-1" else rest


def call(command: str, port: int = REDIS, host: str = HOST) -> Any:
    with connect(port, host) as server:
        server.send(command + "\r\n")
        return parse(server)


def leader() -> str:
    return str(call("SENTINEL get-master-addr-by-name main", SENTINEL)[0])


def elements(host: str) -> list[int]:
    return sorted(map(int, call("SMEMBERS elements", host=host)))


def on_add(request: Body) -> None:
    call(f"SADD elements {request['element']:d}", host=leader())


def on_read(request: Body) -> Body:
    return {"value": elements(leader())}


def on_configure(request: Body) -> None:
    """For the demo."""
    for host in HOSTS.values():
        call(f"CONFIG SET min-replicas-to-write {request['min_replicas']:d}", host=host)


def ready() -> bool:
    role = call("ROLE")
    replicates = role[0] == "master" or role[3] == "connected"
    return replicates and len(call("SENTINEL sentinels main", SENTINEL)) == len(HOSTS) - 1


def current_role() -> str:
    """During a failover, a Redis can be a master while its Sentinel sends clients elsewhere."""
    if call("ROLE")[0] != "master":
        return "follower"
    return "leader" if leader() == HOST else "switching"


def status() -> Body:
    """The epoch is not a term: a Sentinel learns the new epoch while its own Redis is still a master."""
    view = call("SENTINEL master main", SENTINEL)
    return {"role": current_role(),
            "epoch": int(view[view.index("config-epoch") + 1]),
            "data": {"set": set(elements(HOST))}}
