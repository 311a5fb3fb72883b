package main

import "dlab"

// Anti-entropy (section 4.7). A replica sends the hash of its whole table. For each range whose hash differs, the
// receiver answers with the hashes of its 16 subranges, and so on in turn. A replica with only a few keys in a range
// sends them instead, and gets back what it lacks. Neither side remembers anything between messages.

const (
	antiEntropyMs = 600
	leafKeys      = 2 // a range with at most so many keys is not split
)

// hashOf combines digests by exclusive or, so the hash of an empty range is 0.
func hashOf(rows []row) (hash digest) {
	for _, r := range rows {
		hash ^= r.digest
	}
	return hash
}

func (r *replica) startAntiEntropy() {
	r.On("hashes", r.onHashes)
	r.On("leaf", r.onLeaf)
	if len(r.replicas) > 1 {
		r.Timer("anti-entropy", int64(r.Random(antiEntropyMs)), r.compareWithNext)
	}
}

// compareWithNext takes the other replicas in turn.
func (r *replica) compareWithNext() {
	others := r.otherReplicas()
	r.turns++
	r.sendHashes(others[r.turns%len(others)], []string{""})
	r.Timer("anti-entropy", antiEntropyMs, r.compareWithNext)
}

type hashes struct {
	Type     string   `json:"type"`
	Prefixes []string `json:"prefixes"`
	Hashes   []digest `json:"hashes"` // one for each prefix
}

func (r *replica) sendHashes(peer string, prefixes []string) {
	body := hashes{Type: "hashes", Prefixes: prefixes}
	for _, prefix := range prefixes {
		body.Hashes = append(body.Hashes, hashOf(r.table.inRange(prefix)))
	}
	r.Send(peer, body)
}

func subranges(prefix string) (prefixes []string) {
	for _, digit := range hexDigits {
		prefixes = append(prefixes, prefix+string(digit))
	}
	return prefixes
}

// leaf holds all of the sender's items in a range.
type leaf struct {
	Type   string `json:"type"`
	Prefix string `json:"prefix"`
	Items  []item `json:"items"`
}

func (r *replica) onHashes(m dlab.Message) {
	var body hashes
	if !r.decodeFromPeer(m, &body) || len(body.Hashes) != len(body.Prefixes) {
		return
	}
	for i, prefix := range body.Prefixes {
		switch rows := r.table.inRange(prefix); {
		case hashOf(rows) == body.Hashes[i]:
		case len(rows) <= leafKeys:
			r.Send(m.Src, leaf{"leaf", prefix, itemsOf(rows)})
		default:
			r.sendHashes(m.Src, subranges(prefix))
		}
	}
}

func (r *replica) onLeaf(m dlab.Message) {
	var body leaf
	if !r.decodeFromPeer(m, &body) {
		return
	}
	r.table.merge(body.Items...)
	theirs := map[digest]bool{}
	for _, it := range body.Items {
		theirs[it.digest()] = true
	}
	var missing []item
	for _, ours := range r.table.inRange(body.Prefix) {
		if !theirs[ours.digest] {
			missing = append(missing, ours.item)
		}
	}
	r.repair(m.Src, missing...)
}
