package main

import (
	"encoding/json"
	"io"

	"../wire"
	"github.com/hashicorp/raft"
)

// machine is the state machine. As a raft.BatchingFSM it gets configuration entries too, but still no no-ops.
type machine struct {
	Digest        int64
	Index, Term   uint64
	snapshotIndex uint64
}

func applyReport(entry *raft.Log) wire.Body {
	report := wire.Body{"type": "apply", "index": entry.Index, "term": entry.Term, "command": nil}
	if entry.Type == raft.LogCommand {
		report["command"] = string(entry.Data)
	} else if entry.Type == raft.LogConfiguration {
		report["members"] = memberNames(raft.DecodeConfiguration(entry.Data))
	}
	return report
}

func (m *machine) Apply(entry *raft.Log) any {
	reportState()
	for index := m.Index + 1; index < entry.Index; index++ {
		var noOp raft.Log
		wire.Must(disk.GetLog(index, &noOp))
		wire.Send("dlab", applyReport(&noOp))
	}
	m.Index, m.Term = entry.Index, entry.Term
	if entry.Type == raft.LogCommand {
		m.Digest = wire.Digest(m.Digest, entry.Data)
	}
	wire.Send("dlab", applyReport(entry))
	// The library would compare its threshold only when a timer fires.
	if every := wire.Config.SnapshotEntries; every > 0 && m.Index >= m.snapshotIndex+every {
		m.snapshotIndex = m.Index
		go node.Snapshot()
	}
	return m.Digest
}

func (m *machine) ApplyBatch(entries []*raft.Log) (digests []any) {
	for _, entry := range entries {
		digests = append(digests, m.Apply(entry))
	}
	return digests
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) { return snapshot(wire.JSON(m)), nil }

func (m *machine) Restore(in io.ReadCloser) error {
	wire.Must(json.NewDecoder(in).Decode(m))
	m.snapshotIndex = m.Index
	discardConflictingLog(m.Index, m.Term)
	noteSnapshot(m)
	return nil
}

type snapshot []byte

func (s snapshot) Release() {}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(s)
	return err
}
