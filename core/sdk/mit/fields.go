package labrpc

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
)

// A student's field has the paper's meaning if its type and its name, in lower case, fit. Others keep their names.
type paperField struct {
	name    string
	kind    reflect.Kind
	pattern string
}

const (
	entriesShown  = 1000 // beyond these, entries are listed without their terms
	commandsShown = 30
	commandBytes  = 16
)

var (
	termField   = paperField{"term", reflect.Int, "(cur|current|candidate|leader|follower|reply)?term"}
	paperFields = map[string][]paperField{
		"request_vote": {termField, {"candidate_id", reflect.Int, "candidate(id|index|idx)?"},
			{"last_log_index", reflect.Int, ".*last(log)?(index|idx)"},
			{"last_log_term", reflect.Int, ".*last(log)?term"}},
		"request_vote_ok": {termField, {"vote_granted", reflect.Bool, "(is)?(vote)?(grant(ed)?|voted?)|success"}},
		"append_entries": {termField, {"prev_log_index", reflect.Int, "prev?(log)?(index|idx)"},
			{"prev_log_term", reflect.Int, "prev?(log)?term"},
			{"leader_commit", reflect.Int, "(leader)?commit(index|idx)?"},
			{"entries", reflect.Slice, "(log)?entries|logs?"}},
		"append_entries_ok":   {termField, {"success", reflect.Bool, "(is)?success"}},
		"install_snapshot":    {termField},
		"install_snapshot_ok": {termField},
		"entry":               {{"term", reflect.Int, "(log|entry|command)?term"}},
	}
	patterns = map[string]*regexp.Regexp{}
)

func init() {
	for _, fields := range paperFields {
		for _, field := range fields {
			patterns[field.pattern] = regexp.MustCompile("^(?:" + field.pattern + ")$")
		}
	}
}

// An RPC is known by the name of its handler, or else by that of its argument.
func messageKind(method reflect.Method) string {
	names := strings.ToLower(method.Name + " " + method.Type.In(1).String())
	for _, kind := range []string{"request_vote", "append_entries", "install_snapshot"} {
		if strings.Contains(names, strings.Replace(kind, "_", "", 1)) && !strings.Contains(names, "prevote") {
			return kind
		}
	}
	return method.Name
}

// The exported fields of a struct, by their names in a message.
func fieldsOf(kind string, value reflect.Value) map[string]reflect.Value {
	fields := map[string]reflect.Value{}
	for value.Kind() == reflect.Ptr {
		value = value.Elem()
	}
	for i := 0; value.Kind() == reflect.Struct && i < value.NumField(); i++ {
		field, fieldKind := value.Type().Field(i), value.Field(i).Kind()
		if isInteger(value.Field(i)) {
			fieldKind = reflect.Int
		}
		name := field.Name
		for _, paper := range paperFields[kind] {
			_, isTaken := fields[paper.name]
			if !isTaken && paper.kind == fieldKind && patterns[paper.pattern].MatchString(strings.ToLower(field.Name)) {
				name = paper.name
			}
		}
		if field.PkgPath == "" {
			fields[name] = value.Field(i)
		}
	}
	return fields
}

func isInteger(v reflect.Value) bool { return v.Kind() >= reflect.Int && v.Kind() <= reflect.Uint64 }

// The body of a message, with the numbers, flags and log entries of an RPC's argument or reply.
// It is complete if the value has nothing else.
func describe(kind string, value interface{}) (body object, isComplete bool) {
	fields := fieldsOf(kind, reflect.ValueOf(value))
	body, isComplete = object{"type": kind}, len(fields) > 0
	for name, v := range fields {
		switch {
		case v.Kind() == reflect.Bool:
			body[name] = v.Bool()
		case isInteger(v):
			body[name] = v.Convert(reflect.TypeOf(0)).Interface()
		case name == "entries":
			body[name], isComplete = describeEntries(v), false
		default:
			isComplete = false
		}
	}
	return body, isComplete
}

// The reverse, for a complete body. Like gob, it leaves a field alone if the sender's is zero.
func restore(kind string, body map[string]json.RawMessage, into interface{}) {
	for name, field := range fieldsOf(kind, reflect.ValueOf(into)) {
		if text := string(body[name]); text == "true" {
			field.SetBool(true)
		} else if number, _ := strconv.Atoi(text); number != 0 {
			field.Set(reflect.ValueOf(number).Convert(field.Type()))
		}
	}
}

func describeEntries(entries reflect.Value) []object {
	list := make([]object, entries.Len())
	for i := range list {
		list[i] = object{}
		if i >= entriesShown && i < len(list)-1 {
			continue
		}
		for name, v := range fieldsOf("entry", entries.Index(i)) {
			if name == "term" {
				list[i]["term"] = v.Interface()
			} else if _, text, isOurs := splitCommand(v.Interface()); isOurs && len(list) <= commandsShown {
				list[i]["command"] = fmt.Sprintf("%.*s", commandBytes, text)
			}
		}
	}
	return list
}

// Whether a granted RequestVote is certainly a vote. Any further field might mark a pre-vote.
func showsVotes() bool {
	h, exists := handlers["request_vote"]
	if !exists {
		return false
	}
	request := fieldsOf("request_vote", newArgs(h))
	for name := range request {
		if name != strings.ToLower(name) {
			return false
		}
	}
	reply := fieldsOf("request_vote_ok", reflect.New(h.method.Type.In(2).Elem()))
	return request["term"].IsValid() && reply["vote_granted"].IsValid()
}

func newArgs(h handler) reflect.Value {
	t := h.method.Type.In(1)
	if t.Kind() == reflect.Ptr {
		t = t.Elem()
	}
	return reflect.New(t)
}
