#!/usr/bin/env python3
"""Runs Debian's builds of three Raft libraries and memberlist, as nodes that were not written for the graders.

A library may fail only as LIBRARIES says. Any other failure is a false alarm, until it has been traced to the library
or to a rule of the lesson. The adapters are in tests/nodes/libraries."""
import argparse
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import run, tally
from lab import DLAB, NODES, ROOT, Lab

ADAPTERS = ROOT / "tests/nodes/libraries"
SEEDS_FOR_A_BUG = 10


class Failure(NamedTuple):
    """A known failure. It must occur, unless it is rare."""
    where: str            # TEST or TEST/PHASE
    rule: str             # how the verdict's rule begins
    cause: str
    words: str = ""       # of the verdict's `seen` or `hint`
    is_rare: bool = False
    bug: str = ""         # the adapter works around the cause, except with `-bug` and this name

    @property
    def test(self):
        return self.where.partition("/")[0]

    @property
    def absence(self):
        return f"no run failed with \"{self.rule}\", despite this cause: {self.cause}"

    def explains(self, failed):
        phase = self.where.partition("/")[2]
        return (phase in ("", failed.get("phase", {}).get("id")) and failed.get("rule", "").startswith(self.rule)
                and any(self.words in failed.get(key, "") for key in ("seen", "hint")))


class Library(NamedTuple):
    adapter: str
    package: str
    version: str    # the adapters read private fields, and the failures are those of this version
    settings: list  # each is a lab and the adapter's flags; bugs are shown with the first
    storms: int
    failures: list


SLOW_REPAIR = Failure("log-backup", "Efficiency: log repair takes few round trips",
                      "The leader backs up one entry per rejection. Raft allows that, but rule 22 does not.")

LIBRARIES = [
    Library("etcd_raft", "golang-etcd-server-dev", "3.4.", ["raft", "raft -names -prevote", "raft-kv -kv"], 1000, [
        SLOW_REPAIR,
        Failure("storm", "Quorum: a leader needs votes from a majority",
                "A configuration takes effect only when it is applied, so a candidate can win with the previous "
                "majority. Rule 35 demands the latest configuration.",
                words="the membership has changed", is_rare=True),
    ]),
    Library("hashicorp_raft", "golang-github-hashicorp-raft-dev", "1.1.2", ["raft -names", "raft"], 200, [
        SLOW_REPAIR,
        Failure("persist-vote/torn-grant", "Leader Completeness: no vote for an outdated log",
                "persistVote writes the term and the candidate separately. A crash between them pairs the new term "
                "with the previous candidate, whose request is then granted as a repeated one.", bug="torn-vote"),
        Failure("snap-install/conflict", "Log order: terms never decrease along the log",
                "installSnapshot keeps the end of the log, even if it conflicts with the snapshot.",
                bug="conflicting-log"),
        Failure("snap-install-crash/torn-write", "Log order: a recovered log continues its snapshot",
                "After a restart, the node loads such a log beside its snapshot.", bug="conflicting-log"),
        Failure("snap-install-lossy", "Apply order: entries are applied in order",
                "installSnapshot accepts a delayed snapshot that is older than the state machine.",
                words="installed a snapshot", bug="stale-snapshot"),
    ]),
    Library("libraft", "libraft-dev", "0.15.", ["raft -names", "raft"], 1000, [
        SLOW_REPAIR,
        Failure("persist-replaced", "Commit rule: a majority stores an entry before it is applied",
                "recvAppendEntries acknowledges the follower's whole log, not only the part that the request has "
                "verified. The leader counts stale entries as copies of its own.", bug="acknowledgement"),
        Failure("persist-figure-8", "Commit rule: count replicas only for entries of the current term",
                "replicationQuorum does not compare the entry's term with the leader's.", bug="figure-8"),
        Failure("member-remove/too-early", "Membership: a new leader commits in its own term before any change",
                "membershipCanChangeConfiguration lacks this condition, which is Ongaro's correction of 2015.",
                bug="early-change"),
        Failure("member-one-at-a-time/restarted", "Liveness: a connected majority elects a leader",
                "restoreEntries takes the last change in the log for committed, so it is not undone when it is "
                "overwritten. The node believes that it has been removed, and refuses to vote.", bug="loaded-change"),
        Failure("member-remove-leader/last-two", "Liveness: a connected majority elects a leader",
                "A node with its own uncommitted removal in its log neither stands (tickFollower) nor votes "
                "(electionVote). The other member needs its vote, so there is never a leader again.",
                words="was asked to remove itself"),
        Failure("storm", "a node does not exit or crash",
                "To undo a change, membershipRollback reads the previous one from the log. It gets a null pointer if "
                "that entry has been compacted.", words="signal 11", is_rare=True),
    ]),
    Library("memberlist", "golang-github-hashicorp-memberlist-dev", "0.2.2", ["swim"], 100, [
        Failure("join-again/late-join", "Graceful leave: a node that has left stays off the lists",
                "deadNode ignores a higher incarnation of a member that has already left, so a delayed \"alive\" of "
                "that incarnation brings it back."),
        Failure("storm", "Accuracy: an indirectly reachable node is not suspected",
                "kRandomNodes gives up after three random draws per member. In a small group it can miss the only "
                "helper, and then there is no indirect probe.", is_rare=True),
    ]),
]


