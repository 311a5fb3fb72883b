// Package labrpc has the place of the course's network, which dlab must replace: this one loses every message.
package labrpc

type ClientEnd struct{}

func (*ClientEnd) Call(string, interface{}, interface{}) bool { return false }
