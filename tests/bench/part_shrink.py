"""`dlab shrink` on the first failing storm of C references with one planted bug each."""
import json
import re
import shutil
import statistics
import subprocess
import sys
from typing import NamedTuple

from timing import DLAB, ROOT, TINY, cpu_seconds

ITEMS_GOAL, SECONDS_GOAL = 10, 30
# LAB/NAME: the correct code, and what replaces it.
BUGS = {
    "unique-ids/forgets-restarts": ('dlab_int(dlab_load(d, "life"), 0) + 1', "1"),
    "exactly-once/forgets-applied": ("done_add(f, dlab_int(number, 0));", ""),
    "exactly-once/applies-late-copy": (" || number < f->oldest)", ")"),
    "cap/no-write-back": ("if (!r->is_second)\n", "if (!r->is_second && !r->is_write) "
                          'reply_value(d, &request, "cp_read_ok", cp.copy.value); else if (!r->is_second)\n'),
    "cap/refuses-after-writing": ("if (r->is_write && r->is_second)", "if (false)"),
    "broadcast/any-ack-clears-all": ("set_subtract(&batch->peer->unconfirmed, &batch->values);",
                                     "batch->peer->unconfirmed.n = 0;"),
    "broadcast/timeout-is-ack": ('strcmp(m->type, "gossip_ok") == 0', "true"),
    "lamport/note-releases": ('strcmp(m->type, "release") == 0', 'strcmp(m->type, "ack") != 0'),
    "queue/forgets-deliveries": ('m->deliveries = get_int(item, "deliveries");', ""),
    "raft/commits-old-term": (" && log_term(&r->log, index) == r->term)", ")"),
    "raft/ignores-previous-term": ('log_term(&r->log, prev) != dlab_int(dlab_get(m->body, "prev_log_term"), 0)',
                                   "prev > log_last_index(&r->log)"),
    "raft/votes-twice": ("(pre_vote || r->vote < 0 || r->vote == from)", "true"),
    "raft-kv/follower-does-not-save": ("log_save(&r->log, first_new);", ";"),
    "paxos/adopts-first-vote": ('get_int(vote, "ballot") > s->adopted_ballot', "!s->adopted_ballot"),
    "paxos/forgets-promise": ('n->promised = dlab_int(dlab_get(saved, "promised"), 0);', ""),
    "vr/longest-log-wins": ('if (number(a, "last_normal") != number(b, "last_normal"))', "if (false)"),
    "vr/appends-retry": ("struct entry *e = in_progress(r, request);", "struct entry *e = NULL;"),
    "two-phase-commit/commit-unsaved": ("save_commits(n); /*", "; /*"),
    "two-phase-commit/forgets-vote": ('promise(n, dlab_int(dlab_get(one, "number"), 0), &changes);', ""),
    "tendermint/ignores-lock": ("lock_allows ? m->value : NIL", "m->value"),
}


class Shrunk(NamedTuple):
    items: int
    items_before: int
    events: int
    events_before: int
    cpu_seconds: float


def build_node(lab, correct, wrong, folder):
    shutil.copytree(ROOT / "solutions" / lab / "c", folder)
    sources = sorted(folder.glob("*.c"))
    if sum(path.read_text().count(correct) for path in sources) != 1:
        sys.exit(f"bench: the C reference of {lab} must contain this exactly once: {correct}")
    for path in sources:
        path.write_text(path.read_text().replace(correct, wrong))
    subprocess.run(["cc", "-I", ROOT / "core/sdk/c", "-o", folder / "node", *sources, "-lm"], check=True)


def first_failure(lab, folder):
    done = subprocess.run([DLAB, "test", lab, "-t", "storm", "-x", "-j", "1", "--no-shrink", "--json", "-", "--",
                           "./node"], cwd=folder, stdout=subprocess.PIPE, text=True)
    if done.returncode != 1:
        sys.exit(f"bench: no storm of {lab} fails with the bug {folder.name}")
    return next(run for test in json.loads(done.stdout)["tests"] for run in test["runs"] if run["verdict"] == "failed")


def shrink(run_file, folder):
    began = cpu_seconds()
    output = subprocess.check_output([DLAB, "shrink", run_file, "--", "./node"], cwd=folder, text=True)
    counts = re.search(r"(\d+) of (\d+) operations and faults, (\d+) of (\d+) events", output)
    return Shrunk(*map(int, counts.groups()), cpu_seconds() - began)


def measure(report, bug, folder):
    lab = bug.split("/")[0]
    build_node(lab, *BUGS[bug], folder)
    failure = first_failure(lab, folder)
    s = shrink(failure["file"], folder)
    report.line(f"shrink {bug}, seed {failure['seed']}",
                f"{s.items_before} to {s.items} items, {s.events_before} to {s.events} events, {s.cpu_seconds:.1f} s")
    return s


def run(report, folder):
    results = [measure(report, bug, folder / bug) for bug in list(BUGS)[:1 if TINY else None]]
    median = Shrunk(*map(statistics.median, zip(*results)))
    longer = sum(s.events > s.events_before for s in results)
    slowest = max(s.cpu_seconds for s in results)
    report.at_most("operations and faults after shrink, median", median.items, ITEMS_GOAL,
                   f"{median.items:g} of {median.items_before:g}")
    report.line("events after shrink, median", f"{median.events:g} of {median.events_before:g}")
    report.at_most("runs that shrink made longer", longer, 0, str(longer))
    report.at_most("processor seconds of the slowest shrink", slowest, SECONDS_GOAL,
                   f"{slowest:.1f} (median {median.cpu_seconds:.1f})")
