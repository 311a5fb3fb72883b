package labrpc

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
)

const (
	entriesShown  = 1000 // beyond these, entries are listed without their terms
	commandsShown = 30
	commandBytes  = 16
)

// The exported fields of a struct, by their names in a message.
func fieldsOf(kind string, value reflect.Value) map[string]reflect.Value {
	fields := map[string]reflect.Value{}
	for value.Kind() == reflect.Ptr {
		value = value.Elem()
	}
	if value.Kind() == reflect.Struct {
		for _, field := range layoutOf(kind, value.Type()) {
			fields[field.Name] = value.FieldByIndex(field.Index)
		}
	}
	return fields
}

// The body of a message, with the numbers, flags and log entries of an RPC's argument or reply.
// It is complete if all the rest is empty.
func describe(kind string, value interface{}) (body object, isComplete bool) {
	fields := fieldsOf(kind, reflect.ValueOf(value))
	body, isComplete = object{"type": kind}, len(fields) > 0 && !hasHiddenFields(reflect.TypeOf(value))
	for name, v := range fields {
		switch {
		case v.Kind() == reflect.Bool:
			body[name] = v.Bool()
		case isInteger(v.Type()):
			body[name] = v.Convert(reflect.TypeOf(0)).Interface()
		case name == "entries":
			body[name], isComplete = describeEntries(v), isComplete && v.Len() == 0
		default:
			isComplete = isComplete && (v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0)
		}
	}
	return body, isComplete
}

// An embedded struct may have a field with the name of another, or encode itself.
func hasHiddenFields(t reflect.Type) bool {
	for t.Kind() == reflect.Ptr {
		t = t.Elem()
	}
	for i := 0; i < t.NumField(); i++ {
		if t.Field(i).Anonymous {
			return true
		}
	}
	return false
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
