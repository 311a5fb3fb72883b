"""Nobody fetches: a worker that has read a page sends its words to those who put them together, a share each. These
keep them by page, so a page that comes twice counts once, and say in the end which pages they lack."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce
from mapreduce import PROGRAMS

LIMIT_MS = 600


class Pushes:
    def __init__(self, node):
        self.node, self.jobs, self.number = node, [], 0
        self.parts = {}   # (job, share) -> page -> its words
        for name in (*PROGRAMS, "map", "part", "collect"):
            node.on(name, getattr(self, name, self.ask))

    # --- n1 ---

    def ask(self, msg):
        if type(msg["body"].get("pages")) is not int or msg["body"]["pages"] < 1:
            self.node.reply_error(msg, 12, "how many pages?")
            return
        self.jobs.append(msg)
        if len(self.jobs) == 1:
            self.begin()

    def begin(self):
        self.number += 1
        self.workers = self.node.node_ids[1:]
        self.owners = list(self.workers)   # of the shares
        self.words = {}
        self.map_pages(range(self.jobs[0]["body"]["pages"]), self.collect_all)

    def map_pages(self, pages, then):
        """Each by the next worker; who does not answer is not waited for."""
        left = set(pages)

        def give(page, worker):
            limit = LIMIT_MS * max(1, worker - page - len(self.workers))  # it grows after every worker has had a try

            def answered(answer):
                if answer["body"]["type"] == "error":
                    give(page, worker + 1)
                elif page in left:
                    left.remove(page)
                    if not left:
                        then()
            self.node.rpc(self.workers[worker % len(self.workers)], {
                "type": "map", "job": self.number, "program": self.jobs[0]["body"]["type"], "page": page,
                "owners": self.owners, "limit": limit}, answered, limit)
        for page in list(left):
            give(page, page)

    def collect_all(self):
        for share in range(len(self.owners)):
            self.collect_share(share)

    def collect_share(self, share):
        def answered(answer):
            body, again = answer["body"], lambda: self.collect_share(share)
            if body["type"] == "error":
                self.owners[share] = self.workers[(self.workers.index(self.owners[share]) + 1) % len(self.workers)]
                self.map_pages(range(self.jobs[0]["body"]["pages"]), again)
            elif body["missing"]:
                self.map_pages(body["missing"], again)
            else:
                self.words[share] = body["words"]
                if len(self.words) == len(self.owners):
                    self.end()
        job = self.jobs[0]["body"]
        question = {"type": "collect", "job": self.number, "share": share, "program": job["type"], "pages": job["pages"]}
        self.node.rpc(self.owners[share], question, answered, LIMIT_MS)

    def end(self):
        msg = self.jobs.pop(0)
        words = {word: value for share in self.words.values() for word, value in share.items()}
        self.node.reply(msg, {"type": msg["body"]["type"] + "_ok", "words": words})
        if self.jobs:
            self.begin()

    # --- a worker ---

    def map(self, msg):
        body = msg["body"]

        def read(answer):
            if answer["body"]["type"] != "read_ok":
                return
            shares = [[] for _ in body["owners"]]
            for word, value in PROGRAMS[body["program"]][0](body["page"], answer["body"]["value"]):
                shares[sum(word.encode()) % len(shares)].append([word, value])
            for share, owner in enumerate(body["owners"]):
                part = {"type": "part", "job": body["job"], "share": share, "page": body["page"],
                        "words": self.put_together(body["program"], shares[share])}
                if owner == self.node.node_id:
                    self.part({"body": part})
                else:
                    self.node.send(owner, part)
            self.node.reply(msg, {"type": "map_ok"})
        self.node.rpc("lin-kv", {"type": "read", "key": "page-%d" % body["page"]}, read, body["limit"])

    def put_together(self, program, pairs):
        values = {}
        for word, value in pairs:
            values.setdefault(word, []).append(value)
        return {word: PROGRAMS[program][1](all) for word, all in values.items()}

    def part(self, msg):
        body = msg["body"]
        self.parts = {key: pages for key, pages in self.parts.items() if key[0] >= body["job"]}
        self.parts.setdefault((body["job"], body["share"]), {})[body["page"]] = body["words"]

    def collect(self, msg):
        body = msg["body"]
        pages = self.parts.get((body["job"], body["share"]), {})
        missing = [page for page in range(body["pages"]) if page not in pages]
        words = self.put_together(body["program"], [pair for words in pages.values() for pair in words.items()])
        self.node.reply(msg, {"type": "collect_ok", "missing": missing, "words": {} if missing else words})


node = mapreduce.dlab.Node()
Pushes(node)
node.run()
