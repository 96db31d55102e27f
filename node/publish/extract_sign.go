package publish

import (
	"bytes"
	"context"
	"crypto"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"carbonledger/internal/extractpage"
	"carbonledger/node/internal/extract"
	"carbonledger/node/internal/statement"
	"carbonledger/tx/proof"
)

// This file is a voter's side of signing extracts.

// extractQuestion asks for one signature of a page. The bare list of requests, which is all that release 4f746d7
// understands, asks for a signature of each extract.
type extractQuestion struct {
	Requests []extract.Request `json:"requests"`
	// Seed salts the page. It is empty for a bare list.
	Seed []byte `json:"seed"`
}

// extractAnswer has the requested signatures, or the reason for none. It holds no ledger data.
type extractAnswer struct {
	Signatures [][]byte `json:"signatures,omitempty"`
	Refused    string   `json:"refused,omitempty"`
}

// messages returns what is signed for the encoded extracts, and their page if the question asks for one.
func (q extractQuestion) messages(origin string, extracts [][]byte) (messages [][]byte, page *extractpage.Page) {
	if len(q.Seed) > 0 {
		page = extractpage.New(q.Seed, extracts)
		return [][]byte{page.Message(origin)}, page
	}
	for _, e := range extracts {
		messages = append(messages, proof.ExtractMessage(origin, e))
	}
	return messages, nil
}

func readExtractQuestion(r io.Reader) (q extractQuestion, err error) {
	var raw json.RawMessage
	if err := json.NewDecoder(r).Decode(&raw); err != nil {
		return q, err
	}
	if bytes.HasPrefix(raw, []byte("[")) {
		err = json.Unmarshal(raw, &q.Requests)
	} else {
		err = json.Unmarshal(raw, &q)
	}
	return q, err
}

// answerExtracts serves one request of a peer. The peer hangs up when its reader has left, which ends the work.
func (p *Publisher) answerExtracts(conn net.Conn) {
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(extractTimeout))
	input := io.LimitReader(conn, maxExtractRequestBytes)
	q, err := readExtractQuestion(input)
	if err != nil {
		return
	}
	ctx, cancel := context.WithCancel(p.ctx)
	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, input)
	}()
	var a extractAnswer
	if a.Signatures, err = p.signExtracts(ctx, q); err != nil {
		a.Refused = err.Error()
	}
	_ = json.NewEncoder(conn).Encode(a)
}

// signExtracts computes extracts from this validator's log and signs them.
func (p *Publisher) signExtracts(ctx context.Context, q extractQuestion) ([][]byte, error) {
	if err := checkExtractCount(len(q.Requests)); err != nil {
		return nil, err
	}
	if _, alike := p.c.Agreed(); !alike || p.contradicted() {
		return nil, errors.New("publish: the history is in dispute: this validator signs nothing")
	}
	extracts, err := p.computeExtracts(ctx, q.Requests)
	if err != nil {
		return nil, err
	}
	messages, _ := q.messages(p.c.Origin, extracts)
	signatures := make([][]byte, len(messages))
	for i, message := range messages {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if signatures[i], err = p.c.cosignSigner().Sign(nil, message, crypto.Hash(0)); err != nil {
			return nil, err
		}
	}
	return signatures, nil
}

func checkExtractCount(n int) error {
	if n > maxExtracts {
		return fmt.Errorf("publish: %d extracts in one request: the limit is %d", n, maxExtracts)
	}
	return nil
}

// computeExtracts returns the encoded extract of each request.
func (p *Publisher) computeExtracts(ctx context.Context, requests []extract.Request) ([][]byte, error) {
	size := uint64(0)
	for _, r := range requests {
		size = max(size, r.Index+1)
	}
	v, err := p.viewOf(size)
	if err != nil {
		return nil, err
	}
	defer v.Close()
	if len(requests) == 1 && requests[0].Until != 0 {
		return p.computeAnnex(requests[0])
	}
	var extracts [][]byte
	total := 0
	for _, r := range requests {
		err := v.Entries(r.Index, r.Index+1, func(_ uint64, entry []byte) error {
			e, err := extract.Make(v, entry, r)
			if err != nil {
				return err
			}
			if e == nil {
				return fmt.Errorf("publish: log entry %d needs no extract for %q", r.Index, r.Party)
			}
			if total += e.Size(); total > maxExtractBytes {
				return fmt.Errorf("publish: the extracts of one request exceed %d bytes", maxExtractBytes)
			}
			encoded, err := e.Marshal()
			extracts = append(extracts, encoded)
			return err
		})
		if err := errors.Join(err, ctx.Err()); err != nil {
			return nil, err
		}
	}
	return extracts, nil
}

// computeAnnex needs a whole view, because it lists records.
func (p *Publisher) computeAnnex(r extract.Request) ([][]byte, error) {
	v, err := p.c.Ledger().View()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	annex, err := statement.Annex(v, r.Party, r.After, r.Until, nil)
	if err != nil {
		return nil, err
	}
	encoded, err := annex.Marshal()
	return [][]byte{encoded}, err
}
