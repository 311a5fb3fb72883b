package labrpc

import (
	"reflect"
	"regexp"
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
		"request_vote": {termField, {"last_log_index", reflect.Int, ".*last(log)?(index|idx)"},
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

func paperName(messageKind, name string, kind reflect.Kind) string {
	for _, field := range paperFields[messageKind] {
		if field.kind == kind && patterns[field.pattern].MatchString(strings.ToLower(name)) {
			return field.name
		}
	}
	return name
}

// The body of a message: the numbers, flags and log entries of an RPC's argument or reply.
func describe(kind string, value interface{}) object {
	body := object{"type": kind}
	addFields(body, kind, reflect.ValueOf(value))
	return body
}

func addFields(body object, kind string, value reflect.Value) {
	for value.Kind() == reflect.Ptr {
		value = value.Elem()
	}
	for i := 0; value.Kind() == reflect.Struct && i < value.NumField(); i++ {
		field, v := value.Type().Field(i), value.Field(i)
		switch k := v.Kind(); {
		case field.PkgPath != "": // gob does not send it
		case field.Anonymous:
			addFields(body, kind, v)
		case k == reflect.Bool:
			body[paperName(kind, field.Name, k)] = v.Bool()
		case k >= reflect.Int && k <= reflect.Uint64:
			body[paperName(kind, field.Name, reflect.Int)] = v.Convert(reflect.TypeOf(0)).Interface()
		case k == reflect.Slice && paperName(kind, field.Name, k) == "entries":
			body["entries"] = describeEntries(v)
		case k == reflect.Interface && kind == "entry":
			if _, text, isCommand := splitCommand(v.Interface()); isCommand {
				body["command"] = text
			}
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
		entry := object{}
		addFields(entry, "entry", entries.Index(i))
		if term, has := entry["term"]; has {
			list[i]["term"] = term
		}
		if text, has := entry["command"].(string); has && len(list) <= commandsShown {
			if len(text) > commandBytes {
				text = text[:commandBytes]
			}
			list[i]["command"] = text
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
	nodeField := regexp.MustCompile("(?i)^(candidate|from|to|server|peer)")
	request := describe("request_vote", newArgs(h).Interface())
	reply := describe("request_vote_ok", reflect.New(h.method.Type.In(2).Elem()).Interface())
	for name := range request {
		if name != strings.ToLower(name) && !nodeField.MatchString(name) {
			return false
		}
	}
	return request["term"] != nil && reply["vote_granted"] != nil
}

func newArgs(h handler) reflect.Value {
	t := h.method.Type.In(1)
	if t.Kind() == reflect.Ptr {
		t = t.Elem()
	}
	return reflect.New(t)
}
