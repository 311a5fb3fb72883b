"""Checks that the final reads have every acknowledged element, except within a window of `may_lose_ms`."""
from dlab_grader import Body, Draw, Grader, Operation, Violation, run


class Durability(Grader):
    def request(self, draw: Draw) -> Body:
        return {"type": "add", "element": draw.unique}

    def check(self, history: list[Operation]) -> None:
        adds = [op for op in history if op.type == "add" and op.ok]
        self.measures["acknowledged writes"] = len(adds)
        for read in history:
            if read.final and read.ok:
                self.check_read(read, adds)

    def check_read(self, read: Operation, adds: list[Operation]) -> None:
        lost = [op for op in adds if op.request["element"] not in read.reply["value"]]
        self.measures["lost writes"] = max(len(lost), self.measures.get("lost writes", 0))
        if not lost:
            return
        window_ms, allowed_ms = (lost[-1].start_us - lost[0].start_us) // 1000, self.config.get("may_lose_ms")
        seen = f"{len(lost)} of {len(adds)} acknowledged elements are missing, such as {lost[0].request['element']}"
        hint = "which server acknowledged this write, and which one leads at the end?"
        if allowed_ms is None:
            raise Violation("durability: no acknowledged write is lost", "the final read has every such element",
                            seen, [lost[0], read], hint)
        if window_ms > allowed_ms:
            raise Violation("durability: the loss is bounded", f"at most {allowed_ms} ms of writes are lost",
                            f"{seen}; they span {window_ms} ms", [lost[0], lost[-1], read], hint)


run(Durability)
