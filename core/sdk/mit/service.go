package labrpc

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"reflect"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"time"
)

type student interface {
	GetState() (int, bool)
	Start(command interface{}) (int, int, bool)
	Snapshot(index int, snapshot []byte)
}

// The state machine of dlab's raft lab. As JSON, it is also the snapshot.
type machine struct{ Index, Term, Digest int }

var (
	raft      student
	proposals sync.Map // from a command to the channel that waits for its digest
)

// Run is the node's main function. Make and ApplyMsg have other types in each year, so they are used by reflection.
func Run(makeRaft interface{}, nilRaft student) {
	findHandlers(reflect.TypeOf(nilRaft))
	if len(os.Args) > 1 { // --check
		if h, has := handlers["request_vote"]; has && newArgs(h).Elem().Type().Size() == 0 {
			os.Exit(1)
		}
		return
	}
	debug.SetGCPercent(800) // collections are slow in virtual time
	readMessages(func(m *message) {
		var callID int64
		var command string
		kind, isPeer := m.kind(), nodeIndex(m.Src) >= 0
		switch {
		case isPeer && m.get("in_reply_to", &callID):
			deliverReply(m, callID)
		case isPeer:
			go handlers[kind].serve(m)
		case kind == "init" && raft == nil && m.get("node_ids", &nodes):
			start(reflect.ValueOf(makeRaft))
			m.reply(object{"type": "init_ok"}, callers{})
		case kind != "propose":
			m.refuse(10, "the only request is propose")
		case !m.get("command", &command):
			m.refuse(12, "the command must be a string")
		default:
			go propose(m, command)
		}
	})
}

func (m *message) refuse(code int, text string) {
	m.reply(object{"type": "error", "code": code, "text": text}, callers{})
}

// Each peer needs its own seed, and its own start time in case the student seeds with the clock.
// This runs before the student's package is initialized, so a seed that it sets holds.
func init() {
	seed, _ := strconv.ParseUint(os.Getenv("DLAB_SEED"), 10, 64)
	calls.random = rand.New(rand.NewSource(int64(seed)))
	rand.Seed(calls.random.Int63())
	time.Sleep(time.Duration(calls.random.Intn(int(time.Millisecond))))
}

func start(makeRaft reflect.Value) {
	time.Sleep(time.Duration(calls.random.Intn(int(time.Millisecond)))) // for a seed in Make
	go keepWatching()
	calls.lastID = time.Now().UnixNano()/1000%1e9 + 1 // replies to an earlier incarnation may still arrive
	seen.votes, hasVotes = map[int]string{}, showsVotes()
	var peers []*ClientEnd
	for _, name := range nodes {
		peers = append(peers, &ClientEnd{name: name})
	}
	persister := loadPersister()
	snapshot := persister.ReadSnapshot()
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, makeRaft.Type().In(3).Elem()), 0)
	watch("Make", func() {
		raft = makeRaft.Call([]reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(nodeIndex(self)),
			reflect.ValueOf(persister), applyCh})[0].Interface().(student)
	})
	close(isStarted)
	state := new(machine)
	if len(snapshot) > 0 {
		state.install(snapshot, 0)
	}
	go state.applyAll(applyCh)
	report()
	go keepReporting()
}

// ApplyMsg has no term, so each command carries the one in which it was proposed.
func joinCommand(term int, text string) string { return fmt.Sprintf("t%d %s", term, text) }

func splitCommand(command interface{}) (term int, text string, isOurs bool) {
	joined, _ := command.(string)
	parts := strings.SplitN(strings.TrimPrefix(joined, "t"), " ", 2)
	term, err := strconv.Atoi(parts[0])
	if err != nil || len(parts) < 2 {
		return 0, "", false
	}
	return term, parts[1], true
}

// A command that is never applied here gets no reply, which means that its outcome is unknown.
func propose(m *message, text string) {
	command, digest := joinCommand(report(), text), make(chan int, 1)
	proposals.Store(command, digest)
	index, isLeader := 0, false
	watch("Start", func() { index, _, isLeader = raft.Start(command) })
	if !isLeader {
		proposals.Delete(command)
		m.refuse(11, "not the leader")
		return
	}
	if index < 1 {
		warn("Start returned the index %d for a leader. Does it append the command to the log?", index)
	}
	reportSoon()
	m.reply(object{"type": "propose_ok", "index": index, "digest": <-digest}, callers{})
}

func (s *machine) applyAll(applyCh reflect.Value) {
	var config struct {
		Interval int `json:"snapshot_entries"`
	}
	json.Unmarshal([]byte(os.Getenv("DLAB_CONFIG")), &config)
	for applied, isOpen := applyCh.Recv(); isOpen; applied, isOpen = applyCh.Recv() {
		field := func(name string) interface{} { return applied.FieldByName(name).Interface() }
		if field("SnapshotValid") == true {
			snapshot, index := field("Snapshot").([]byte), field("SnapshotIndex").(int)
			old, isOld := raft.(interface{ CondInstallSnapshot(int, int, []byte) bool }) // until 2022
			if !isOld || old.CondInstallSnapshot(field("SnapshotTerm").(int), index, snapshot) {
				s.install(snapshot, index)
			}
		} else if field("CommandValid") == true {
			s.apply(field("CommandIndex").(int), field("Command"))
			if config.Interval > 0 && s.Index%config.Interval == 0 {
				snapshot, _ := json.Marshal(s)
				watch("Snapshot", func() { raft.Snapshot(s.Index, snapshot) })
			}
		}
	}
}

// The index is the one that Raft gave with the snapshot, or 0.
func (s *machine) install(snapshot []byte, index int) {
	if json.Unmarshal(snapshot, s) != nil {
		panic(fmt.Sprintf("Raft delivered a snapshot of %d bytes that the service never made", len(snapshot)))
	}
	if index > 0 {
		s.Index = index
	}
	reportApplied(object{"index": s.Index, "term": s.Term, "snapshot": true, "digest": s.Digest})
}

// A value that no client proposed counts as a no-op in the previous entry's term.
func (s *machine) apply(index int, command interface{}) {
	term, text, isOurs := splitCommand(command)
	s.Index = index
	if !isOurs {
		if _, isInspected := raft.(inspectable); isInspected {
			panic("Raft applied a no-op, whose term dlab cannot know. Remove DlabState to test such a Raft")
		}
		reportApplied(object{"index": index, "term": s.Term, "command": nil})
		return
	}
	s.Term = term
	for _, c := range []byte(text) {
		s.Digest = (s.Digest*31 + int(c)) % 1000000007
	}
	reportApplied(object{"index": index, "term": term, "command": text})
	if digest, isAwaited := proposals.LoadAndDelete(command); isAwaited {
		digest.(chan int) <- s.Digest
	}
}
