"""raft: consensus on a replicated log.

Clients send {"type": "propose", "command": "..."} to any node. The starter only reports that it is a follower.
Start with on_election_timeout."""
import os, sys
sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import dlab
from dlab_validate import reject_malformed

node = dlab.Node()


class Raft:
    role = "follower"
    term = 0          # part 3: persist term, vote and log with node.save("vote", ...), node.load("vote")
    vote = None
    log = []          # entries: {"term": 1, "command": "..."}; index 1 is log[0]
    commit = 0


raft = Raft()


def report():
    """Call this whenever the role, term or vote changes. The grader sees only what you report."""
    node.state({"role": raft.role, "term": raft.term, "vote": raft.vote, "commit": raft.commit,
                "last_index": len(raft.log), "last_term": raft.log[-1]["term"] if raft.log else 0})


def next_digest(digest, command):
    """The state machine: returns the digest after this command. The first digest is 0."""
    for byte in (command or "").encode():
        digest = (digest * 31 + byte) % 1000000007
    return digest


def start_election_timer():
    node.timer("election", 150 + node.random(150), on_election_timeout)


def on_vote(answer):
    pass  # Part 1, step 3: count the votes here.


def on_election_timeout():
    # Your code goes here. Increment the term, become a candidate, vote for node.node_id and call report().
    # Then, for every other name in node.node_ids:
    #     node.rpc(name, {"type": "request_vote", "term": raft.term, "candidate_id": node.node_id}, on_vote, 100)
    # The last argument is the timeout in milliseconds.
    start_election_timer()


@node.on("init")
def init(msg):
    # Part 3: load the saved state here. Part 5: node.config.get("members") may list the initial members.
    report()
    start_election_timer()


@node.on("request_vote")
def request_vote(msg):
    node.reply(msg, {"type": "request_vote_ok", "term": raft.term, "vote_granted": False})


@node.on("append_entries")
def append_entries(msg):
    node.reply(msg, {"type": "append_entries_ok", "term": raft.term, "success": False})


@node.on("propose")
def propose(msg: "dlab.RaftPropose"):
    if reject_malformed(node, msg, "command:text"):
        return
    if raft.role != "leader":
        node.reply_error(msg, 11, "not the leader")
        return
    # Part 2: append and replicate the command. Once it is applied, reply propose_ok with index and digest.
    # Call node.apply({"index": ..., "term": ..., "command": ...}) for each entry, in order.


@node.on("reconfigure")
def reconfigure(msg: "dlab.RaftReconfigure"):
    if reject_malformed(node, msg, "add?:text remove?:text"):
        return
    node.reply_error(msg, 11, "not the leader")


node.run()
