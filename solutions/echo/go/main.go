// echo: replies to each echo request with the same value.
package main

import (
	"encoding/json"

	"dlab"
)

func main() {
	n := dlab.New()
	n.On("echo", func(m dlab.Message) {
		var body struct {
			Echo      json.RawMessage `json:"echo"`
			InReplyTo interface{}     `json:"in_reply_to"`
		}
		m.Decode(&body)
		if body.InReplyTo != nil {
			return // a reply is never answered
		}
		n.Reply(m, dlab.Body{"type": "echo_ok", "echo": body.Echo})
	})
	n.Run()
}
