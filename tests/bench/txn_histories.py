"""Writes strictly serializable histories in Jepsen's format, for benchmarks and tests."""
import random

KEYS, WRITES_PER_KEY, TXN_LENGTH = 10, 32, 4


def event(process, kind, f, value):
    return f"{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n"


def vector(items):
    return "[" + " ".join(map(str, items)) + "]"


def write_history(path, size, clients, rng, invoke):
    """Each operation takes effect between its two events. invoke() gives its name, argument and effect."""
    pending = {}
    with open(path, "w", encoding="utf-8") as out:
        while size or pending:
            client = rng.randrange(clients)
            if client in pending:
                f, result, effect = pending.pop(client)
                if effect:
                    pending[client] = f, effect(), None
                else:
                    out.write(event(client, "ok", f, result))
            elif size:
                size -= 1
                f, argument, effect = invoke()
                pending[client] = f, None, effect
                out.write(event(client, "invoke", f, argument))


def write_transactions(path, size, clients, registers=False):
    """Transactions as Elle generates them: a few active keys, each replaced after some writes."""
    rng, store, active = random.Random(1), {}, [[key, 0] for key in range(KEYS)]

    def draw_step():
        slot = rng.choice(active)
        if rng.random() < 0.5:
            return ":r", slot[0], "nil"
        if slot[1] == WRITES_PER_KEY:
            slot[:] = max(active)[0] + 1, 0
        slot[1] += 1
        return ":w" if registers else ":append", *slot

    def apply(f, key, value):
        written = store.setdefault(key, [])
        if f != ":r":
            written.append(value)
        elif written:
            value = written[-1] if registers else vector(written)
        return vector((f, key, value))

    def invoke():
        steps = [draw_step() for _ in range(rng.randint(1, TXN_LENGTH))]
        return "txn", vector(map(vector, steps)), lambda: vector(apply(*step) for step in steps)

    write_history(path, size, clients, rng, invoke)


def write_list(path, size, clients):
    """Appends to one list, and reads of all of it."""
    rng, items, values = random.Random(1), [], iter(range(size))

    def invoke():
        if rng.random() < 0.5:
            return "read", "nil", lambda: vector(items)
        value = str(next(values))
        return "append", value, lambda: items.append(value) or value

    write_history(path, size, clients, rng, invoke)
