package main

import (
	"crypto/sha256"
	"encoding/hex"
	"sort"
	"strings"

	"dlab"
)

const hexDigits = "0123456789abcdef"

// position is the key's hash in hexadecimal. A range is the set of keys whose positions have a given prefix.
func position(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:])
}

type row struct {
	item
	position string
	digest   digest
}

// table holds a replica's records, in memory and on disk. Each of the 16 top-level ranges is one file.
type table struct {
	disk *dlab.Node
	rows []row // sorted by position
}

func loadTable(disk *dlab.Node) *table {
	t := &table{disk: disk}
	for _, digit := range hexDigits {
		var items []item
		disk.Load("range-"+string(digit), &items)
		for _, it := range items {
			t.rows = append(t.rows, row{it, position(it.Key), it.digest()})
		}
	}
	return t
}

// search returns the index of the first row at or after the position.
func (t *table) search(position string) int {
	return sort.Search(len(t.rows), func(i int) bool { return t.rows[i].position >= position })
}

func (t *table) inRange(prefix string) []row {
	rows := t.rows[t.search(prefix):]
	return rows[:sort.Search(len(rows), func(i int) bool { return !strings.HasPrefix(rows[i].position, prefix) })]
}

// get returns an empty record for an unknown key.
func (t *table) get(key string) item {
	if rows := t.inRange(position(key)); len(rows) > 0 {
		return rows[0].item
	}
	return item{Key: key}
}

// merge merges the items into the table, and saves the files that have changed.
func (t *table) merge(items ...item) {
	changed := map[byte]bool{}
	for _, it := range items {
		old := t.get(it.Key)
		merged := item{it.Key, old.merge(it.record)}
		if r := (row{merged, position(it.Key), merged.digest()}); r.digest != old.digest() {
			t.put(r)
			changed[r.position[0]] = true
		}
	}
	for _, digit := range []byte(hexDigits) {
		if changed[digit] {
			t.disk.Save("range-"+string(digit), itemsOf(t.inRange(string(digit))))
		}
	}
}

func (t *table) put(r row) {
	i := t.search(r.position)
	if i == len(t.rows) || t.rows[i].position != r.position {
		t.rows = append(t.rows, row{})
		copy(t.rows[i+1:], t.rows[i:])
	}
	t.rows[i] = r
}

func itemsOf(rows []row) []item {
	items := make([]item, len(rows))
	for i, r := range rows {
		items[i] = r.item
	}
	return items
}
