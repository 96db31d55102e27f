//go:build unix

package canary

import (
	"bytes"
	"path"
	"regexp"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"carbonledger/tx"
)

// A search finds only figures that the test can predict. A comparison of all answers before and after a confidential
// act also finds sums, products, counts and differences between refusals.

type question struct{ reader, method, request string }

// observation holds the successful answers at one height. A stream has several.
type observation map[question][][]byte

// recentTransactions is how many an observation asks for by id. Statements and events show the older ones.
const recentTransactions = 4

// observe calls every gRPC method as each reader. The HTTP routes have the same handlers.
func (n *network) observe(readers ...string) observation {
	conn, err := grpc.NewClient(n.Validators[0].API, grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(n.t, err)
	defer conn.Close()
	o, recent := observation{}, *n
	recent.sent = n.sent[max(0, len(n.sent)-recentTransactions):]
	for _, reader := range readers {
		visit{&recent, reader, n.token(reader), func(endpoint, request string, ok bool, answer []byte) {
			q := question{reader, path.Base(endpoint), request}
			if ok {
				o[q] = append(o[q], answer)
			} else if o[q] == nil { // a refusal counts as an empty answer
				o[q] = [][]byte{}
			}
		}}.callMethods(conn, false)
	}
	return o
}

// followsTheLog reports whether an answer changes with every block, whatever the block holds.
func (q question) followsTheLog() bool {
	return slices.Contains([]string{"Status", "ListAttestations", "GetProof", "GetStateProof"}, q.method) ||
		q.method == "Events" && !bytes.Contains([]byte(q.request), []byte("party"))
}

var logPosition = regexp.MustCompile(`"(height|index)": *"\d+"`)

// unnoticed fails if an act changes any answer to one of the readers. It returns the answers after the act.
func (n *network) unnoticed(what string, readers []string, act func()) observation {
	n.t.Helper()
	outputs := map[string]protoreflect.MessageDescriptor{}
	for _, m := range methods() {
		outputs[string(m.Name())] = m.Output()
	}
	text := func(q question, answers [][]byte) (all []byte) {
		for _, answer := range answers {
			m := dynamicpb.NewMessage(outputs[q.method])
			must(n.t, proto.Unmarshal(answer, m))
			encoded, err := protojson.Marshal(m)
			must(n.t, err)
			all = append(all, logPosition.ReplaceAll(encoded, nil)...)
		}
		return all
	}
	before := n.observe(readers...)
	act()
	after, reported := n.observe(readers...), map[string]bool{}
	for q := range after {
		// An empty stream has no entry, and the id of a new transaction was not asked before.
		if _, asked := before[q]; !asked && q.method != "Events" && q.method != "OrderEvents" {
			continue
		}
		if q.followsTheLog() || reported[q.reader+q.method] || slices.EqualFunc(before[q], after[q], bytes.Equal) {
			continue
		}
		if was, is := text(q, before[q]), text(q, after[q]); !bytes.Equal(was, is) {
			reported[q.reader+q.method] = true
			n.t.Errorf("%q notices %s in %s %.80s:\n%.500s\n%.500s", q.reader, what, q.method, q.request, was, is)
		}
	}
	return after
}

// showing returns the methods whose answers to a reader contain a text.
func (o observation) showing(reader, text string) (methods []string) {
	for q, answers := range o {
		if q.reader == reader && bytes.Contains(bytes.Join(answers, nil), []byte(text)) {
			methods = append(methods, q.method)
		}
	}
	slices.Sort(methods)
	return slices.Compact(methods)
}

// search fails for each figure that an answer shows although allowed refuses it.
func (n *network) search(o observation, allowed func(question, *figure) bool) {
	n.t.Helper()
	scanner, reported := newScanner(n.t, n.figures), map[string]bool{}
	for q, answers := range o {
		for _, answer := range answers {
			for _, f := range scanner.news(q.method, q.request, answer) {
				if key := q.reader + q.method + f.what; !allowed(q, f) && !reported[key] {
					reported[key] = true
					n.t.Errorf("%q reads the canary's %s from %s %.80s", q.reader, f.what, q.method, q.request)
				}
			}
		}
	}
}

// probe adds a dry run that every later observation repeats.
func (n *network) probe(party string, message any) {
	body := &tx.Body{ChainId: chainID, Party: party, Reference: "probe", Operations: []tx.Operation{operation(message)}}
	raw, err := tx.NewDryRun(n.domain, body, n.parties[party].Keys...)
	must(n.t, err)
	n.probes = append(n.probes, raw)
}
