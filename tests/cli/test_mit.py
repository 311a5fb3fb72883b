#!/usr/bin/env python3
"""`dlab test raft` in a checkout of MIT's lab. The Raft is our own, from tests/nodes/mit."""
import json
import shutil
import unittest

from harness import ROOT, SOAK, Case, main, run

FULL_STATE = """package raft

func (rf *Raft) DlabState() (string, int, int, int, int, int) {
    rf.mu.Lock()
    defer rf.mu.Unlock()
    return rf.role, rf.Term, rf.Vote, rf.commit, rf.last(), rf.termAt(rf.last())
}
"""
NOT_GO = "The course's own file. dlab must build without it.\n"

# Mistakes that only the shim can see: the edits, the test and the diagnosis. LINE is the line with the mark.
MARK = "/* here */"
SLIPS = {
    "applyCh with the lock held": (
        {"rf.mu.Unlock()\n\t\tapplyCh <- message": f"applyCh <- message {MARK}\nrf.mu.Unlock()"},
        "snap-bounded", r"is blocked in \w+: apply waits to send on a channel at raft.go:LINE"),
    "a second Lock": (
        {"lead() {": f"lead() {{ rf.mu.Lock() {MARK}"},
        "elect-one", r"is blocked in \w+: lead waits for a lock at raft.go:LINE, called from"),
    "a second Lock before any message": (
        {"stand() {": f"stand() {{ rf.mu.Lock() {MARK}"},
        "elect-one", r"is blocked in \w+: stand waits for a lock at raft.go:LINE, called from"),
    "no Unlock": (
        {"defer rf.mu.Unlock()\n\tlastTerm": "lastTerm"}, "elect-one", "did RequestVote return without Unlock"),
    "a Call with the lock held": (
        {"\t\t\trf.mu.Lock()\n\t\t\tdefer rf.mu.Unlock()\n": "",
         "go func() {": "go func() { rf.mu.Lock(); defer rf.mu.Unlock()"},
        "elect-many", "lock held across a Call|waits in Call"),
    "a lower-case field": ({"VoteGranted": "voteGranted"}, "elect-one", "RequestVoteReply.voteGranted is lost"),
    "a lower-case field in the log": (
        {"\tCommand interface{}": "\tcommand interface{}", "].Command,": "].command,"},
        "log-agree", "Entry.command is lost"),
    "a reply that is not empty": (
        {"new(Reply)": "&Reply{Success: true}"}, "log-rejoin", "success=false, but the caller saw true"),
}

# Changes that leave the Raft correct.
OTHER_NAMES = {
    "Success": "OK", "PrevLog": "LeaderPrevLog", "AppendEntries": "Replicate", "Retry": "RetryIndex",
    "LastLogIndex, LastLogTerm int }": "LastLogIndex, LastLogTerm, From int }",
    "rf.termAt(rf.last())}, 1": "rf.termAt(rf.last()), rf.me}, 1",
    "func Make(": "func (*Raft) DoRequestVote(int, *RequestVoteArgs) {}\nfunc Make(",
}
OLD_TERM_IN_VOTES = {
    "\treply.Term = rf.Term\n}\n\nfunc (rf *Raft) lead": "}\n\nfunc (rf *Raft) lead",
    "\tlastTerm := ": "\treply.Term = rf.Term\n\tlastTerm := ",
    "rf.isCurrent(*replyTerm) && rf.Term == term": "rf.isCurrent(*replyTerm); rf.Term == term",
}
HEARTBEATS_WITHOUT_INDEX = {
    "func (rf *Raft) sendEntries(peer int) {": """func (rf *Raft) sendEntries(peer int) {
        beat := new(Reply)
        rf.call(peer, "AppendEntries", &AppendEntriesArgs{Term: rf.Term, PrevLogIndex: -1}, beat, &beat.Term, func() {})
    """,
    "\tif !rf.follow(args.Term, reply) || ": """if args.PrevLogIndex == -1 {
        reply.Success = rf.follow(args.Term, reply)
        return
    }
    if !rf.follow(args.Term, reply) || """,
}
PRE_VOTE_FLAG = {
    "LastLogIndex, LastLogTerm int }": "LastLogIndex, LastLogTerm int; PreVote bool }",
    "rf.termAt(rf.last())}, 1": """rf.termAt(rf.last()), false}, 1
        poll := new(RequestVoteReply)
        rf.call((rf.me+1)%len(rf.peers), "RequestVote", &RequestVoteArgs{Term: rf.Term, PreVote: true}, poll,
            &poll.Term, func() {})""",
    "\tlastTerm := ": "if args.PreVote { reply.VoteGranted = true; return }\nlastTerm := ",
}
LOCAL_FIELDS = {
    "PreVote bool }": "PreVote bool; Done chan bool; Cancel *func(); wake chan bool }",
    "rf.termAt(rf.last()), false}": "rf.termAt(rf.last()), false, make(chan bool), new(func()), make(chan bool)}",
    "VoteGranted bool": "VoteGranted bool; Then func()", "VoteGranted": "OK",
}

