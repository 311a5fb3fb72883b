package main

import (
	"sort"

	"dlab"
)

const (
	handoffMs        = 250
	handoffTimeoutMs = 2000
)

// fallback holds writes for replicas that did not answer, and hands them off (section 4.6).
type fallback struct {
	*node
	hints      map[string]map[string]record // by replica, then by key
	handingOff bool                         // the timer is set
}

func startFallback(n *node) {
	f := &fallback{node: n, hints: map[string]map[string]record{}}
	n.Load("hints", &f.hints)
	n.serveLocalCopy(f.hinted)
	n.On("store", f.onStore)
	for _, kind := range []string{"get", "put", "delete"} {
		n.On(kind, func(m dlab.Message) { n.ReplyError(m, errUnavailable, "this node is not a replica") })
	}
	f.handOff()
}

// hinted merges all hints for a key.
func (f *fallback) hinted(key string) (merged record) {
	for _, owed := range f.hints {
		merged = merged.merge(owed[key])
	}
	return merged
}

func (f *fallback) onStore(m dlab.Message) {
	var body store
	if !f.decodeFromPeer(m, &body) {
		return
	}
	for _, id := range body.For {
		if f.hints[id] == nil {
			f.hints[id] = map[string]record{}
		}
		for _, it := range body.Items {
			f.hints[id][it.Key] = f.hints[id][it.Key].merge(it.record)
		}
	}
	f.Save("hints", f.hints)
	f.Reply(m, dlab.Body{"type": "store_ok"})
	f.handOffLater()
}

func (f *fallback) handOffLater() {
	if !f.handingOff {
		f.handingOff = true
		f.Timer("handoff", handoffMs, f.handOff)
	}
}

func (f *fallback) handOff() {
	f.handingOff = false
	for _, id := range f.replicas {
		if len(f.hints[id]) > 0 {
			f.sendBatch(id)
			f.handOffLater()
		}
	}
}

// sendBatch sends the first of the hints for a replica. The acknowledgement sends the next batch.
func (f *fallback) sendBatch(id string) {
	var owed []item
	for key, r := range f.hints[id] {
		owed = append(owed, item{key, r})
	}
	sort.Slice(owed, func(i, j int) bool { return owed[i].Key < owed[j].Key })
	batch := batches(owed)[0]
	f.RPC(id, store{Type: "store", Items: batch}, func(m dlab.Message) {
		if m.Type == "store_ok" && f.forget(id, batch) && len(f.hints[id]) > 0 {
			f.sendBatch(id)
		}
	}, handoffTimeoutMs)
}

// forget deletes the hints that were delivered, except those that a newer write has changed since. It reports whether
// it has deleted any.
func (f *fallback) forget(id string, delivered []item) bool {
	before := len(f.hints[id])
	for _, it := range delivered {
		if (item{it.Key, f.hints[id][it.Key]}).digest() == it.digest() {
			delete(f.hints[id], it.Key)
		}
	}
	if len(f.hints[id]) == before {
		return false
	}
	f.Save("hints", f.hints)
	return true
}
