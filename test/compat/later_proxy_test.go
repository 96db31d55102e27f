//go:build unix

package compat

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/reflect/protoreflect"

	_ "carbonledger/node/api/modules" // registers the schemas of all services
	"carbonledger/test/process"
	"carbonledger/tx"
)

// rawCodec passes messages on as bytes.
type rawCodec struct{}

func (rawCodec) Name() string                  { return "proto" }
func (rawCodec) Marshal(v any) ([]byte, error) { return *v.(*[]byte), nil }
func (rawCodec) Unmarshal(data []byte, v any) error {
	*v.(*[]byte) = bytes.Clone(data)
	return nil
}

// changeable reports whether a later release could give a message new values. Accounts, keys, outcomes and the state of
// a prepared transaction stay as they are, so that a reader can still work.
func changeable(message protoreflect.FullName) bool {
	return message.Parent() == "carbonledger.tx.v1" && !strings.Contains(" Party Prepared PublicKey Receipt ", " "+string(message.Name())+" ")
}

// laterValidator returns the address of a proxy that makes all additions of one kind to the first validator's answers.
func (n *network) laterValidator(kind string) string {
	conn, err := grpc.NewClient(process.Loopback(apiPort), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
	must(n.T, err)
	accept := func(message protoreflect.FullName) bool { return kind == newField || changeable(message) }
	server := grpc.NewServer(grpc.ForceServerCodec(rawCodec{}), grpc.UnknownServiceHandler(func(_ any, client grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(client)
		name := protoreflect.FullName(strings.ReplaceAll(method[1:], "/", "."))
		answer := schemaOf(name).(protoreflect.MethodDescriptor).Output().FullName()
		return relay(conn, method, client, func(raw []byte) []byte { return everywhere(kind, accept, answer, raw) })
	}))
	listener, err := net.Listen("tcp", process.Loopback(0))
	must(n.T, err)
	go server.Serve(listener)
	n.T.Cleanup(func() {
		server.Stop()
		conn.Close()
	})
	return listener.Addr().String()
}

// relay passes one request on, and its answers back.
func relay(conn *grpc.ClientConn, method string, client grpc.ServerStream, edit func([]byte) []byte) error {
	var message []byte
	sent, _ := metadata.FromIncomingContext(client.Context())
	ctx := metadata.NewOutgoingContext(client.Context(), sent)
	validator, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, method, grpc.ForceCodec(rawCodec{}))
	if err != nil {
		return err
	}
	if err := errors.Join(client.RecvMsg(&message), validator.SendMsg(&message), validator.CloseSend()); err != nil {
		return err
	}
	header, _ := validator.Header() // its error is that of RecvMsg
	for err = client.SendHeader(header); err == nil; {
		if err = validator.RecvMsg(&message); err == nil {
			err = client.SendMsg(new(edit(message)))
		}
	}
	client.SetTrailer(validator.Trailer())
	if err == io.EOF {
		return nil
	}
	return err
}

// laterTransaction makes all additions of one kind to a transaction's operations, and has the same keys sign it again.
func (n *network) laterTransaction(kind string, raw []byte) (signed []byte, id string) {
	d := ok(tx.DecodeUnsigned(raw))
	inOperation := func(message protoreflect.FullName) bool { return message.Name() != "Body" }
	d.Transaction.Body = everywhere(kind, inOperation, "carbonledger.tx.v1.Body", d.Transaction.Body)
	var keys []tx.PrivateKey
	all := append(n.Keys("registry"), n.Keys("region")...)
	for _, s := range d.Transaction.Signatures {
		keys = append(keys, all[slices.IndexFunc(all, func(k tx.PrivateKey) bool { return s.Key.Equal(new(k.Public())) })])
	}
	return ok(tx.SignBody(n.Founding.Hash, d.Transaction.Body, nil, keys...)), d.ID(n.Founding.Hash).String()
}

// laterInbox returns the address of a proxy of the document service, in whose answers one request of the registry is a
// later release's. It also returns that request's ID and transaction.
func (n *network) laterInbox(kind string) (address, id string, signed []byte) {
	stored := strings.TrimSpace(string(read(n.T, n.file("files/HB-18.id"))))
	token := n.CLI.Run("token", "--party", "region", "--key", n.KeyFile("region")).Must().Text()
	var listing struct{ IDs []string }
	_, body := request("GET", documentsPort, "/v1/inbox/requests", "", token)
	must(n.T, json.Unmarshal(body, &listing))
	for _, listed := range listing.IDs {
		if strings.HasPrefix(listed, stored) {
			stored = listed
		}
	}
	var original struct{ Transactions []struct{ Signed []byte } }
	_, body = request("GET", documentsPort, "/v1/inbox/requests/"+stored, "", token)
	if json.Unmarshal(body, &original) != nil || len(original.Transactions) != 1 {
		n.T.Fatalf("the stored request is %s", body)
	}
	signed, id = n.laterTransaction(kind, original.Transactions[0].Signed)
	encode := base64.StdEncoding.EncodeToString
	swap := strings.NewReplacer(stored, id, encode(original.Transactions[0].Signed), encode(signed))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			n.T.Errorf("a client posted to %s", r.URL)
		}
		token := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
		status, body := request(r.Method, documentsPort, strings.Replace(r.URL.RequestURI(), id, stored, 1), "", token)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_, _ = swap.WriteString(w, string(body)) // the client has gone
	}))
	n.T.Cleanup(server.Close)
	return server.URL, id, signed
}
