//go:build unix

package canary

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"carbonledger/cli/clitest"
	"carbonledger/cli/web"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// visit is one reader's tour of everything that the network serves.
type visit struct {
	*network
	reader, authorization string
	// got takes every answer, also a refusal. endpoint is a method or a route; detail describes the request.
	got func(endpoint, detail string, succeeded bool, answer []byte)
}

// rawCodec sends and receives encoded messages.
type rawCodec struct{}

func (rawCodec) Name() string                  { return "proto" }
func (rawCodec) Marshal(v any) ([]byte, error) { return v.([]byte), nil }
func (rawCodec) Unmarshal(b []byte, v any) error {
	*v.(*[]byte) = bytes.Clone(b)
	return nil
}

// callMethods calls every method over gRPC, and with alsoJSON the unary ones over HTTP too.
func (v visit) callMethods(conn *grpc.ClientConn, alsoJSON bool) {
	for _, m := range methods() {
		var fields []string
		for i := range m.Input().Fields().Len() {
			fields = append(fields, string(m.Input().Fields().Get(i).Name()))
		}
		path := fmt.Sprintf("/%s/%s", m.Parent().FullName(), m.Name())
		for _, r := range v.requests(v.reader, string(m.Name()), fields) {
			in := message(v.t, m.Input(), r)
			encoded, err := proto.Marshal(in)
			asJSON, jsonErr := protojson.Marshal(in)
			must(v.t, err, jsonErr)
			v.call(conn, path, string(asJSON), encoded)
			if alsoJSON && !m.IsStreamingClient() && !m.IsStreamingServer() {
				v.fetch("POST "+path, http.MethodPost, v.url(path), asJSON)
			}
		}
	}
}

func message(t testing.TB, of protoreflect.MessageDescriptor, r request) *dynamicpb.Message {
	m := dynamicpb.NewMessage(of)
	for name, sample := range r {
		if sector, ok := sample.(tx.Sector); ok { // routes take its name
			sample = int64(sector)
		}
		field := of.Fields().ByName(protoreflect.Name(name))
		if nested, ok := sample.(interface{ Marshal() ([]byte, error) }); ok {
			encoded, err := nested.Marshal()
			converted := dynamicpb.NewMessage(field.Message())
			must(t, err, proto.Unmarshal(encoded, converted))
			sample = converted
		}
		value := protoreflect.ValueOf(sample)
		switch field.Kind() {
		case protoreflect.Int32Kind:
			value = protoreflect.ValueOfInt32(int32(value.Int()))
		case protoreflect.Uint32Kind:
			value = protoreflect.ValueOfUint32(uint32(value.Int()))
		case protoreflect.Uint64Kind:
			value = protoreflect.ValueOfUint64(uint64(value.Int()))
		case protoreflect.EnumKind:
			value = protoreflect.ValueOfEnum(protoreflect.EnumNumber(value.Int()))
		}
		if field.IsList() {
			m.Mutable(field).List().Append(value)
		} else {
			m.Set(field, value)
		}
	}
	return m
}

// call sends one message and reads all answers. On the wire a unary call is a stream too.
func (v visit) call(conn *grpc.ClientConn, path, detail string, in []byte) {
	ctx, cancel := context.WithTimeout(v.t.Context(), 2*time.Minute)
	defer cancel()
	if v.authorization != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", v.authorization)
	}
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, path, grpc.ForceCodec(rawCodec{}))
	must(v.t, err)
	if err := stream.SendMsg(in); !errors.Is(err, io.EOF) { // at EOF, RecvMsg has the reason
		must(v.t, err, stream.CloseSend())
	}
	for {
		var out []byte
		switch err := stream.RecvMsg(&out); {
		case err == nil:
			v.got(path, detail, true, out)
			continue
		case ctx.Err() != nil:
			v.t.Fatalf("%s %s does not end: give it a sample that makes it stop", path, detail)
		case !errors.Is(err, io.EOF):
			refusal, err := proto.Marshal(status.Convert(err).Proto())
			must(v.t, err)
			v.got(path, detail, false, refusal)
		}
		return
	}
}

func (n *network) url(path string) string { return "http://" + n.Validators[0].HTTP + path }

