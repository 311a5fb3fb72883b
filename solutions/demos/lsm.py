"""The node of the tombstone demo: draws the memtable, the log and the SSTables, with one column for each key."""
from drawing import Picture, after_each_event, item, reference

lsm = reference("lsm")
COLUMNS = 3  # the demo uses the keys 1 to 3


class Drawn(lsm.Server):
    def __init__(self, node):
        super().__init__(node)
        self.last_read = None  # the table that answered the latest request, if that was a get, and the key
        self.last_opened = None
        self.has_few_keys = True  # each key has its own column
        picture = Picture(node, "levels:LSM tree, newest level first")
        after_each_event(node, lambda: picture.draw(self.items()))

    def serve(self, request, fields, action):
        def act(body):
            self.last_opened = None
            reply = action(body)
            self.last_read = (self.last_opened, body["key"]) if request == "get" else None
            return reply
        super().serve(request, fields, act)

    def read_table(self, table):
        self.last_opened = table
        return super().read_table(table)

    def entry(self, level, key, value, **keys):
        self.has_few_keys &= 1 <= key <= 2 * COLUMNS
        keys.update(row=level, column=key - 1 if self.has_few_keys else None, order=key)
        if value is None:
            return item(f"{level}/{key}", "TOMBSTONE", **dict(keys, mark="gone", detail=f"key {key} is deleted"))
        return item(f"{level}/{key}", f"{key} = {value}", tone=key, **keys)

    def items(self):
        yield item("memtable", empty=True, row="memtable", rank=0, size=COLUMNS, rows=4, detail="in memory")
        yield from (self.entry("memtable", key, value) for key, value in self.memtable.items())
        tables = [table for tablet in self.tablets for table in tablet.tables]
        if self.memtable or not tables:  # an empty log leaves its room to the SSTables
            yield item("log", empty=True, row="log", rank=1, detail="on disk", durable=True)
            yield from (self.entry("log", *record, durable=True) for record in self.read_records("log")[0].items())
        deleted = {key for key, value in self.memtable.items() if value is None}
        for rank, table in enumerate(tables, 2):
            level, entries = f"sst{table}", self.read_table(table)
            yield item(level, f"SSTable {table}", empty=True, row=level, rank=rank, detail="on disk", durable=True)
            for key, value in entries.items():
                arrow = "hides" if key in deleted else None
                if self.last_read == (table, key):
                    arrow = f"get({key}) stops here" + (": not found" if value is None else "")
                hidden = {"mark": "faint", "detail": "still on disk"} if key in deleted else {}
                yield self.entry(level, key, value, durable=True, arrow=arrow, **hidden)
            deleted |= {key for key, value in entries.items() if value is None}


lsm.main(Drawn)
