package exit

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/terminal"
)

// grpcPrefix is what gRPC puts before a node's own words.
var grpcPrefix = regexp.MustCompile(`rpc error: code = \w+ desc = `)

// These match gRPC's words for a URL in place of an address, an unreachable node, and a port of another protocol.
var (
	dialedURL   = regexp.MustCompile(`(node \w+://\S+): connection error: desc = "[^"]*"`)
	dialFailure = regexp.MustCompile(`connection error: desc = "transport: Error while dialing: (?:[^"]*: )?([^":]*)"`)
	otherServer = regexp.MustCompile(`connection error: desc = "[^"]*(server preface: http2: |no application protocol)[^"]*"|` +
		`unexpected HTTP status code received from server: [1-4]\d\d [^"]*"[^"]*"( data: "(\\.|[^"\\])*"?)?`)
)

// Message is the error for people: errors that were joined stand in one line, and the
// same one only once, and what does not show is escaped.
func Message(err error) string {
	text := grpcPrefix.ReplaceAllString(oneLine(err), "")
	text = dialedURL.ReplaceAllString(text, "$1: this is a URL: --api takes the gRPC HOST:PORT")
	text = dialFailure.ReplaceAllString(text, "not reachable: $1")
	text = otherServer.ReplaceAllString(text, "this port does not speak gRPC: --api takes the gRPC HOST:PORT, by default port 7071")
	return terminal.Visible(strings.TrimRight(text, "\n"))
}

// oneLine is an error's text with each errors.Join within it on one line. Lines that an
// error's own words have stay: they are commands to copy.
func oneLine(err error) string {
	if all := joined(err); len(all) > 0 {
		return strings.Join(all, "; ")
	}
	text := err.Error()
	switch e := err.(type) {
	case interface{ Unwrap() error }:
		if in := e.Unwrap(); in != nil {
			text = strings.Replace(text, in.Error(), oneLine(in), 1)
		}
	case interface{ Unwrap() []error }:
		for _, in := range e.Unwrap() {
			text = strings.Replace(text, in.Error(), oneLine(in), 1)
		}
	}
	return text
}

// joined are the different texts that errors.Join put together; none for another error.
func joined(err error) (all []string) {
	e, ok := err.(interface{ Unwrap() []error })
	if !ok || err.Error() != errors.Join(e.Unwrap()...).Error() {
		return nil
	}
	for _, in := range e.Unwrap() {
		parts := joined(in)
		if parts == nil {
			parts = []string{oneLine(in)}
		}
		for _, p := range parts {
			if !slices.Contains(all, p) {
				all = append(all, p)
			}
		}
	}
	return all
}

// FirstLine is the first of Message.
func FirstLine(err error) string {
	line, _, _ := strings.Cut(Message(err), "\n")
	return line
}
