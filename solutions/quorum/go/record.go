package main

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"sort"
)

// A dot identifies a write by its coordinator and that node's counter for the key.
type dot struct {
	Node    string `json:"n"`
	Counter int64  `json:"c"`
}

type sibling struct {
	dot
	Value int64 `json:"v"`
}

// vector is a version vector: for each node, the highest counter seen.
type vector map[string]int64

func (v vector) covers(d dot) bool { return d.Counter <= v[d.Node] }

// context encodes the vector as a string that means nothing to clients.
func (v vector) context() string { return base64.StdEncoding.EncodeToString(mustMarshal(v.join(nil))) }

func parseContext(context string) (v vector, ok bool) {
	text, err := base64.StdEncoding.DecodeString(context)
	ok = err == nil && json.Unmarshal(text, &v) == nil && v != nil
	return v, ok
}

// join returns a new vector with the maximum of each entry.
func (v vector) join(w vector) vector {
	joined := vector{}
	for _, source := range []vector{v, w} {
		for id, counter := range source {
			if counter > joined[id] {
				joined[id] = counter
			}
		}
	}
	return joined
}

// record is a dotted version vector with the values of one key (section 4.4). A write that Seen covers and Siblings
// lacks has been replaced, so a record without siblings is a tombstone. Records are never changed in place.
type record struct {
	Siblings []sibling `json:"siblings,omitempty"` // sorted by dot
	Seen     vector    `json:"seen,omitempty"`
}

func (r record) holds(d dot) bool {
	for _, s := range r.Siblings {
		if s.dot == d {
			return true
		}
	}
	return false
}

// merge is commutative, associative and idempotent.
func (r record) merge(other record) record {
	var siblings []sibling
	for _, s := range r.Siblings {
		if !other.Seen.covers(s.dot) || other.holds(s.dot) {
			siblings = append(siblings, s)
		}
	}
	for _, s := range other.Siblings {
		if !r.Seen.covers(s.dot) {
			siblings = append(siblings, s)
		}
	}
	sort.Slice(siblings, func(i, j int) bool {
		a, b := siblings[i], siblings[j]
		return a.Node < b.Node || a.Node == b.Node && a.Counter < b.Counter
	})
	return record{siblings, r.Seen.join(other.Seen)}
}

// without removes the values that a context covers, including those that have not arrived yet.
func (r record) without(context vector) record { return r.merge(record{Seen: context}) }

// with adds a value under the coordinator's next dot.
func (r record) with(coordinator string, value int64) record {
	next := dot{coordinator, r.Seen[coordinator] + 1}
	siblings := append([]sibling{{next, value}}, r.Siblings...)
	return r.merge(record{siblings, r.Seen.join(vector{coordinator: next.Counter})})
}

func (r record) values() []int64 {
	values := []int64{}
	for _, s := range r.Siblings {
		values = append(values, s.Value)
	}
	return values
}

// A digest is a hash of 53 bits, which every JSON parser reads exactly.
type digest uint64

// item is a record with its key.
type item struct {
	Key string `json:"key"`
	record
}

// digest is the same on every node, because siblings are sorted and json.Marshal sorts the keys of a map.
func (it item) digest() digest {
	sum := sha256.Sum256(mustMarshal(it))
	return digest(binary.BigEndian.Uint64(sum[:]) >> 11)
}

// batches splits items so that each part fits in a message. A line has at most 60,000 bytes.
func batches(items []item) (parts [][]item) {
	const batchBytes = 20000
	size := 0
	for _, it := range items {
		length := len(mustMarshal(it))
		if len(parts) == 0 || size+length > batchBytes {
			parts, size = append(parts, nil), 0
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], it)
		size += length
	}
	return parts
}

func mustMarshal(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return text
}