# Correct too, but the types do not show which replies are votes.
UNCLEAR_VOTES = {
    "a status code": {
        "VoteGranted bool": "VoteGranted int", "\tlastTerm := ": "reply.VoteGranted = 1\nlastTerm := ",
        "args.CandidateId, true": "args.CandidateId, 0", "if reply.VoteGranted": "if reply.VoteGranted == 0"},
    "two flags": {
        "VoteGranted bool": "Success, Voted bool", "VoteGranted": "Success",
        "\tlastTerm := ": "reply.Voted = true\nlastTerm := "},
    "the skeleton's handler is unused": {
        '"RequestVote"': '"HandleRequestVote"', ") RequestVote(": ") HandleRequestVote(",
        "func Make(": "func (*Raft) RequestVote(*RequestVoteArgs, *RequestVoteReply) {}\nfunc Make("},
    "a term marks a pre-vote": {
        **PRE_VOTE_FLAG, "PreVote bool": "NextTerm int", "false}, 1": "0}, 1", "PreVote: true": "NextTerm: rf.Term + 1",
        "args.PreVote": "args.NextTerm > 0"},
}

# Correct too, but some checks cannot read these messages: the edits and the reason.
UNREADABLE = {
    "indexes from 0": (
        {"{rf.Term, prev, ": "{rf.Term, prev - 1, ",
         "\tif !rf.follow(args.Term, reply) || ": "args.PrevLogIndex++\nif !rf.follow(args.Term, reply) || "},
        "has entries after `prevLogIndex` -1"),
    "a result that may mean something else": (
        {"Success     bool": "OK, Conflict bool", "Success": "OK",
         "reply.Retry = rf.commit + 1": "reply.Retry, reply.OK, reply.Conflict = rf.commit+1, true, true",
         "if !reply.OK {\n\t\t\trf.next": "if !reply.OK || reply.Conflict {\n\t\t\trf.next"},
        "lacks true or false in the field `success`"),
}

SECOND_VOTE = {" && (rf.Vote == -1 || rf.Vote == args.CandidateId)": ""}
EARLY_COMMIT = {"sorted[(len(sorted)-1)/2]": "sorted[len(sorted)-1]"}
TRUNCATION = {"\tindex := args.PrevLogIndex\n": """index := args.PrevLogIndex
    if index >= rf.Base { rf.Log = rf.Log[:index+1-rf.Base] }
"""}

