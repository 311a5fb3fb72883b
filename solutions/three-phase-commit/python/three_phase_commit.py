"""three-phase-commit: a bank whose participants finish a transfer even if the coordinator crashes.

The protocol follows Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in Database Systems", section
7.5. It assumes that a node which does not reply within TIMEOUT_MS has crashed.

    uncertain --precommit--> precommitted --decide--> committed
        `--------------------------`-------decide--> aborted

A participant that restarts without a decision is "recovering". Its old state may be out of date, so it takes no part
in termination, and only asks for the outcome."""
from __future__ import annotations

import os
import sys
from collections.abc import Callable
from typing import Any

here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(here, up) for up in ("..", "../../../core/sdk/python")]
import dlab

Json = dict[str, Any]
Replies = dict[str, Json]

COORDINATOR = "n1"
ACCOUNTS = [str(account) for account in range(6)]
START = 10000
TIMEOUT_MS = 200              # far more than a round trip
SILENCE_MS = 2 * TIMEOUT_MS   # a live coordinator is never silent for this long
SEGMENT = 100                 # outcomes in one file, so that a save does not rewrite all of them
UNCERTAIN, PRECOMMITTED, COMMITTED, ABORTED = "uncertain", "precommitted", "committed", "aborted"
RECOVERING = "recovering"


def home(node: dlab.Node, account: str) -> str:
    return node.node_ids[1 + int(account) % (len(node.node_ids) - 1)]


def ask_all(node: dlab.Node, requests: dict[str, Json], then: Callable[[Replies], None]) -> None:
    """Sends each node its request. Passes on the replies once every node has replied or timed out."""
    replies: Replies = {}

    def collect(msg: Json) -> None:
        replies[msg["src"]] = msg["body"]
        if len(replies) == len(requests):
            then({name: body for name, body in replies.items() if body["type"] != "error"})

    for name, request in requests.items():
        node.rpc(name, request, collect, TIMEOUT_MS)
    if not requests:
        then({})


def show(node: dlab.Node, txn: str, state: str) -> None:
    decided = state in (COMMITTED, ABORTED)
    node.show("transaction", txn, state, tone=state if decided else None, settled=decided)


class Coordinator:
    """Runs one request at a time. It saves only its commits."""

    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        self.epoch: int = (node.load("epoch") or 0) + 1
        node.save("epoch", self.epoch)
        self.committed: list[str] = []
        while segment := node.load(f"committed-{len(self.committed)}"):
            self.committed += segment
        self.count = 0
        self.queue: list[Json] = []  # the first one is running
        self.txn = ""                # the running transfer, until it is decided
        node.on("transfer", self.on_transfer)
        node.on("read", self.enqueue)
        node.on("get_state", self.on_get_state)
        node.on("balance", lambda msg: node.reply_error(msg, 12, "n1 stores no accounts"))

    def on_transfer(self, msg: Json) -> None:
        source, target, amount = (msg["body"].get(key) for key in ("from", "to", "amount"))
        if all(type(n) is int for n in (source, target, amount)) and source != target and amount > 0 \
                and {str(source), str(target)} <= set(ACCOUNTS):
            self.enqueue(msg)
        else:
            self.node.reply_error(msg, 12, "a transfer needs two accounts and a positive amount")

    def enqueue(self, msg: Json) -> None:
        self.queue.append(msg)
        if len(self.queue) == 1:
            self.run_next()

    def run_next(self) -> None:
        if self.queue and self.queue[0]["body"]["type"] == "read":
            self.read([])
        elif self.queue:
            self.prepare(self.queue[0]["body"])

    def finish(self, reply: Json) -> None:
        self.node.reply(self.queue.pop(0), reply)
        self.run_next()

    def read(self, balances: list[int]) -> None:
        """No transfer starts meanwhile, and the locks hide any that an earlier incarnation left unfinished."""
        def collect(msg: Json) -> None:
            if msg["body"]["type"] == "error":
                self.finish({"type": "error", "code": 11, "text": "an account is unavailable"})
            else:
                self.read([*balances, msg["body"]["balance"]])

        if len(balances) == len(ACCOUNTS):
            self.finish({"type": "read_ok", "balances": balances})
        else:
            account = len(balances)
            self.node.rpc(home(self.node, str(account)), {"type": "balance", "account": account}, collect, TIMEOUT_MS)

    def next_id(self) -> str:
        self.count += 1
        return f"{self.epoch}-{self.count}"

    def prepare(self, transfer: Json) -> None:
        self.txn = self.next_id()
        changes = {str(transfer["from"]): -transfer["amount"], str(transfer["to"]): transfer["amount"]}
        participants = sorted({home(self.node, account) for account in changes})
        request = {"type": "prepare", "txn": self.txn, "participants": participants, "changes": changes}
        show(self.node, self.txn, "voting")
        ask_all(self.node, dict.fromkeys(participants, request), lambda votes: self.count_votes(participants, votes))

    def count_votes(self, participants: list[str], replies: Replies) -> None:
        votes = [reply["vote"] for reply in replies.values()]
        if votes.count("yes") == len(participants):
            self.precommit(participants)
        elif "no" in votes:
            self.decide(participants, {"type": "error", "code": 22, "text": "insufficient funds"})
        else:
            self.decide(participants, {"type": "error", "code": 11, "text": "an account is unavailable"})

    def precommit(self, participants: list[str]) -> None:
        """A participant that does not reply has crashed. It voted yes, so the commit goes ahead."""
        show(self.node, self.txn, PRECOMMITTED)
        ask_all(self.node, dict.fromkeys(participants, {"type": "precommit", "txn": self.txn}),
                lambda _: self.decide(participants, {"type": "transfer_ok"}))

    def decide(self, participants: list[str], reply: Json) -> None:
        txn, self.txn = self.txn, ""
        commit = reply["type"] == "transfer_ok"
        if commit:
            self.save_commit(txn)
        show(self.node, txn, COMMITTED if commit else ABORTED)
        self.node.log(f"decided to {'commit' if commit else 'abort'} {txn}")
        ask_all(self.node, dict.fromkeys(participants, {"type": "decide", "txn": txn, "commit": commit}),
                lambda _: self.finish(reply))

    def save_commit(self, txn: str) -> None:
        first = len(self.committed) // SEGMENT * SEGMENT
        self.committed.append(txn)
        self.node.save(f"committed-{first}", self.committed[first:])

    def state_of(self, txn: str) -> str:
        """A missing record does not mean abort here, because the participants may commit on their own."""
        return COMMITTED if txn in self.committed else UNCERTAIN if txn == self.txn else RECOVERING

    def on_get_state(self, msg: Json) -> None:
        self.node.reply(msg, {"type": "get_state_ok", "state": self.state_of(msg["body"]["txn"])})


