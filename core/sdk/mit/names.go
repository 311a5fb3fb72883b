package labrpc

import (
	"reflect"
	"regexp"
	"strings"
	"sync"
)

// A student's field has the paper's meaning if its type and its name, in lower case, fit. Others keep their names.
// A misread field would accuse a correct Raft, so a pattern applies only if exactly one field matches it.
type paperField struct {
	name     string
	fits     func(reflect.StructField) bool
	patterns []string // the best first
}

const (
	owner       = "(leader|candidate|follower|peer|server|reply|resp|response)?"
	grantName   = "(is)?(vote)?grant(ed)?(vote)?"
	successName = "(is)?(append)?(succ?|success(ful)?|succeed(ed)?)"
	// These say that a request succeeded only if nothing else in the reply can say so.
	vagueResult = "(is)?(ok|accept(ed)?|agreed?|ack(ed)?|result|match(ed)?)"
	vagueVote   = "(is)?voted?(for)?|" + successName + "|" + vagueResult
)

var (
	termField    = paperField{"term", isNumber, []string{"term", owner + "(curr?|current)?term(id)?"}}
	entriesField = paperField{"entries", isList, []string{".*entr(ies|ys?)", "(leader|new)?logs?"}}
	paperFields  = map[string][]paperField{
		"request_vote": {termField,
			{"candidate_id", isNumber, []string{"candidate(id|index|idx)?"}},
			{"last_log_index", isNumber, []string{".*last(log|entry)?(index|idx)"}},
			{"last_log_term", isNumber, []string{".*last(log|entry)?term"}}},
		"request_vote_ok": {termField,
			{"vote_granted", isFlag, []string{grantName, vagueVote}}},
		"append_entries": {termField, entriesField,
			{"prev_log_index", isNumber, []string{"(leader)?pre(v|vious)?(log|entry)?(index|idx)"}},
			{"prev_log_term", isNumber, []string{"(leader)?pre(v|vious)?(log|entry)?term"}},
			{"leader_commit", isNumber, []string{"(leader)?commit(t?ed)?(index|idx)?"}}},
		"append_entries_ok":   {termField, {"success", isFlag, []string{successName, vagueResult}}},
		"install_snapshot":    {termField, entriesField},
		"install_snapshot_ok": {termField},
		"entry":               {{"term", isNumber, []string{"term", ".*term(id)?"}}},
	}
)

func matches(pattern, name string) bool {
	return regexp.MustCompile("^(?:" + pattern + ")$").MatchString(strings.ToLower(name))
}

func isInteger(t reflect.Type) bool { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 }

func isNumber(f reflect.StructField) bool { return isInteger(f.Type) }

// An integer may be a status code, in which 0 means success, or a peer's number.
func isFlag(f reflect.StructField) bool { return f.Type.Kind() == reflect.Bool }

// Bytes are entries in an encoding of the student's own.
func isList(f reflect.StructField) bool {
	return f.Type.Kind() == reflect.Slice && !isInteger(f.Type.Elem())
}

// A term, a position, a peer or a time. Any other field may be a result, or mark a special kind of request.
func isPlainNumber(f reflect.StructField) bool {
	return isNumber(f) && matches("from|to|me|.*(term|index|idx|len|length|commit|id|peer|server|seq|time)", f.Name)
}

// gob leaves out channels and functions, so such a field is not part of the message.
func isLocal(t reflect.Type) bool {
	for t.Kind() == reflect.Ptr {
		t = t.Elem()
	}
	return t.Kind() == reflect.Chan || t.Kind() == reflect.Func
}

// Includes the fields of embedded structs, such as a header that all RPCs share.
func exportedFields(t reflect.Type) (fields []reflect.StructField) {
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		field := t.Field(i)
		if field.PkgPath != "" || isLocal(field.Type) {
			continue
		}
		if !field.Anonymous || field.Type.Kind() != reflect.Struct {
			fields = append(fields, field)
			continue
		}
		for _, inner := range exportedFields(field.Type) {
			inner.Index = append([]int{i}, inner.Index...)
			fields = append(fields, inner)
		}
	}
	return fields
}

