"""Makes a Python node send its messages to other nodes from a timer, instead of the handler that makes them. No client
or peer can tell that from a slower link, so a correct node must still pass."""
import copy


def defer_messages(node_class, delay_ms):
    """The messages leave in order, at most delay_ms later."""
    send, outbox = node_class.send, []

    def flush(node):
        while outbox:
            send(node, *outbox.pop(0))

    def enqueue(node, dest, body):
        if dest not in node.node_ids:
            send(node, dest, body)
            return
        if not outbox:
            node.timer("outbox", delay_ms, lambda: flush(node))
        outbox.append((dest, copy.deepcopy(body)))

    node_class.send = enqueue