func (v visit) fetch(endpoint, verb, url string, body []byte) []byte {
	ctx, cancel := context.WithTimeout(v.t.Context(), 2*time.Minute)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, verb, url, bytes.NewReader(body))
	must(v.t, err)
	r.Header.Set("Content-Type", "application/json")
	if v.authorization != "" {
		r.Header.Set("Authorization", v.authorization)
	}
	response, err := http.DefaultClient.Do(r)
	must(v.t, err)
	answer, err := io.ReadAll(response.Body)
	must(v.t, err, response.Body.Close())
	v.got(endpoint, url+" "+string(body), response.StatusCode == http.StatusOK, answer)
	return answer
}

// route is a GET path of the OpenAPI document.
type route struct {
	OperationID string
	Parameters  []struct{ Name, In string }
}

// routes returns the GET routes that the node describes, by path.
func (v visit) routes() map[string]*route {
	var document struct {
		Paths map[string]struct{ Get *route }
	}
	must(v.t, json.Unmarshal(v.fetch("GET /v1/openapi.json", http.MethodGet, v.url("/v1/openapi.json"), nil), &document))
	all := map[string]*route{}
	for path, verbs := range document.Paths {
		if verbs.Get != nil {
			all[path] = verbs.Get
		}
	}
	return all
}

func (v visit) getRoutes(routes map[string]*route) {
	for path, route := range routes {
		var fields []string
		for _, p := range route.Parameters {
			if p.In != "header" {
				fields = append(fields, p.Name)
			}
		}
		method := strings.ToUpper(route.OperationID[:1]) + route.OperationID[1:]
		for _, r := range v.requests(v.reader, method, fields) {
			filled, query := path, url.Values{}
			for name, value := range r {
				text := fmt.Sprint(value)
				if b, isBytes := value.([]byte); isBytes {
					text = hex.EncodeToString(b)
				}
				if strings.Contains(filled, "{"+name+"}") {
					filled = strings.Replace(filled, "{"+name+"}", url.PathEscape(text), 1)
				} else {
					query.Set(name, text)
				}
			}
			if !strings.Contains(filled, "{") {
				v.fetch("GET "+path+" "+method, http.MethodGet, v.url(filled+"?"+query.Encode()), nil)
			}
		}
	}
}

// getFiles reads the transparency log's files and the metrics.
func (v visit) getFiles() {
	text, _, _ := strings.Cut(string(v.fetch("GET /checkpoint", http.MethodGet, v.url("/"+proof.CheckpointPath), nil)), "\n\n")
	checkpoint, err := proof.ParseCheckpoint(text + "\n")
	must(v.t, err)
	for _, tile := range proof.TilesOf(0, checkpoint.Size) {
		v.fetch("GET /"+filepath.Dir(tile.Path()), http.MethodGet, v.url("/"+tile.Path()), nil)
	}
	v.fetch("GET /metrics", http.MethodGet, "http://"+v.Validators[0].Metrics+"/metrics", nil)
}

// export runs the command that writes the whole ledger as tables and as an opening position.
func (v visit) export() {
	dir := v.t.TempDir()
	token := clitest.TextFile(v.t, strings.TrimPrefix(v.authorization, "Bearer "))
	ran := clitest.Run("audit", v.url(""), "--policy", v.Path("policy.txt"), "--genesis", v.Genesis, "--token-file", token,
		"--export", filepath.Join(dir, "tables"), "--save", filepath.Join(dir, "log"))
	if v.reader == "auditor" && ran.Code != 0 {
		v.t.Errorf("the auditor's export fails: %s%s", ran.Out, ran.Err)
	}
	v.got("audit --export", ran.Err, ran.Code == 0, []byte(ran.Out+ran.Err))
	must(v.t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		v.got("audit --export", path, ran.Code == 0, content)
		return err
	}))
}

var link = regexp.MustCompile(`href="(/[^"#]*)`)

// crawlSite follows every link of the public site, also to its downloads. The site has no key, as in "web".
func (v visit) crawlSite() {
	client, err := api.NewClient(api.ClientConfig{Addresses: []string{v.Validators[0].API}})
	must(v.t, err)
	defer client.Close()
	server := httptest.NewServer((&web.Site{Client: client, Founding: &v.Founding}).Handler())
	defer server.Close()
	queue, seen := []string{"/en/"}, map[string]bool{}
	for ; len(queue) > 0 && len(seen) < 300; queue = queue[1:] {
		for _, m := range link.FindAllSubmatch(v.fetch("public site", http.MethodGet, server.URL+queue[0], nil), -1) {
			path := html.UnescapeString(string(m[1]))
			if !seen[path] && !strings.Contains(path, "/guides/") && !strings.HasPrefix(path, "/static/") {
				queue, seen[path] = append(queue, path), true
			}
		}
	}
}
