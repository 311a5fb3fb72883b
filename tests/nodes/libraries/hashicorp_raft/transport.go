package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"time"

	"../wire"
	"github.com/hashicorp/raft"
)

const (
	rpcTimeout    = 250 * time.Millisecond
	batchBytes    = 50000 // a message may have 60,000
	entryOverhead = 60
)

var (
	fromPeers = make(chan wire.Message, 1024)
	toLibrary = make(chan raft.RPC)
)

// packet is a message's "data". It has one of the three requests.
type packet struct {
	Vote     *raft.RequestVoteRequest     `json:",omitempty"`
	Append   *raft.AppendEntriesRequest   `json:",omitempty"`
	Install  *raft.InstallSnapshotRequest `json:",omitempty"`
	Entries  []entry                      `json:",omitempty"`
	Snapshot []byte                       `json:",omitempty"`
}

// entry carries a command as a string, so that the grader sees it travel.
type entry struct {
	Term    uint64       `json:"term"`
	Command string       `json:"command,omitempty"`
	Type    raft.LogType `json:"type,omitempty"`
	Data    []byte       `json:"data,omitempty"`
}

func encodeEntry(e *raft.Log) entry {
	if e.Type == raft.LogCommand {
		return entry{Term: e.Term, Command: string(e.Data)}
	}
	return entry{Term: e.Term, Type: e.Type, Data: e.Data}
}

func (e entry) decode(index uint64) *raft.Log {
	return &raft.Log{Index: index, Term: e.Term, Type: e.Type, Data: append(e.Data, e.Command...)}
}

// message builds a body from the library's data. With -names, the lesson's type and fields are added.
func message(kind string, data any, lesson wire.Body) wire.Body {
	if !*wire.LessonNames {
		return wire.Body{"type": kind, "data": data}
	}
	lesson["data"] = data
	return lesson
}

func call(to raft.ServerID, body wire.Body, response any) error {
	reportState()
	return wire.Call(string(to), body, rpcTimeout, response)
}

type transport struct{}

// With -names, a RequestVote has no "data". The grader must assume that any further field may mark a pre-vote.
func (transport) RequestVote(to raft.ServerID, _ raft.ServerAddress, request *raft.RequestVoteRequest,
	response *raft.RequestVoteResponse) error {
	if !*wire.LessonNames {
		return call(to, wire.Body{"type": "RequestVote", "data": packet{Vote: request}}, response)
	}
	return call(to, wire.Body{"type": "request_vote", "term": request.Term, "candidate_id": wire.Me,
		"last_log_index": request.LastLogIndex, "last_log_term": request.LastLogTerm}, response)
}

func decodePacket(m wire.Message) (p packet) {
	if m.Body.Type == "request_vote" {
		p.Vote = &raft.RequestVoteRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax},
			Term: m.Body.Term, Candidate: []byte(m.Src),
			LastLogIndex: m.Body.LastLogIndex, LastLogTerm: m.Body.LastLogTerm}
	}
	json.Unmarshal(m.Body.Data, &p)
	return p
}

// AppendEntries splits a batch that is too large for one message. Only the last part carries the commit index.
func (transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress, request *raft.AppendEntriesRequest,
	response *raft.AppendEntriesResponse) error {
	part, rest := *request, request.Entries
	for {
		n := entriesThatFit(rest)
		part.Entries, rest = rest[:n], rest[n:]
		if part.LeaderCommitIndex = 0; len(rest) == 0 {
			part.LeaderCommitIndex = request.LeaderCommitIndex
		}
		if err := call(to, appendMessage(part), response); err != nil || !response.Success || len(rest) == 0 {
			return err
		}
		part.PrevLogEntry, part.PrevLogTerm = part.Entries[n-1].Index, part.Entries[n-1].Term
	}
}

func entriesThatFit(entries []*raft.Log) int {
	size := 0
	for n, e := range entries {
		if size += len(e.Data) + entryOverhead; n > 0 && size > batchBytes {
			return n
		}
	}
	return len(entries)
}

func appendMessage(request raft.AppendEntriesRequest) wire.Body {
	data, terms := packet{Append: &request}, []entry{}
	for _, e := range request.Entries {
		data.Entries, terms = append(data.Entries, encodeEntry(e)), append(terms, entry{Term: e.Term})
	}
	request.Entries = nil
	return message("AppendEntries", data, wire.Body{"type": "append_entries", "term": request.Term,
		"leader_id": wire.Me, "prev_log_index": request.PrevLogEntry, "prev_log_term": request.PrevLogTerm,
		"entries": terms, "leader_commit": request.LeaderCommitIndex})
}

func (transport) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress, request *raft.InstallSnapshotRequest,
	response *raft.InstallSnapshotResponse, in io.Reader) error {
	data, err := io.ReadAll(in)
	wire.Must(err)
	lesson := wire.Body{"type": "install_snapshot", "term": request.Term, "leader_id": wire.Me,
		"last_included_index": request.LastLogIndex, "last_included_term": request.LastLogTerm}
	return call(to, message("InstallSnapshot", packet{Install: request, Snapshot: data}, lesson), response)
}

func (transport) Consumer() <-chan raft.RPC                               { return toLibrary }
func (transport) LocalAddr() raft.ServerAddress                           { return raft.ServerAddress(wire.Me) }
func (transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (transport) DecodePeer(name []byte) raft.ServerAddress               { return raft.ServerAddress(name) }
func (transport) SetHeartbeatHandler(func(raft.RPC))                      {}

func (transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (transport) TimeoutNow(raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest,
	*raft.TimeoutNowResponse) error {
	return errors.New("the lab has no leadership transfer")
}

// request returns nil for a malformed packet.
func (p packet) request() any {
	switch {
	case p.Vote != nil:
		return p.Vote
	case p.Install != nil:
		return p.Install
	case p.Append != nil:
		for i, e := range p.Entries {
			p.Append.Entries = append(p.Append.Entries, e.decode(p.Append.PrevLogEntry+1+uint64(i)))
		}
		return p.Append
	}
	return nil
}

func replyMessage(response any) wire.Body {
	switch r := response.(type) {
	case *raft.RequestVoteResponse:
		return message("VoteResult", r, wire.Body{"type": "request_vote_ok", "term": r.Term, "vote_granted": r.Granted})
	case *raft.AppendEntriesResponse:
		return message("AppendResult", r, wire.Body{"type": "append_entries_ok", "term": r.Term, "success": r.Success})
	}
	r := response.(*raft.InstallSnapshotResponse)
	return message("InstallResult", r, wire.Body{"type": "install_snapshot_ok", "term": r.Term})
}

// deliver waits until the library has handled a request.
func deliver(request any, snapshot []byte) raft.RPCResponse {
	done := make(chan raft.RPCResponse, 1)
	toLibrary <- raft.RPC{Command: request, Reader: bytes.NewReader(snapshot), RespChan: done}
	result := <-done
	reportState()
	return result
}

func servePeers() {
	for m := range fromPeers {
		p := decodePacket(m)
		request := p.request()
		if request == nil {
			continue
		}
		if response := skipSnapshot(request); response != nil {
			m.Reply(replyMessage(response))
		} else if result := deliver(request, p.Snapshot); result.Error == nil {
			m.Reply(replyMessage(result.Response))
		}
	}
}
