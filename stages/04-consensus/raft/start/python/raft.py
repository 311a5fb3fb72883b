"""raft: a log of commands that a majority agrees on.

Clients send {"type": "propose", "command": "..."} to any node. This node starts, reports that it is follower, and leaves
the rest to you. Begin at on_election_timeout."""
import os, sys
sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import dlab

node = dlab.Node()


class Raft:
    role = "follower"
    term = 0          # from part 3 on to be saved, like vote and log: node.save("vote", ...), node.load("vote")
    vote = None
    log = []          # entries: {"term": 1, "command": "..."}; index 1 is log[0]
    commit = 0


raft = Raft()


def report():
    """After each change of role, term or vote: the judge knows them only by this."""
    node.state({"role": raft.role, "term": raft.term, "vote": raft.vote, "commit": raft.commit,
                "last_index": len(raft.log), "last_term": raft.log[-1]["term"] if raft.log else 0})


def start_election_timer():
    node.timer("election", 150 + node.random(150), on_election_timeout)


def on_vote(answer):
    pass  # Step 3 counts the votes here.


def on_election_timeout():
    # Your code comes here: a new term, role candidate, a vote for node.node_id, report(). Then, for each other name
    # in node.node_ids:
    #     node.rpc(name, {"type": "request_vote", "term": raft.term, "candidate_id": node.node_id}, on_vote, 100)
    # It waits 100 ms for the answer.
    start_election_timer()


@node.on("init")
def init(msg):
    # Part 3: load here what an earlier life has saved. Part 5: node.config.get("members") may name the members.
    report()
    start_election_timer()


@node.on("request_vote")
def request_vote(msg):
    node.reply(msg, {"type": "request_vote_ok", "term": raft.term, "vote_granted": False})


@node.on("append_entries")
def append_entries(msg):
    node.reply(msg, {"type": "append_entries_ok", "term": raft.term, "success": False})


@node.on("propose")
def propose(msg):
    if raft.role != "leader":
        node.reply_error(msg, 11, "not the leader")
        return
    # Part 2: append it, send it to all, and reply propose_ok with index and digest when it is applied:
    # node.apply({"index": ..., "term": ..., "command": ...}) for each entry, in order.


@node.on("reconfigure")
def reconfigure(msg):
    node.reply_error(msg, 11, "not the leader")


node.run()
