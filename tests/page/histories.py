"""Histories for the timeline page."""
import random


def event(process, kind, f, value, more=""):
    return f"{{:process {process}, :type :{kind}, :f :{f}, :value {value}{more}}}\n"


def operation(process, f, value, result=None, outcome="ok"):
    return event(process, "invoke", f, value) + event(process, outcome, f, value if result is None else result)


def registers(operations, processes, keys, stale_at=None):
    """Concurrent reads and writes with failures, timeouts and faults. It is linearizable, but for one stale read."""
    rng = random.Random(1)
    written, running, events = {key: ["nil"] for key in range(keys)}, {}, []
    name, invoked = list(range(processes)), 0
    while invoked < operations or running:
        client = rng.randrange(processes)
        if client in running:
            events.append(running.pop(client))
            continue
        if invoked == operations:
            continue
        invoked += 1
        key, f = rng.randrange(keys), rng.choice(("read", "write"))
        outcome = rng.choices(("ok", "fail", "info"), (86, 7, 7 if invoked < 200 else 0))[0]
        value = invoked if f == "write" else written[key][-1]
        if invoked == stale_at:
            f, outcome, value = "read", "ok", written[key][len(written[key]) // 2]
        if f == "write" and outcome != "fail":
            written[key].append(value)
        error = {"ok": "", "fail": ", :error :not-leader", "info": ", :error :timeout"}[outcome]
        events.append(event(name[client], "invoke", f, f"[{key} {value if f == 'write' else 'nil'}]"))
        running[client] = event(name[client], outcome, f, f"[{key} {value}]", error)
        name[client] += processes * (outcome == "info")
        if invoked % (operations // 5) == 0:
            events.append(event(":nemesis", "info", rng.choice(("partition", "heal")), '"n1"'))
    return "".join(events)


def long_fork():
    """Two readers see two independent appends in opposite orders."""
    bodies = ["[[:append :x 1]]", "[[:r :x [1]] [:r :y nil]]", "[[:append :y 1]]", "[[:r :y [1]] [:r :x nil]]"]
    return (operation(4, "txn", "[[:append :z 1]]") +
            "".join(event(process, "invoke", "txn", body) for process, body in enumerate(bodies)) +
            operation(4, "txn", "[[:append :z 2]]", outcome="fail") +
            "".join(event(process, "ok", "txn", body) for process, body in enumerate(bodies)) +
            operation(4, "txn", "[[:r :z [1]]]"))
