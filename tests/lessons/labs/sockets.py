from lesson_kit import Break, Figure, Label, edit, wrong

BREAKS = [
    Break("stream", wrong("echoes_pieces"), "one-line", passes="6 of 6 points"),
    Break("stream", wrong("echoes_pieces"), "two-in-one", fails="extra bytes"),
    Break("stream", wrong("echoes_pieces"), "byte-by-byte", fails="before sending a newline"),
    Break("stream", wrong("echoes_pieces"), "many-clients", fails="only half a line"),
    Break("many", edit((" and len(self.out) < OUT_ENOUGH", "")), "slow-reader", passes="10 of 10 points"),
    Break("end", wrong("no_reuseaddr"), "restart", fails="exited with status 1"),
]


def stream():
    pending = ""

    def label(e):
        """The trace has the client's view of the connection. What it has sent and not got back is in the buffer."""
        nonlocal pending
        if e.kind != "sock" or '"' not in e.text:
            return None
        e.t = 0  # the times depend on how many system calls this version of Python makes
        data = e.text.split('"')[1]
        if " sent " in e.text:
            e.kind, e.src, e.dst, pending = "call", "client", "server", pending + data
            return f'sends "{data}"'
        e.kind, e.src, e.dst, pending = "reply", "server", "client", pending.removeprefix(data)
        words = f'!echoes "{data}", and keeps "{pending}"' if pending else f'echoes "{data}"'
        return Label(words, cells={"server": [(pending, 2)] if pending else []})
    return label


FIGURES = [Figure("partial-line", edit(), "two-in-one", stream(), legend="A box is the server's buffer.")]