# Mistakes that the messages show: the edits, the test and the advice.
MISTAKES = {
    "a truncation without a conflict": (
        {**TRUNCATION, **HEARTBEATS_WITHOUT_INDEX}, "persist-partitioned",
        r"had entry \d+, then got an AppendEntries that ends at index.*truncate its log"),
    "entries that are not saved": (
        {"\t}\n\trf.persist()\n\tif args.LeaderCommit": "\t}\n\tif args.LeaderCommit"}, "persist-partitioned",
        r"had entry \d+, then restarted.*persist its log"),
    "votes by length": (
        {"args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm &&": "lastTerm >= 0 &&"}, "log-behind",
        r"had entry \d+, yet voted for n\d.*first the terms"),
    "votes by the start of the log": (
        {"rf.me, rf.last(), rf.termAt(rf.last())}": "rf.me, rf.Base, rf.termAt(rf.Base)}",
         "lastTerm := rf.termAt(rf.last())": "lastTerm := rf.termAt(rf.Base)", ">= rf.last()": ">= rf.Base"},
        "log-late", r"had entry \d+.* voted for .*the last entry of its own log"),
    "no check of the term": (
        {"|| !rf.has(args.PrevLogIndex, args.PrevLogTerm)": "|| args.PrevLogIndex > rf.last()"}, "log-rejoin",
        "but its leader has one of term.*compare prevLogTerm"),
    "a commit before the check": (
        {"\tif !rf.follow(args.Term, reply) || ": """if args.Term >= rf.Term && args.LeaderCommit <= rf.last() {
            rf.commitUpTo(args.LeaderCommit)
        }
        if !rf.follow(args.Term, reply) || """}, "log-behind", "but its leader has one of term.*commit index"),
    "a leader that does not step down": (
        {'= term, -1, "follower"': "= term, -1, rf.role"}, "elect-again",
        "led an earlier term.*never asked for votes.*step down.*GetState"),
    "a vote that leaves the term alone": (
        {"if rf.isCurrent(args.Term) && isUpToDate && (rf.Vote == -1 || rf.Vote == args.CandidateId)":
         "if args.Term > rf.Term && isUpToDate",
         "rf.isCurrent(*replyTerm) && rf.Term": "rf.isCurrent(*replyTerm); rf.Term"},
        "elect-again", "GetState stayed in an earlier term.*adopt the candidate's term"),
    "a timer that every request for votes restarts": (
        {"\tlastTerm := ": "rf.deadline = time.Now().Add(time.Second)\nlastTerm := "}, "log-behind",
        "neither voted nor asked for votes.*restart its election timer"),
    "a timer that stale heartbeats restart": (
        {"\tisLeader := ": "rf.postponeElection()\nisLeader := "}, "elect-stale-leader",
        r"kept arriving from n\d.*the old leader of term.*leave the election timer alone"),
    "a victory before the requests": (
        {"rf.termAt(rf.last())}, 1": "rf.termAt(rf.last())}, 1\nif rf.next != nil { rf.lead() }"}, "elect-many",
        "before it had asked for votes in that term.*left over"),
    "a snapshot that is never applied": (
        {"\t\tapplyCh <- message": "if message.CommandValid { applyCh <- message }"}, "snap-install",
        "received an InstallSnapshot, and then applied entry.*a single thread"),
    "heartbeats without the commit index": (
        {"\tif args.LeaderCommit < index {": "if len(args.Entries) == 0 { index = 0 }\nif args.LeaderCommit < index {"},
        "log-agree", "accepted an AppendEntries with leaderCommit.*when the message has none"),
}

REFUSALS = {
    "test kvraft": "kvraft is not supported", "guide kvraft1": "kvraft1 is not supported",
    "run shardkv": "shardkv is not supported", "test echo": "builds only raft", "next echo": "builds only raft",
    "watch echo": "builds only raft", "test raft --fabric docker": "only on sim and proc", "reset raft": "no starter",
    "course update": "cannot follow another course",
}