def installed_version(package):
    return run("sh", "-c", f"dpkg-query --show --showformat='${{Version}}' {package}", status=None).stdout


def build(library):
    """It also runs the linters, because `make lint` must work without the libraries."""
    folder, node = ADAPTERS / library.adapter, NODES / library.adapter
    NODES.mkdir(parents=True, exist_ok=True)
    if sources := sorted(folder.glob("*.c")):
        flags = ["-Wall", "-Wextra", "-Wno-unused-parameter", "-Werror", "-I", ROOT / "core/sdk/c"]
        run("clang-tidy-22", "--quiet", "--checks=-clang-analyzer-*", *sources, "--", *flags)
        run("cc", "-O2", *flags, "-o", node, *sources, "-lraft", "-lm")
    else:
        env = {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode"}
        run("go", "vet", ".", "../wire", cwd=folder, env=env)
        run("go", "build", "-ldflags=-w", "-o", node, ".", cwd=folder, env=env)
    return node


def failures_of(lab, command, test, seeds):
    """Yields each run that did not pass, with dlab's output. If dlab itself fails, the run is empty."""
    seed = 1
    while seed <= seeds:
        job = lab.grade("library", command, "-t", test, "--seed", str(seed), "--seeds", str(seeds - seed + 1), "-x")
        if not job.status:
            return
        failed = [one for one in job.runs if one["verdict"] != "passed"] or [{}]
        yield from ((one, job.text) for one in failed)
        seed = failed[-1].get("seed", seeds) + 1


def is_caught(lab, command, failure):
    """One seed is not enough, because a threaded node's schedule also depends on its environment."""
    return any(failure.explains(failed) for failed, _ in failures_of(lab, command, failure.test, SEEDS_FOR_A_BUG))


def problem_in(lab, command, test, seeds, known):
    """Returns None if the test fails only as known, and does so unless that is rare."""
    missing = {failure for failure in known if not failure.is_rare}
    for failed, text in failures_of(lab, command, test, seeds):
        causes = {failure for failure in known if failure.explains(failed)}
        if not causes:
            return text
        missing -= causes
    return "\n".join(failure.absence for failure in missing if not is_caught(lab, command, failure)) or None


def check(library, labs, args):
    node = build(library)
    for setting in library.settings:
        name, *flags = setting.split()
        for test in filter(args.selects, labs[name].tests_of(None)):
            known = [failure for failure in library.failures if failure.test == test and not failure.bug]
            seeds = (args.storms or library.storms) if test == "storm" else args.seeds
            problem = problem_in(labs[name], [node, *flags], test, seeds, known)
            tally.check(" ".join([library.adapter, f"{name}/{test}", *flags]), problem is None, problem)
    name, *flags = library.settings[0].split()
    for failure in library.failures:
        if failure.bug and args.selects(failure.test):
            tally.check(f"{library.adapter} {name}/{failure.where} catches {failure.bug}",
                        is_caught(labs[name], [node, *flags, "-bug", failure.bug], failure), failure.absence)


def main():
    adapters = [library.adapter for library in LIBRARIES]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=adapters, default=adapters)
    parser.add_argument("--tests", nargs="+", default=[""], metavar="PREFIX")
    parser.add_argument("--seeds", type=int, default=1, help="of each directed test")
    parser.add_argument("--storms", type=int, help="instead of each library's own number")
    args = parser.parse_args()
    args.selects = lambda test: test.startswith(tuple(args.tests))
    subprocess.run(["sh", ROOT / "tests/tools/install.sh", "real-libraries"], check=True)
    os.environ["DLAB_NO_SHRINK"] = "1"
    labs = {row["id"]: Lab(row) for row in json.loads(subprocess.check_output([DLAB, "list", "--json"]))["labs"]}
    for library in (library for library in LIBRARIES if library.adapter in args.only):
        if installed_version(library.package).startswith(library.version):
            check(library, labs, args)
        else:
            tally.skip(library.adapter, f"it needs version {library.version.rstrip('.')} of {library.package}")
    tally.finish()


if __name__ == "__main__":
    main()
