from lesson_kit import Break, Figure, edit, wrong


def fixed_timeout(ms):
    return edit(("return mean + DEVIATIONS * deviation", f"return {ms}"))


BREAKS = [
    Break("fixed", wrong("skips_suspected_peers"), "fixed-return", fails="sends one to every peer"),
    Break("adaptive", edit(("MIN_DEVIATION_MS = 20", "MIN_DEVIATION_MS = 0")), "adaptive-jitter", fails="Accuracy"),
    Break("phi", wrong("exponential_phi"), "phi-level", fails="Accrual"),
    Break("tradeoff", fixed_timeout(300), "tradeoff-links", fails="this bursty link"),
    Break("tradeoff", fixed_timeout(600), "tradeoff-links", fails="this steady link"),
]

SLOW_AND_CRASHED = """scenario: 1
lab: heartbeat
nodes: 3
latency: 10ms
caption: One peer is slow, and one crashes.
go 250
latency n2 > n1 400ms
kill n3
go 350
n1 suspects
go 250
n1 suspects
"""


def label(e):
    if e.kind == "recv" and e.dst == "n1" and e.type == "heartbeat":
        return "heartbeat"
    if e.kind == "kill":
        return f"{e.src} crashes"
    if e.kind == "reply" and e.type == "suspects_ok":
        e.dst = None
        return "!n1 suspects " + " and ".join(e.body["suspected"])


FIGURES = [Figure("slow-or-crashed", fixed_timeout(300), SLOW_AND_CRASHED, label, start=0.1, lanes=["n2", "n1", "n3"])]
