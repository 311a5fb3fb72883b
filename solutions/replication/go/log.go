package main

import "fmt"

const segmentEntries = 32

// entry is a write, or the empty entry with which a leader opens its epoch. The JSON keys are short, because a whole
// log must fit in one message.
type entry struct {
	Epoch int64  `json:"e,omitempty"` // in mode sync: the epoch in which it was written
	Key   int64  `json:"k"`
	Value *int64 `json:"v,omitempty"`
}

type entries []entry

// lastWrite returns the position of the key's latest write, or -1.
func (log entries) lastWrite(key int64) int {
	for i := len(log) - 1; i >= 0; i-- {
		if log[i].Value != nil && log[i].Key == key {
			return i
		}
	}
	return -1
}

// value returns the key's latest value, or nil.
func (log entries) value(key int64) *int64 {
	if i := log.lastWrite(key); i >= 0 {
		return log[i].Value
	}
	return nil
}

func (log entries) lastEpoch() int64 {
	if len(log) == 0 {
		return 0
	}
	return log[len(log)-1].Epoch
}

// newerThan compares the epochs of the last entries, and then the lengths.
func (log entries) newerThan(other entries) bool {
	if log.lastEpoch() != other.lastEpoch() {
		return log.lastEpoch() > other.lastEpoch()
	}
	return len(log) > len(other)
}

// durable is all that survives a crash.
type durable struct {
	Entries entries  `json:"entries"`
	Epoch   int64    `json:"epoch"`   // the highest that this node has seen
	Leading bool     `json:"leading"` // this node is the leader of that epoch; not used in mode chain
	Chain   []string `json:"chain"`   // from the head to the tail

	// So many files hold the entries before Start. Each file has only the entries from its own Start on.
	Segments int `json:"segments"`
	Start    int `json:"start"`
}

func (n *node) load() {
	if !n.Load("state", &n.durable) {
		n.durable = durable{Epoch: 1, Leading: n.ID == n.IDs[0], Chain: n.IDs}
	}
	var log entries
	for number := 0; number < n.Segments; number++ {
		var segment durable
		n.Load(segmentName(number), &segment)
		log = append(log[:segment.Start], segment.Entries...)
	}
	n.Entries = append(log[:n.Start], n.Entries...)
}

func segmentName(number int) string { return fmt.Sprintf("segment-%d", number) }

// save writes only the end of the log. Once that is long, it becomes a segment, which never changes.
func (n *node) save() {
	file := n.durable
	file.Entries = n.Entries[n.Start:]
	n.Save("state", file)
	if len(file.Entries) >= segmentEntries {
		n.Save(segmentName(n.Segments), file)
		n.Segments, n.Start = n.Segments+1, len(n.Entries)
	}
}

func (n *node) appendEntry(e entry) {
	n.Entries = append(n.Entries, e)
	n.save()
}

// store makes the log agree with the sender's, up to the end of the batch. Two entries with the same position and
// epoch are the same entry, so a duplicated or reordered batch changes nothing.
func (n *node) store(b batch) {
	for i, e := range b.Entries {
		if at := b.Start + i; at == len(n.Entries) || n.Entries[at].Epoch != e.Epoch {
			n.Entries = append(n.Entries[:at], b.Entries[i:]...)
			if at < n.Start {
				n.Start = at
			}
			n.save()
			return
		}
	}
}