class Participant:
    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        initial = {account: START for account in ACCOUNTS if home(node, account) == node.node_id}
        saved = node.load("bank") or {"balances": initial, "prepared": {}, "outcomes": {}}
        self.balances: dict[str, int] = saved["balances"]
        self.prepared: dict[str, Json] = saved["prepared"]  # undecided transactions; their accounts are locked
        self.recent: dict[str, bool] = saved["outcomes"]    # the outcomes that are not in a segment yet
        self.outcomes = dict(self.recent)                   # all of them, kept for nodes that ask later
        self.segments = 0
        while segment := node.load(f"segment-{self.segments}"):
            self.outcomes.update(segment)
            self.segments += 1
        self.states: dict[str, str] = {}                    # of the undecided ones; not saved
        self.readers: list[Json] = []                       # balance requests for locked accounts
        for name in ("prepare", "precommit", "decide", "get_state", "balance"):
            node.on(name, getattr(self, "on_" + name))
        for txn in list(self.prepared):
            self.recover(txn)

    def save(self) -> None:
        """An outcome is saved atomically with the balances. Only then may it move to a segment."""
        self.node.save("bank", {"balances": self.balances, "prepared": self.prepared, "outcomes": self.recent})
        if len(self.recent) >= SEGMENT:
            self.node.save(f"segment-{self.segments}", self.recent)
            self.segments, self.recent = self.segments + 1, {}

    def set_state(self, txn: str, state: str) -> None:
        self.states[txn] = state
        show(self.node, txn, state)

    def is_locked(self, account: str) -> bool:
        return any(account in record["changes"] for record in self.prepared.values())

    def on_balance(self, msg: Json) -> None:
        account = msg["body"].get("account")
        if type(account) is not int or str(account) not in self.balances:
            self.node.reply_error(msg, 12, "this node does not store that account")
        elif self.is_locked(str(account)):
            self.readers.append(msg)
        else:
            self.node.reply(msg, {"type": "balance_ok", "balance": self.balances[str(account)]})

    # --- the three phases ---

    def vote(self, txn: str, changes: dict[str, int]) -> str:
        if txn in self.outcomes or any(map(self.is_locked, changes)):
            return "busy"
        return "yes" if all(self.balances[account] + change >= 0 for account, change in changes.items()) else "no"

    def on_prepare(self, msg: Json) -> None:
        txn = msg["body"]["txn"]
        changes = {account: change for account, change in msg["body"]["changes"].items() if account in self.balances}
        vote = self.vote(txn, changes)
        if vote == "yes":
            self.prepared[txn] = {"changes": changes, "participants": msg["body"]["participants"]}
            self.save()
            self.set_state(txn, UNCERTAIN)
            self.watch_coordinator(txn)
        self.node.reply(msg, {"type": "prepare_ok", "vote": vote})

    def is_operational(self, txn: str) -> bool:
        return self.states.get(txn) in (UNCERTAIN, PRECOMMITTED)

    def on_precommit(self, msg: Json) -> None:
        txn = msg["body"]["txn"]
        if self.is_operational(txn):
            self.set_state(txn, PRECOMMITTED)
            self.watch_coordinator(txn)
        self.node.reply(msg, {"type": "precommit_ok"})

    def on_decide(self, msg: Json) -> None:
        self.finish(msg["body"]["txn"], msg["body"]["commit"])
        self.node.reply(msg, {"type": "decide_ok"})

    def finish(self, txn: str, commit: bool) -> None:
        if txn in self.outcomes:
            return
        self.outcomes[txn] = self.recent[txn] = commit
        self.states.pop(txn, None)
        for account, change in self.prepared.pop(txn, {"changes": {}})["changes"].items():
            self.balances[account] += change if commit else 0
        self.save()
        self.node.cancel_timer(txn)
        show(self.node, txn, COMMITTED if commit else ABORTED)
        readers, self.readers = self.readers, []
        for reader in readers:
            self.on_balance(reader)

    def state_of(self, txn: str) -> str:
        """A node that has not voted yes aborts now, so that it cannot vote yes on a prepare that is still in flight."""
        if txn in self.states:
            return self.states[txn]
        self.finish(txn, False)
        return COMMITTED if self.outcomes[txn] else ABORTED

    def on_get_state(self, msg: Json) -> None:
        self.node.reply(msg, {"type": "get_state_ok", "state": self.state_of(msg["body"]["txn"])})

    # --- the termination protocol ---

    def peers(self, txn: str) -> list[str]:
        return [name for name in self.prepared[txn]["participants"] if name != self.node.node_id]

    def watch_coordinator(self, txn: str) -> None:
        """Participants take over in the order of their names. Each leaves the one before it enough time to finish."""
        rank = self.prepared[txn]["participants"].index(self.node.node_id)
        self.node.timer(txn, SILENCE_MS + rank * (SILENCE_MS + 2 * TIMEOUT_MS), lambda: self.take_over(txn))

    def collect_states(self, txn: str, names: list[str], then: Callable[[str, dict[str, str]], None]) -> None:
        def collect(replies: Replies) -> None:
            if txn in self.prepared:
                then(txn, {name: reply["state"] for name, reply in replies.items()})

        ask_all(self.node, dict.fromkeys(names, {"type": "get_state", "txn": txn}), collect)

    def take_over(self, txn: str) -> None:
        self.node.log(f"the coordinator is silent: taking over {txn}")
        self.collect_states(txn, self.peers(txn), self.terminate)

    def terminate(self, txn: str, states: dict[str, str]) -> None:
        """The termination rule. Nodes that are down or recovering have no say."""
        known = {self.states[txn], *states.values()}
        if ABORTED in known or COMMITTED in known:
            self.announce(txn, COMMITTED in known)
        elif PRECOMMITTED in known:
            self.precommit(txn, [name for name, state in states.items() if state == UNCERTAIN])
        else:
            self.announce(txn, False)

    def precommit(self, txn: str, uncertain: list[str]) -> None:
        """If this node committed first and then crashed, the uncertain ones would abort."""
        self.set_state(txn, PRECOMMITTED)
        ask_all(self.node, dict.fromkeys(uncertain, {"type": "precommit", "txn": txn}),
                lambda _: self.announce(txn, True))

    def announce(self, txn: str, commit: bool) -> None:
        if txn in self.prepared:
            peers = self.peers(txn)
            self.node.log(f"decided to {'commit' if commit else 'abort'} {txn} without the coordinator")
            self.finish(txn, commit)
            ask_all(self.node, dict.fromkeys(peers, {"type": "decide", "txn": txn, "commit": commit}), lambda _: None)

    # --- recovery ---

    def recover(self, txn: str) -> None:
        self.set_state(txn, RECOVERING)
        self.ask_outcome(txn)

    def ask_outcome(self, txn: str) -> None:
        self.collect_states(txn, [COORDINATOR, *self.peers(txn)], self.resolve)

    def resolve(self, txn: str, states: dict[str, str]) -> None:
        known = list(states.values())
        if COMMITTED in known or ABORTED in known:
            self.announce(txn, COMMITTED in known)
        elif self.is_total_failure(txn, known):
            self.announce(txn, False)
        else:
            self.node.timer(txn, TIMEOUT_MS, lambda: self.ask_outcome(txn))

    def is_total_failure(self, txn: str, known: list[str]) -> bool:
        """The coordinator and all peers have restarted without a decision, so there never was one."""
        return known.count(RECOVERING) == 1 + len(self.peers(txn))


def main(coordinator: type[Coordinator] = Coordinator, participant: type[Participant] = Participant) -> None:
    node = dlab.Node()

    def init(_: Json) -> None:
        if node.node_id == COORDINATOR:
            coordinator(node)
        else:
            participant(node)

    node.on("init", init)
    node.run()


if __name__ == "__main__":
    main()
