package main

import (
	"encoding/json"
	"fmt"
	"sort"

	"dlab"
)

// A vote is a proposal that an acceptor has accepted.
type vote struct {
	Slot   int64           `json:"slot"`
	Ballot int64           `json:"ballot"`
	Value  json.RawMessage `json:"value"`
}

// acceptorState is saved before every reply that depends on it (section 2.5).
type acceptorState struct {
	Promised int64          `json:"promised"`
	Segments int            `json:"segments"` // the number of files with older votes
	Recent   []vote         `json:"recent"`
	Votes    map[int64]vote `json:"-"` // the last vote in each slot
}

const segmentVotes = 32

func (s *sequence) segmentName(number int) string { return fmt.Sprintf("%s-%d", s.name, number) }

// save writes only the recent votes again, so it does not slow down as the log grows.
func (s *sequence) save() {
	if a := &s.acceptor; len(a.Recent) >= segmentVotes {
		s.Save(s.segmentName(a.Segments), a.Recent)
		a.Segments, a.Recent = a.Segments+1, nil
	}
	s.Save(s.name, s.acceptor)
}

func (s *sequence) restore() {
	s.Load(s.name, &s.acceptor)
	var older []vote
	for number := 0; number < s.acceptor.Segments; number++ {
		var segment []vote
		s.Load(s.segmentName(number), &segment)
		older = append(older, segment...)
	}
	for _, v := range append(older, s.acceptor.Recent...) {
		s.acceptor.Votes[v.Slot] = v
	}
	s.highest = s.acceptor.Promised
}

// reject refuses a request whose ballot is below the promised one, and reports whether it did.
func (s *sequence) reject(m dlab.Message, p packet) bool {
	if p.Ballot >= s.acceptor.Promised {
		return false
	}
	s.Reply(m, dlab.Body{"type": "error", "code": errPrecondition, "text": "a higher ballot is promised",
		"promised": s.acceptor.Promised, "slot": p.Slot})
	return true
}

func (s *sequence) promise(ballot int64) {
	s.acceptor.Promised = ballot
	s.save()
	s.observe(ballot)
}

// onPrepare is phase 1b (section 2.2).
func (s *sequence) onPrepare(m dlab.Message, p packet) {
	if s.reject(m, p) {
		return
	}
	s.promise(p.Ballot)
	s.Reply(m, dlab.Body{"type": "prepare_ok", "ballot": p.Ballot, "slot": p.Slot, "accepted": s.votesFrom(p.Slot)})
}

// onAccept is phase 2b. A vote is also a promise, or a lower ballot could overwrite it.
func (s *sequence) onAccept(m dlab.Message, p packet) {
	if s.reject(m, p) {
		return
	}
	if s.acceptor.Votes[p.Slot].Ballot != p.Ballot {
		s.acceptor.Votes[p.Slot] = vote{p.Slot, p.Ballot, p.Value}
		s.acceptor.Recent = append(s.acceptor.Recent, s.acceptor.Votes[p.Slot])
		s.promise(p.Ballot)
	}
	if s.chosen[p.Slot] == nil {
		s.Show(s.name, dlab.Cell{At: p.Slot, Text: describe(p.Value), Tone: p.Ballot})
	}
	s.Reply(m, dlab.Body{"type": "accept_ok", "ballot": p.Ballot, "slot": p.Slot})
}

func (s *sequence) votesFrom(first int64) []vote {
	votes := []vote{}
	for slot, v := range s.acceptor.Votes {
		if slot >= first {
			votes = append(votes, v)
		}
	}
	sort.Slice(votes, func(i, j int) bool { return votes[i].Slot < votes[j].Slot })
	return votes
}
