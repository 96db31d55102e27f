package relay

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"time"

	"carbonledger/node/api/asjson"
)

const tradingService = "carbonledger.api.marketdata.v1.Trading"

type snapshotKey struct{ method, request string }

// snapshot is an encoded answer with its ETag.
type snapshot struct {
	body []byte
	tag  string
}

type message interface {
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
	String() string
}

// snapshotHandler serves a query of the Trading service.
func snapshotHandler[T any, In interface {
	*T
	message
}, Out message](r *Relay, name string, query func(context.Context, In) (Out, error)) handler {
	return func(w http.ResponseWriter, request *http.Request) error {
		method, in := asjson.MethodOf(tradingService, name), In(new(T))
		encoded, err := method.FromURL(request)
		if err == nil {
			err = in.Unmarshal(encoded)
		}
		if err != nil {
			return badRequest.with("%v", err)
		}
		// The order of the fields in encoded varies, so it cannot be the key.
		s, err := r.snapshots.do(request.Context(), snapshotKey{name, in.String()}, func(ctx context.Context) (snapshot, error) {
			out, err := query(ctx, in)
			if err != nil {
				return snapshot{}, err
			}
			body, err := toJSON(string(method.Out.FullName()), out)
			return snapshot{body, fmt.Sprintf(`"%.16x"`, sha256.Sum256(body))}, err
		})
		if err == nil {
			s.write(w, request)
		}
		return err
	}
}

func toJSON(name string, m message) ([]byte, error) {
	encoded, err := m.Marshal()
	if err != nil {
		return nil, err
	}
	return asjson.Message(name, encoded)
}

func (s snapshot) write(w http.ResponseWriter, request *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-cache")
	w.Header().Set("ETag", s.tag)
	if strings.Contains(request.Header.Get("If-None-Match"), s.tag) {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	setWriteDeadline(w, time.Now().Add(writeTimeout))
	_, _ = w.Write(s.body) // fails only if the client is gone
}
