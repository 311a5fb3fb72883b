from lesson_kit import Break, edit, wrong

ACKNOWLEDGE = 'self.node.reply(msg, {"type": msg["body"]["type"] + "_ok"})'
IF_NEW = "if value not in self.seen:"
IGNORES_DUPLICATES = edit((f"{ACKNOWLEDGE}\n        {IF_NEW}", f"{IF_NEW}\n            {ACKNOWLEDGE}"))

BREAKS = [
    Break("mesh", wrong("floods_the_mesh"), "mesh-broadcast", fails="it took 16"),
    Break("ring", wrong("skips_crashed_destination"), "ring-repair", fails="no routing loop"),
    Break("tree", wrong("orphans_subtree"), "tree-repair", fails="did not reach n4, n5, n8, n9 (down: n2)"),
    Break("gossip", edit(), "gossip-paths", passes="broadcast 32.67, in phase paths mean hops of a broadcast 2.0"),
    Break("gossip", wrong("no_random_links"), "gossip-paths",
          fails="broadcast 12, in phase paths mean hops of a broadcast 6"),
    Break("dynamic", IGNORES_DUPLICATES, "dynamic-loss", fails="retransmissions stop"),
]
