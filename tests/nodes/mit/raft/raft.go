// Package raft is a correct Raft with the interface of MIT's lab. cli/test_mit.py derives layouts and bugs from it.
package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"sort"
	"sync"
	"time"

	"6.824/labrpc"
)

type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	Command                                   interface{}
	Snapshot                                  []byte
	CommandIndex, SnapshotTerm, SnapshotIndex int
}

type Entry struct {
	Term    int
	Command interface{}
}

// Log[0] is the last entry of the snapshot, and has the index Base.
type Durable struct {
	Term, Vote, Base int
	Log              []Entry
}

type Raft struct {
	Durable
	mu          sync.Mutex
	committed   *sync.Cond
	peers       []*labrpc.ClientEnd
	persister   *Persister
	snapshot    []byte
	me, commit  int
	role        string
	deadline    time.Time
	next, match []int
}

type RequestVoteArgs struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

type AppendEntriesArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
}

type InstallSnapshotArgs struct {
	Term, LastIncludedIndex, LastIncludedTerm int
	Data                                      []byte
}

type Reply struct {
	Term, Retry int
	Success     bool
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, role: "follower", snapshot: persister.ReadSnapshot()}
	if gob.NewDecoder(bytes.NewReader(persister.ReadRaftState())).Decode(&rf.Durable) != nil {
		rf.Durable = Durable{Vote: -1, Log: []Entry{{}}}
	}
	rf.commit, rf.committed = rf.Base, sync.NewCond(&rf.mu)
	rf.postponeElection()
	go rf.tick()
	go rf.apply(applyCh, rf.Base)
	return rf
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.Term, rf.role == "leader"
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != "leader" {
		return -1, rf.Term, false
	}
	rf.Log = append(rf.Log, Entry{rf.Term, command})
	rf.persist()
	return rf.last(), rf.Term, true
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.Base {
		rf.Log, rf.Base, rf.snapshot = rf.Log[index-rf.Base:], index, snapshot
		rf.persist()
	}
}

func (rf *Raft) last() int            { return rf.Base + len(rf.Log) - 1 }
func (rf *Raft) termAt(index int) int { return rf.Log[index-rf.Base].Term }

func (rf *Raft) persist() {
	var state bytes.Buffer
	gob.NewEncoder(&state).Encode(rf.Durable)
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) postponeElection() {
	rf.deadline = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond)
}

// Adopts a higher term. False if the term is an old one.
func (rf *Raft) isCurrent(term int) bool {
	if term > rf.Term {
		rf.Term, rf.Vote, rf.role = term, -1, "follower"
		rf.persist()
	}
	return term == rf.Term
}

func (rf *Raft) tick() {
	for ; ; time.Sleep(time.Duration(70+rand.Intn(30)) * time.Millisecond) {
		rf.mu.Lock()
		if rf.role == "leader" {
			rf.replicate()
		} else if time.Now().After(rf.deadline) {
			rf.stand()
		}
		rf.mu.Unlock()
	}
}

// Calls `then` with the lock held, if a reply arrives while the node is still in this term.
func (rf *Raft) call(peer int, method string, args, reply interface{}, replyTerm *int, then func()) {
	term := rf.Term
	go func() {
		if rf.peers[peer].Call("Raft."+method, args, reply) {
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if rf.isCurrent(*replyTerm) && rf.Term == term {
				then()
			}
		}
	}()
}

func (rf *Raft) stand() {
	rf.Term, rf.Vote, rf.role = rf.Term+1, rf.me, "candidate"
	rf.persist()
	rf.postponeElection()
	args, votes := &RequestVoteArgs{rf.Term, rf.me, rf.last(), rf.termAt(rf.last())}, 1
	for peer := range rf.peers {
		if reply := new(RequestVoteReply); peer != rf.me {
			rf.call(peer, "RequestVote", args, reply, &reply.Term, func() {
				if reply.VoteGranted {
					votes++
				}
				if rf.role == "candidate" && 2*votes > len(rf.peers) {
					rf.lead()
				}
			})
		}
	}
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	lastTerm := rf.termAt(rf.last())
	isUpToDate := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= rf.last()
	if rf.isCurrent(args.Term) && isUpToDate && (rf.Vote == -1 || rf.Vote == args.CandidateId) {
		rf.Vote, reply.VoteGranted = args.CandidateId, true
		rf.persist()
		rf.postponeElection()
	}
	reply.Term = rf.Term
}

