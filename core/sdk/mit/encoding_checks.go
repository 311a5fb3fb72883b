package labrpc

import (
	"encoding"
	"encoding/gob"
	"reflect"
)

// The course's labgob warns of these two mistakes wherever they might matter. A warning here becomes the verdict's
// diagnosis, so it needs a value that was really lost.

func checkCapitals(value reflect.Value) {
	switch value.Kind() {
	case reflect.Ptr, reflect.Interface:
		checkCapitals(value.Elem())
	case reflect.Slice, reflect.Array:
		if value.Len() > 0 { // the newest entry stands for all
			checkCapitals(value.Index(value.Len() - 1))
		}
	case reflect.Map:
		for items := value.MapRange(); items.Next(); {
			checkCapitals(items.Value())
		}
	case reflect.Struct:
		switch reflect.Zero(reflect.PtrTo(value.Type())).Interface().(type) {
		case gob.GobEncoder, encoding.BinaryMarshaler:
			return
		}
		for i := 0; i < value.NumField(); i++ {
			if field := value.Field(i); field.CanInterface() {
				checkCapitals(field)
			} else if !field.IsZero() && !isLocal(field.Type()) {
				warn("%s.%s is lost in an RPC: only fields that begin with a capital letter are sent",
					value.Type().Name(), value.Type().Field(i).Name)
			}
		}
	}
}

func checkReusedReply(method string, sent *message, received object) {
	for name, value := range received {
		if text := string(sent.Body[name]); (text == "0" || text == "false") && value != 0 && value != false {
			warn("a reply to %s had %s=%s, but the caller saw %v: a zero value does not overwrite a field. "+
				"Does each Call get a new, empty reply?", method, name, text, value)
		}
	}
}
