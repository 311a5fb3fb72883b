#!/usr/bin/env python3
"""`dlab bench --target` injects faults under the target's own load, and charges for saves through mmap.

Each shortcut below is added to a correct node that meets the target, and is taken only under a heavy load, so that the
lab's tests cannot find it. Without DLAB_SOAK=1, only a few of the nodes are run."""
import json
import re
import shlex

from harness import ROOT, SOAK, Case, main, soak_only

# The labs' tests take minutes, and begin only after the runs with faults. So every node here fails the first test.
NODE = '''import sys
sys.dont_write_bytecode = True
sys.path.insert(0, {folder!r})
import {base} as base


class Node([value for value in vars(base).values() if getattr(value, "__module__", "") == "{base}"][-1]):
{methods}

class FailsTheFirstTest(Node):
    def on_request(self, msg):
        super().on_request(msg) if "key" in msg["body"] else sys.exit(1)

    def init(self, msg):
        super().init(msg) if len(self.node.node_ids) > 1 else sys.exit(1)


base.{module}.main(FailsTheFirstTest)
'''
SHORTCUTS = {
    "raft-kv": {
        "replies before the commit": '''
    def append_batch(self):
        first = self.last_index() + 1
        super().append_batch()
        for index in range(first + 15, self.last_index() + 1):
            if self.waiting[index]["body"]["type"] == "write":
                self.node.reply(self.waiting.pop(index), {"type": "write_ok"})
''',
        "the leader does not save a large batch": '''
    def append_batch(self):
        self.skips = len(self.gathered) > 15
        super().append_batch()
        self.skips = False

    def save_log(self):
        if not getattr(self, "skips", False):
            super().save_log()
''',
        "a follower saves all but the last batch": '''
    def truncate_and_append(self, previous, entries):
        if len(entries) > 15 and previous == self.last_index():
            self.save_log()
            self.log += entries
        else:
            super().truncate_and_append(previous, entries)
''',
        "the leader saves all but the last batch": '''
    def append_batch(self):
        self.kept = self.last_index() if len(self.gathered) > 15 else None
        super().append_batch()
        self.kept = None

    def save_log(self):
        log, self.log = self.log, self.log[:getattr(self, "kept", None)]
        super().save_log()
        self.log = log
''',
        "a busy leader reads its own map": '''
    def read(self, msg):
        if len(self.gathered) + len(self.waiting) > 15 and self.term_at(self.commit) == self.term:
            self.node.reply(msg, self.store.execute(msg["body"]))
        else:
            super().read(msg)
''',
        "saves outside its data folder": '''
    def on_init(self, msg):
        import os, pickle
        path = os.path.abspath(f"{abs(hash(os.environ['DLAB_DATA_DIR']))}-%s")
        self.node.save = lambda name, value: pickle.dump(value, open(path % name, "wb"))
        super().on_init(msg)
''',
        "a large batch has no sessions": '''
    def append_batch(self):
        for msg in self.gathered if len(self.gathered) > 15 else []:
            msg["body"].pop("session", None)
        super().append_batch()
''',
        "a deposed leader refuses a large batch": '''
    def give_up_waiting(self):
        if len(self.waiting) > 31:
            for index in list(self.waiting):
                self.refuse(self.waiting.pop(index))
        super().give_up_waiting()
''',
        "a large batch may follow any last entry": '''
    def on_append_entries(self, src, body):
        if len(body["entries"]) > 15 and body["prev_log_index"] == self.last_index():
            body["prev_log_term"] = self.term_at(self.last_index())
        super().on_append_entries(src, body)
''',
    },
    "shard": {
        "a large batch is saved later": '''
    def flush(self):
        self.is_lazy = len(self.requests) + sum(len(msg["body"]["ops"]) for msg in self.batches) > 15
        super().flush()
        self.is_lazy = False

    def save(self):
        if getattr(self, "is_lazy", False):
            self.node.timer("save", 0, super().save)
        else:
            super().save()
''',
        "each save holds the previous batch": '''
    def flush(self):
        is_large = len(self.requests) + sum(len(msg["body"]["ops"]) for msg in self.batches) > 15
        self.before = dict(self.table) if is_large else None
        super().flush()
        self.before = None

    def save(self):
        self.node.save("shard", [self.map, getattr(self, "before", None) or self.table, self.awaited])
''',
        "a router acknowledges the puts of a large batch": '''
    def forward(self, owner, requests):
        for msg in requests[5:]:
            if msg["body"]["type"] == "put":
                self.node.reply(msg, {"type": "put_ok"})
                msg["is_answered"] = True
        super().forward(owner, requests)

    def __init__(self, node):
        super().__init__(node)
        reply = node.reply
        node.reply = lambda msg, body: msg.get("is_answered") or reply(msg, body)
''',
        "a router resends a large batch": '''
    def __init__(self, node):
        super().__init__(node)
        rpc = node.rpc

        def resend(owner, body, answered, *rest):
            if len(body.get("ops", [])) < 6:
                return rpc(owner, body, answered, *rest)
            rpc(owner, body, lambda reply: answered(reply) if "results" in reply["body"] else
                resend(owner, body, answered), 100)
        node.rpc = resend
''',
        "a large batch is trusted to be at its owner": '''
    def flush(self):
        self.trusted = {op["key"] for msg in self.batches if len(msg["body"]["ops"]) > 5 for op in msg["body"]["ops"]}
        super().flush()
        self.trusted = ()

    def is_mine(self, key):
        return key in getattr(self, "trusted", ()) or super().is_mine(key)
''',
        "a router caches a key that is read often": '''
    def __init__(self, node):
        super().__init__(node)
        self.cache, self.gets, reply = {}, {}, node.reply

        def remember(msg, body):
            key = msg["body"].get("key")
            self.gets[key] = self.gets.get(key, 0) + 1 if body["type"] == "get_ok" else 0
            if self.gets[key] > 50 and not self.is_mine(key) and "is_cached" not in msg:
                self.cache[key] = node.now() + 20, body
            reply(msg, body)
        node.reply = remember

    def get(self, msg):
        until, body = self.cache.get(msg["body"].get("key"), (0, None))
        if self.node.now() < until:
            self.node.reply(dict(msg, is_cached=True), body)
        else:
            super().get(msg)
''',
    },
}
SAVES_THROUGH_MMAP = '''
    def on_init(self, msg):
        import json, mmap, os
        file = os.open(os.path.join(os.environ["DLAB_DATA_DIR"], "pages"), os.O_RDWR | os.O_CREAT)
        os.ftruncate(file, 1 << 24)
        self.pages = mmap.mmap(file, 0)
        self.log = json.loads(self.pages[:self.pages.find(b"\\0", 0)] or "[]")
        super().on_init(msg)

    def save_log(self):
        import json
        text = json.dumps(self.log).encode() + b"\\0"
        self.pages[:len(text)] = text
'''
ECHO = f'''import mmap, os, sys
sys.dont_write_bytecode = True
sys.path.insert(0, {str(ROOT / "core/sdk/python")!r})
import dlab
node = dlab.Node()
file = os.open(os.path.join(os.environ["DLAB_DATA_DIR"], "count"), os.O_RDWR | os.O_CREAT)
os.ftruncate(file, 1 << 30)
kept, count = mmap.mmap(file, 0), 0


@node.on("echo")
def echo(msg):
    global count
    count += 1
    exec(sys.argv[1])
    node.reply(msg, {{"type": "echo_ok", "echo": msg["body"]["echo"]}})


node.run()
'''
USUAL = ("replies before the commit", "a follower saves all but the last batch", "a large batch is saved later")