func (rf *Raft) lead() {
	rf.role, rf.next, rf.match = "leader", make([]int, len(rf.peers)), make([]int, len(rf.peers))
	for peer := range rf.next {
		rf.next[peer] = rf.last() + 1
	}
	rf.replicate()
}

func (rf *Raft) replicate() {
	for peer := range rf.peers {
		if peer != rf.me {
			rf.sendEntries(peer)
		}
	}
}

func (rf *Raft) sendEntries(peer int) {
	prev, reply := rf.next[peer]-1, new(Reply)
	method, reach := "InstallSnapshot", rf.Base
	var args interface{} = &InstallSnapshotArgs{rf.Term, rf.Base, rf.Log[0].Term, rf.snapshot}
	if prev >= rf.Base {
		entries := append([]Entry{}, rf.Log[prev+1-rf.Base:]...)
		method, reach = "AppendEntries", rf.last()
		args = &AppendEntriesArgs{rf.Term, prev, rf.termAt(prev), rf.commit, entries}
	}
	rf.call(peer, method, args, reply, &reply.Term, func() {
		if !reply.Success {
			rf.next[peer] = reply.Retry
		} else if reach >= rf.match[peer] {
			rf.match[peer], rf.next[peer] = reach, reach+1
			rf.countCopies()
		}
	})
}

func (rf *Raft) countCopies() {
	rf.match[rf.me] = rf.last()
	sorted := append([]int{}, rf.match...)
	sort.Ints(sorted)
	if index := sorted[(len(sorted)-1)/2]; index > rf.commit && rf.termAt(index) == rf.Term {
		rf.commitUpTo(index)
	}
}

func (rf *Raft) commitUpTo(index int) {
	if index > rf.commit {
		rf.commit = index
		rf.committed.Signal()
	}
}

func (rf *Raft) follow(term int, reply *Reply) bool {
	isLeader := rf.isCurrent(term)
	if isLeader {
		rf.role = "follower"
		rf.postponeElection()
	}
	reply.Term = rf.Term
	return isLeader
}

func (rf *Raft) has(index, term int) bool {
	return index <= rf.Base || index <= rf.last() && rf.termAt(index) == term
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !rf.follow(args.Term, reply) || !rf.has(args.PrevLogIndex, args.PrevLogTerm) {
		reply.Retry = rf.commit + 1
		return
	}
	index := args.PrevLogIndex
	for _, entry := range args.Entries {
		if index++; !rf.has(index, entry.Term) {
			rf.Log = append(rf.Log[:index-rf.Base], entry)
		}
	}
	rf.persist()
	if args.LeaderCommit < index {
		index = args.LeaderCommit
	}
	rf.commitUpTo(index)
	reply.Success = true
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply.Success = rf.follow(args.Term, reply); !reply.Success {
		return
	}
	if !rf.has(args.LastIncludedIndex, args.LastIncludedTerm) {
		rf.Log, rf.Base, rf.snapshot = []Entry{{Term: args.LastIncludedTerm}}, args.LastIncludedIndex, args.Data
		rf.persist()
	}
	rf.commitUpTo(args.LastIncludedIndex)
}

func (rf *Raft) apply(applyCh chan ApplyMsg, applied int) {
	for {
		rf.mu.Lock()
		for applied >= rf.commit {
			rf.committed.Wait()
		}
		message := ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.Base,
			SnapshotTerm: rf.Log[0].Term}
		if applied++; applied > rf.Base {
			message = ApplyMsg{CommandValid: true, Command: rf.Log[applied-rf.Base].Command, CommandIndex: applied}
		} else {
			applied = rf.Base
		}
		rf.mu.Unlock()
		applyCh <- message
	}
}