// The position of the field with this meaning, or -1.
func (paper paperField) find(fields []reflect.StructField) int {
	for _, pattern := range paper.patterns {
		var found []int
		hasRival := false
		for i, field := range fields {
			if paper.fits(field) && matches(pattern, field.Name) {
				found = append(found, i)
			} else {
				hasRival = hasRival || !isPlainNumber(field)
			}
		}
		isVague := pattern == vagueResult || pattern == vagueVote
		if len(found) == 1 && !(isVague && hasRival) {
			return found[0]
		}
		if len(found) > 1 {
			break
		}
	}
	return -1
}

var layouts sync.Map

// The exported fields of a struct or of a pointer to one, with their names in a message of this kind.
func layoutOf(kind string, t reflect.Type) []reflect.StructField {
	for t.Kind() == reflect.Ptr {
		t = t.Elem()
	}
	key := [2]interface{}{kind, t}
	if fields, isKnown := layouts.Load(key); isKnown {
		return fields.([]reflect.StructField)
	}
	declared, fields := exportedFields(t), exportedFields(t)
	for _, paper := range paperFields[kind] {
		if i := paper.find(declared); i >= 0 {
			fields[i].Name = paper.name
		}
	}
	layouts.Store(key, fields)
	return fields
}

func hasField(kind string, t reflect.Type, name string) bool {
	for _, field := range layoutOf(kind, t) {
		if field.Name == name {
			return true
		}
	}
	return false
}

// An RPC is known by the name of its handler, by that of its argument, or by its argument's fields, in this order.
var rpcKinds = []struct{ kind, name, field string }{
	{"pre_vote", "prevote", ""},
	{"request_vote", "requestvote", "candidate_id"},
	{"append_entries", "appendentr", "prev_log_index"},
	{"install_snapshot", "installsnapshot", ""},
}

// Of several handlers of one kind, the one with the lowest rank gets the paper's name. A longer name, such as
// AppendEntriesLocked, is more likely a helper's.
func messageKind(method reflect.Method) (kind string, rank int) {
	const maxNameLength = 1000
	args := method.Type.In(1)
	if args.Kind() != reflect.Ptr && args.Kind() != reflect.Struct {
		return method.Name, 0 // a helper that takes a peer's number
	}
	for rank, name := range []string{method.Name, args.String()} {
		for _, rpc := range rpcKinds {
			if strings.Contains(strings.ToLower(name), rpc.name) {
				return rpc.kind, rank*maxNameLength + len(method.Name)
			}
		}
	}
	for _, field := range layoutOf("", args) {
		if !isPlainNumber(field) && !isList(field) && !matches("candidate|leader", field.Name) {
			return method.Name, 0 // one RPC may carry every kind of message, and this field may say which
		}
	}
	for _, rpc := range rpcKinds {
		if hasField(rpc.kind, args, rpc.field) {
			return rpc.kind, 2*maxNameLength + len(method.Name)
		}
	}
	return method.Name, 0
}

func isPreVoteFlag(f reflect.StructField) bool {
	name := strings.ToLower(f.Name)
	return f.Type.Kind() == reflect.Bool && (name == "prevote" || name == "isprevote")
}

func isPreVote(args interface{}) bool {
	value := reflect.Indirect(reflect.ValueOf(args))
	for _, field := range layoutOf("", value.Type()) {
		if isPreVoteFlag(field) && value.FieldByIndex(field.Index).Bool() {
			return true
		}
	}
	return false
}

// Whether a granted request_vote is certainly a vote, and not a pre-vote that some other field marks.
func showsVotes() bool {
	h, exists := handlers["request_vote"]
	if !exists {
		return false
	}
	for _, other := range handlers {
		kind, _ := messageKind(other.method)
		if kind == "request_vote" && other.method.Name != h.method.Name &&
			hasField("request_vote_ok", other.method.Type.In(2), "vote_granted") {
			return false // candidates may call either one
		}
	}
	args, reply, terms := h.method.Type.In(1), h.method.Type.In(2), 0
	readsFlag := handlers["pre_vote"].method.Name == h.method.Name // otherwise, Call ignores the flag
	for _, field := range layoutOf("", args) {
		if !isPlainNumber(field) && !(readsFlag && isPreVoteFlag(field)) && !matches("candidate", field.Name) {
			return false
		}
		if matches(".*term", field.Name) {
			terms++ // a third may be the one that a pre-vote proposes
		}
	}
	return terms <= 2 && hasField("request_vote", args, "term") && hasField("request_vote_ok", reply, "vote_granted")
}