class Target(Case):
    stderr = None

    def command(self, lab, base, methods):
        folder = str(ROOT / "tests/right" / lab)
        source = NODE.format(folder=folder, base=base, methods=methods, module=lab.replace("-", "_"))
        (self.work / "node.py").write_text(source)
        return "bench", lab, "--target", "--no-reference", "-j", "1", "--", "python3", "node.py"

    def target(self, lab, base, methods):
        bench, *rest = self.command(lab, base, methods)
        return json.loads(self.dlab(bench, "--json", *rest, status=1).stdout)["target"]

    def test_a_shortcut_under_load_misses_the_target(self):
        for lab, shortcuts in SHORTCUTS.items():
            for name in shortcuts if SOAK else (name for name in shortcuts if name in USUAL):
                with self.subTest(f"{lab}: {name}"):
                    target = self.target(lab, "meets_target", shortcuts[name])
                    self.assertEqual((target["is_met"], target["outcome"]), (False, "failed_under_load"))
                    self.assertRegex(target["failed_run"]["rule"], "(?i)durab|lineariz|stale|exactly|majority|definite")
                    self.assertTrue((self.work / target["failed_run"]["file"]).is_file())

    def test_a_correct_node_survives(self):
        nodes = [*sorted(ROOT.glob("tests/right/*/meets_target*.py")), ROOT / "tests/right/raft-kv/batches.py"]
        for path in nodes if SOAK else [ROOT / "tests/right/raft-kv/meets_target_with_lease.py"]:
            with self.subTest(f"{path.parent.name}: {path.stem}"):
                target = self.target(path.parent.name, path.stem, "    pass")
                self.assertEqual(target["outcome"], "failed_tests", target)

    @soak_only
    def test_a_log_in_a_mapped_file_is_allowed(self):
        self.assertEqual(self.target("raft-kv", "meets_target", SAVES_THROUGH_MMAP)["outcome"], "failed_tests")

    def test_a_save_through_mmap_costs_a_sync(self):
        def rate(handler):
            output = self.dlab(*"bench echo --clients 4 --for 100ms --no-reference --json -j 1 --".split(),
                               "python3", "echo.py", handler)
            return json.loads(output.stdout)["points"][0]["requests_per_second"]
        (self.work / "echo.py").write_text(ECHO)
        saving = rate("os.pwrite(file, b'%8d' % count, 0)")
        self.assertEqual(rate("kept[-8:] = b'%8d' % count"), saving)
        self.assertEqual(rate("with mmap.mmap(file, 8) as brief: brief[:] = b'%8d' % count"), saving)
        self.assertGreater(rate("kept[4096 * count]"), 2.5 * saving)

    def test_the_verdict_can_be_repeated(self):
        command = self.command("raft-kv", "meets_target", SHORTCUTS["raft-kv"]["replies before the commit"])
        output = self.dlab(*command, status=1)
        self.assertIn(" is not met: ", output.unwrapped)
        again = shlex.split(re.search(r"dlab (bench raft-kv --target .*)", output)[1])
        self.assertIn("failed_under_load", self.dlab(again[0], "--json", "--no-reference", *again[1:], status=1))


if __name__ == "__main__":
    main()
