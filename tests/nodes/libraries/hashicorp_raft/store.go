package main

import (
	"encoding/json"
	"sort"
	"strconv"
	"sync"

	"../wire"
	"github.com/hashicorp/raft"
)

// The library's keys.
const voteTermKey, voteKey = "LastVoteTerm", "LastVoteCand"

// store is the library's LogStore and StableStore. Each call is one atomic write, as with raft-boltdb.
type store struct {
	lock   sync.Mutex
	log    []*raft.Log // by index; it has a gap after a snapshot is installed
	values map[string]string
}

func loadStore() *store {
	s := &store{values: map[string]string{}}
	for name, value := range map[string]any{"log": &s.log, "values": &s.values} {
		if data := wire.Load(name); data != nil {
			wire.Must(json.Unmarshal(data, value))
		}
	}
	noteVote(s.number(voteTermKey), s.values[voteKey])
	return s
}

// position finds the first entry that has at least this index.
func (s *store) position(index uint64) int {
	return sort.Search(len(s.log), func(i int) bool { return s.log[i].Index >= index })
}

func (s *store) FirstIndex() (uint64, error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if len(s.log) == 0 {
		return 0, nil
	}
	return s.log[0].Index, nil
}

func (s *store) LastIndex() (uint64, error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if len(s.log) == 0 {
		return 0, nil
	}
	return s.log[len(s.log)-1].Index, nil
}

func (s *store) GetLog(index uint64, entry *raft.Log) error {
	s.lock.Lock()
	defer s.lock.Unlock()
	i := s.position(index)
	if i == len(s.log) || s.log[i].Index != index {
		return raft.ErrLogNotFound
	}
	*entry = *s.log[i]
	return nil
}

func (s *store) replace(first, last uint64, entries []*raft.Log) error {
	s.lock.Lock()
	defer s.lock.Unlock()
	log := append([]*raft.Log{}, s.log[:s.position(first)]...)
	s.log = append(append(log, entries...), s.log[s.position(last+1):]...)
	wire.Save("log", wire.JSON(s.log))
	return nil
}

func (s *store) StoreLogs(entries []*raft.Log) error {
	return s.replace(entries[0].Index, entries[len(entries)-1].Index, entries)
}

func (s *store) StoreLog(entry *raft.Log) error       { return s.StoreLogs([]*raft.Log{entry}) }
func (s *store) DeleteRange(first, last uint64) error { return s.replace(first, last, nil) }

func (s *store) Get(key []byte) ([]byte, error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if value, ok := s.values[string(key)]; ok {
		return []byte(value), nil
	}
	return nil, nil
}

func (s *store) Set(key, value []byte) error {
	s.lock.Lock()
	s.values[string(key)] = string(value)
	if !delaysWrite(string(key)) {
		wire.Save("values", wire.JSON(s.values))
	}
	s.lock.Unlock()
	if string(key) == voteKey { // the second of a vote's two writes
		noteVote(s.number(voteTermKey), string(value))
		reportState()
	}
	return nil
}

// number returns 0 for a missing key.
func (s *store) number(key string) uint64 {
	text, _ := s.Get([]byte(key))
	value, _ := strconv.ParseUint(string(text), 10, 64)
	return value
}

func (s *store) GetUint64(key []byte) (uint64, error) { return s.number(string(key)), nil }

func (s *store) SetUint64(key []byte, value uint64) error {
	return s.Set(key, strconv.AppendUint(nil, value, 10))
}