@unittest.skipUnless(shutil.which("go"), "Go is not installed")
class Checkout(Case):
    env = {"CGO_ENABLED": "0"}

    def setUp(self):
        super().setUp()
        self.work = self.folder / "my labs"
        self.module = shutil.copytree(ROOT / "tests/nodes/mit", self.work / "src")
        self.package = self.module / "raft"
        (self.package / "config.go").write_text(NOT_GO)

    def edit(self, old, new, path=None):
        path = path or self.package / "raft.go"
        self.assertIn(old, path.read_text())
        path.write_text(path.read_text().replace(old, new))

    def use_variant(self, *edits):
        shutil.copy(ROOT / "tests/nodes/mit/raft/raft.go", self.package)
        for some in edits:
            for old, new in some.items():
                self.edit(old, new)

    def use_layout_of_2025(self):
        self.package = self.package.rename(self.module / "raft1")
        for folder in ("tester1", "raftapi"):
            (self.module / folder).mkdir()
        for old, new in {"config.go": "raft1/server.go", "persister.go": "tester1/persister.go"}.items():
            (self.package / old).rename(self.module / new)
        (self.package / "test.go").write_text(NOT_GO)
        source = (self.package / "raft.go").read_text()
        apply_msg = source[source.index("type ApplyMsg"):source.index("type Entry")]
        (self.module / "raftapi/raftapi.go").write_text(
            f"package raftapi\n{apply_msg}type Raft interface{{ GetState() (int, bool) }}\n")
        self.edit("6.824", "6.5840", self.module / "go.mod")
        for old, new in {apply_msg: "", "ApplyMsg": "raftapi.ApplyMsg", "*Persister": "*tester.Persister",
                         ") *Raft {": ') raftapi.Raft {\n\ttester.Annotate("peer", "starts", "")',
                         '"6.824/labrpc"': '"6.5840/labrpc"\n"6.5840/raftapi"\ntester "6.5840/tester1"'}.items():
            self.edit(old, new)

    def results(self, words, **options):
        report = self.dlab(f"test raft -j 1 --no-shrink --json {self.folder}/report.json {words}", **options)
        return report, {test["id"]: test for test in json.loads((self.folder / "report.json").read_text())["tests"]}

    def test_a_correct_raft_passes_and_the_checkout_is_unchanged(self):
        git = ["git", "-C", self.work, "-c", "user.name=a", "-c", "user.email=a@example.org"]
        for words in (["init"], ["add", "."], ["commit", "-m", "start"]):
            run(*git, *words)
        tests = "" if SOAK else "-t elect-again -t log-rejoin -t persist-figure-8 -t snap-install"
        output, _ = self.results(tests, cwd="src/raft")
        self.assertEqual(output.unwrapped.count("no DlabState (see `dlab guide mit`): the commit index and the log"), 1)
        self.assertNotIn("differs", output)
        self.assertEqual(run(*git, "status", "--porcelain"), "")
        self.assertEqual(run(*git, "status", "--porcelain", "--ignored"), "!! .dlab/\n")

        self.edit("return false", "return true", self.module / "labrpc/labrpc.go")
        run(*git, "commit", "-am", "edit")
        shutil.rmtree(self.work / ".dlab")
        self.assertIn("labrpc/labrpc.go differs", self.says("test raft -j 1 -t elect-one"))

    def test_the_course_s_updates_and_line_endings_are_not_edits(self):
        def commit(author):
            git = ["git", "-C", self.work, "-c", "user.name=a", "-c", f"user.email={author}"]
            for words in (["init"], ["add", "."], ["commit", "--allow-empty", "-m", "update"]):
                run(*git, *words)

        network = self.module / "labrpc/labrpc.go"
        commit("teacher@csail.mit.edu")
        self.edit("return false", "return true", network)
        commit("assistant@example.org")
        commit("teacher@csail.mit.edu")
        network.write_bytes(network.read_bytes().replace(b"\n", b"\r\n"))
        self.edit("return nil", "return []byte{}", self.package / "persister.go")
        commit("student@mit.edu")
        output = self.says("test raft -j 1 -t elect-one")
        self.assertNotIn("labrpc.go differs", output)
        self.assertIn("persister.go differs", output)

    def test_the_layout_of_2025_with_its_full_state(self):
        self.use_layout_of_2025()
        (self.package / "dlab.go").write_text(FULL_STATE)
        output, _ = self.results("" if SOAK else "-t log-late -t snap-restart")
        self.assertNotIn("DlabState", output)

    def test_files_are_chosen_by_what_make_needs(self):
        self.use_layout_of_2025()
        files = {
            "proxy.go": 'import tester "6.5840/tester1"\ntype peer struct{ link *tester.Link }\nfunc init() {}',
            "next_year.go": "var prev peer",  # raft.go has local variables of both names
            "server.go": "func (rf *Raft) Name() string { return map[int]string{first: title}[0] }",
            "keys.go": "const first = 0",
            "config.go": "var title string",
            "setup.go": 'func init() { title = "set" }',
        }
        for name, text in files.items():
            (self.package / name).write_text(f"package raft\n{text}\n")
        self.edit("go rf.tick()", 'if rf.Name() == "set" { go rf.tick() }')
        self.dlab("test raft1 -j 1 -t elect-one")
        (self.package / "keys.go").write_text("package raft\ncons first = 0\n")
        self.edit("return nil", "return []byte{}", self.module / "tester1/persister.go")
        self.assertRegex(self.says("test raft", status=1), r"tester1/persister.go differs.*keys\.go:2")

    def test_a_program_s_own_seed_holds(self):
        self.edit("func Make(", "func init() { rand.Seed(42) }\nfunc Make(")
        self.edit("rf := &Raft{", 'if rand.Int() != rand.New(rand.NewSource(42)).Int() { panic("reseeded") }\n'
                  "rand.Seed(int64(me))\nrf := &Raft{")
        self.dlab("test raft -j 1 -t elect-one")

    def test_a_late_reply_reaches_the_caller(self):
        self.edit("&& rf.Term == term {", '&& rf.Term == term || method == "AppendEntries" && rf.role == "leader" {')
        for seed in range(1, 11 if SOAK else 2):
            self.assertIn("Commit rule", self.says(f"test raft -j 1 -t log-again --brief --seed {seed}", status=1))

    def test_a_raft_that_waits_for_each_call_survives_loss(self):
        self.edit("func Make(", "var isCalling [9]int32\nfunc Make(")
        self.edit('"sync"', '"sync"\n"sync/atomic"')
        self.edit("go func() {", """go func() {
            if method != "RequestVote" {
                if !atomic.CompareAndSwapInt32(&isCalling[peer], 0, 1) { return }
                defer atomic.StoreInt32(&isCalling[peer], 0)
            }""")
        self.dlab("test raft -j 1 -t persist-lossy -t log-rejoin-follower")

    def test_the_shim_names_what_the_trace_cannot_show(self):
        for name, (edits, test, diagnosis) in SLIPS.items():
            with self.subTest(name):
                self.use_variant(edits)
                line = (self.package / "raft.go").read_text().partition(MARK)[0].count("\n") + 1
                self.assertRegex(self.says(f"test raft -j 1 -t {test} --brief", status=1),
                                 f"diagnosis .*({diagnosis.replace('LINE', str(line))})")

    def test_messages_show_the_mistake_without_lockstep(self):
        for name, (edits, test, advice) in MISTAKES.items():
            with self.subTest(name):
                self.use_variant(edits)
                # Any change to the shim can give a seed another schedule, in which the mistake does no harm.
                said = self.says(f"test raft -j 1 -t {test} --seeds 3 -x --brief", status=1)
                self.assertRegex(said, f"diagnosis .*{advice}")

    def test_a_term_that_is_not_adopted_is_not_blamed_on_the_role(self):
        self.edit("isLeader := rf.isCurrent(term)", "isLeader := term >= rf.Term")
        self.assertIn("adopts its leader's term", self.says("test raft -j 1 -t elect -x --brief", status=1))

    def test_a_leader_in_a_minority_is_shown_with_its_votes(self):
        self.use_variant(OLD_TERM_IN_VOTES, {
            "me, commit  int": "me, commit, votes int", "votes++": "rf.votes++", "2*votes": "2*(votes+rf.votes)"})
        verdict = self.says("test raft -j 1 -t elect-no-quorum", status=1)
        self.assertRegex(verdict, r"leader of term (\d+) .*with 2 of 5 votes.*replied yes for term \1\]")

    def test_nodes_that_stop_asking_for_votes_are_named(self):
        self.edit("time.Now().After(rf.deadline)", "time.Now().After(rf.deadline) && rf.Term < 2")
        self.assertRegex(self.says("test raft -j 1 -t elect-again --brief", status=1),
                         r"n\d requested no votes after")

    def test_a_pre_vote_that_a_helper_answers_is_no_vote(self):
        self.use_variant(PRE_VOTE_FLAG, {
            "reply.VoteGranted = true; return": "rf.HandlePreVote(args, reply); return",
            "func Make(": "func (*Raft) HandlePreVote(_ *RequestVoteArgs, r *RequestVoteReply) "
                          "{ r.VoteGranted = true }\nfunc Make("})
        _, tests = self.results("-t elect-many --diagnose never")
        self.assertEqual(tests["elect-many"]["runs"][0]["verdict"], "passed")

    def test_unclear_votes_are_not_checked(self):
        for name, edits in UNCLEAR_VOTES.items():
            with self.subTest(name):
                self.use_variant(edits)
                self.assertIn("each node's vote", self.says("test raft -j 1 -t elect-again"))

    def test_other_names_and_types_lose_no_check(self):
        for variant in [HEARTBEATS_WITHOUT_INDEX, OLD_TERM_IN_VOTES, OTHER_NAMES], [PRE_VOTE_FLAG, LOCAL_FIELDS]:
            self.use_variant(*variant)
            _, tests = self.results("" if SOAK else "-t elect-many -t log-rejoin")
            self.assertEqual([skip for test in tests.values() for skip in test["skipped"]
                              if not skip["what"].startswith("the commit index and the log")], [])
            self.use_variant(SECOND_VOTE, EARLY_COMMIT, *variant)
            output, tests = self.results("-t elect-many -t log-no-quorum --diagnose never", status=1)
            self.assertNotIn("is lost in an RPC", output.unwrapped)
            self.assertIn("one vote per term", tests["elect-many"]["runs"][0]["rule"])
            self.assertIn("Commit rule", tests["log-no-quorum"]["runs"][0]["rule"])

    def test_an_unreadable_message_weakens_only_its_own_checks(self):
        for name, (edits, reason) in UNREADABLE.items():
            with self.subTest(name):
                self.use_variant(edits)
                self.assertIn(reason, self.says("test raft -j 1 -t log-rejoin"))
                self.use_variant(edits, {"sorted[(len(sorted)-1)/2]": "sorted[len(sorted)-2]"})
                self.assertRegex(self.says("test raft -j 1 -t log-concurrent --brief", status=1),
                                 f"{reason}.*a majority had acknowledged the log only")

    def test_parts_have_the_course_s_names(self):
        for theirs, ours in {"3A": "elect", "2B": "log", "3c": "persist", "3D": "snap"}.items():
            self.assertEqual(self.dlab(f"guide {theirs}"), self.dlab(f"guide raft {ours}"))
        self.edit("go rf.tick()", "")
        self.assertEqual(next(iter(self.results("-x -t 3B", status=1)[1])), "log-agree")

    def test_commands_work_or_say_why_not(self):
        for words, reason in REFUSALS.items():
            with self.subTest(words):
                self.assertIn(reason, self.says(words, status=2))
        (self.module / "kvraft").mkdir()
        self.assertIn("kvraft is not supported", self.says("test", status=2, cwd="src/kvraft"))
        self.assertIn("has no dlab.json", self.says("next --challenge", status=3))
        self.assertIn("src/raft/", self.says("next"))
        self.assertNotIn("Prerequisites", self.says("next") + self.says("list raft"))
        shutil.copytree(self.module, self.folder / "class/student/src")
        self.assertIn("cannot grade a checkout of MIT",
                      self.says("grade class --labs raft --dry-run", status=3, cwd=".."))

    def test_storms_change_no_members(self):
        _, tests = self.results("-t storm --seeds 12")
        variants = {run.get("variant", {}).get("id") for run in tests["storm"]["runs"]}
        last_safety_test = "snap-restart-follower"  # a storm starts from it; in dlab's own lab, `member-` tests follow
        self.assertEqual(variants, {None, "whole-log", last_safety_test})

    def test_only_the_course_s_tests_are_listed(self):
        listed = self.says("list raft")
        self.assertIn("snap-install", listed)
        self.assertNotIn("member-add", listed)
        self.assertIn("raft/member-add", self.says("test raft -t member-add -- true", status=1))

    def test_a_second_vote_is_caught_with_a_line_of_the_code(self):
        self.use_variant(SECOND_VOTE)
        verdict = self.says("test raft -j 1 -t elect-many", status=1)
        self.assertIn("one vote per term", verdict)
        self.assertRegex(verdict, r"raft\.go:\d+")

    def test_a_goroutine_s_work_is_not_attributed_to_the_last_input(self):
        self.use_variant({'"candidate"\n\trf.persist()': '"candidate"'})
        verdict = self.says("test raft -j 1 -t persist-figure-8 -v", status=1)
        self.assertRegex(verdict, r"(\w+)Reply [^()]*\(arrived\) \1 raft\.go:\d+")
        self.assertRegex(verdict, r"-> n\d RequestVote [^()]*\(arrived\) raft\.go:\d+")  # an anonymous goroutine
        self.assertNotRegex(verdict, r"in that step, n\d saved")

    def test_figure_8_is_caught_and_shown_in_the_course_s_words(self):
        self.edit(" && rf.termAt(index) == rf.Term", "")
        verdict = self.says("test raft -j 1 -t persist-figure-8 -v --no-shrink", status=1)
        self.assertRegex(verdict, r"current term.*\(peer \d\).*applyCh.*Figure 8")
        self.assertNotRegex(verdict, "append_entries|wire_gob|dlab debug")
        self.assertNotIn("wire_gob", self.says("replay --type append_entries", env={"COLUMNS": "400"}))
        self.assertIn("cannot run in the debugger", self.says("debug", status=2))
        for keys in ("6", "6?"):
            self.dlab("open", "--still", "screen.txt", "--size", "160x90", "--keys", keys)
            self.assertIn("shrink", (self.work / "screen.txt").read_text())
            self.assertNotIn("debug", (self.work / "screen.txt").read_text())

    def test_a_lower_commit_index_is_caught_with_the_full_state(self):
        (self.package / "dlab.go").write_text(FULL_STATE)
        self.edit('rf.Term+1, rf.me, "candidate"', 'rf.Term+1, rf.me, "candidate"\nrf.commit = rf.Base')
        self.assertRegex(self.says("test raft -j 1 -t log-leader", status=1), "Monotonic commit|Commit rule")

    def test_a_flag_that_may_mark_a_pre_vote_leaves_votes_unchecked(self):
        self.edit("LastLogIndex, LastLogTerm int }", "LastLogIndex, LastLogTerm int; Trial bool }")
        self.edit("rf.termAt(rf.last())}, 1", "rf.termAt(rf.last()), false}, 1")
        self.assertIn("each node's vote", self.says("test raft -j 1 -t log-leader"))

    def test_heartbeats_of_a_sleeping_thread_are_no_loop(self):
        self.edit("rf.next[peer] = reply.Retry", "")
        verdict = self.says("test raft -j 1 -t log-rejoin-follower", status=1)
        self.assertIn("still rejects AppendEntries", verdict)
        self.assertNotIn("in a loop", verdict)

    def test_a_panic_names_its_line(self):
        self.edit("rf.Log = append(rf.Log, Entry{rf.Term, command})", "rf.Log[9].Command = command")
        self.assertRegex(self.says("test raft -j 1 -t log-agree", status=1), r"index out of range.*raft\.go:\d+")

    def test_what_cannot_be_built_is_explained(self):
        self.edit("rand.Intn(300)", "rand.Intn(limit)")
        self.assertRegex(self.says("test raft", status=1), r"raft/raft\.go:\d+:\d+: undefined: limit.*does not compile")
        (self.package / "raft.go").write_text(SKELETON)
        self.assertIn("still the course's skeleton", self.says("test raft", status=1))

        tools = self.folder / "tools"
        tools.mkdir()
        for name in ("sh", "dirname", "mkdir", "cp", "awk", "sed"):
            (tools / name).symlink_to(shutil.which(name))
        self.assertIn("needs Go, which is not in PATH", self.says("test raft", status=1, env={"PATH": str(tools)}))
        (tools / "go").write_text("#!/bin/sh\necho go version go1.19.8 linux/amd64\n")
        (tools / "go").chmod(0o755)
        self.edit("go 1.15", "go 1.22", self.module / "go.mod")
        self.assertIn("needs Go 1.22 or later", self.says("test raft", status=1, env={"PATH": str(tools)}))


SKELETON = """package raft

import "6.824/labrpc"

type ApplyMsg struct{}
type Raft struct{}
type RequestVoteArgs struct{}

func (*Raft) GetState() (int, bool)                                  { return 0, false }
func (*Raft) Start(interface{}) (int, int, bool)                     { return -1, -1, true }
func (*Raft) Snapshot(int, []byte)                                   {}
func (*Raft) RequestVote(*RequestVoteArgs, *struct{})                {}
func Make([]*labrpc.ClientEnd, int, *Persister, chan ApplyMsg) *Raft { return &Raft{} }
"""

if __name__ == "__main__":
    main()
