package publish

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"carbonledger/node/internal/extract"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// extractStream carries requests to sign extracts. It is separate from streamName, so that readers cannot use up the
// slots that checkpoints need.
const extractStream = "extract"

const (
	// maxExtracts bounds one request; the answer then fits maxAnswerBytes.
	maxExtracts            = 1000
	maxExtractRequestBytes = 256 << 10
	extractTimeout         = 10 * time.Second
	// extractRounds run at once on this validator. Peers take twice as many, so that they refuse none.
	extractRounds = maxQuestions / 2
)

// extractAnswer has a signature for each requested extract, or the reason for none. It holds no ledger data.
type extractAnswer struct {
	Signatures [][]byte `json:"signatures,omitempty"`
	Refused    string   `json:"refused,omitempty"`
}

// extractVote is what one validator answered.
type extractVote struct {
	validator  string
	signatures [][]byte
	err        error
}

// SignExtracts has the voters sign extracts. Each computes them from its own log, so one faulty validator cannot
// forge one. It fails unless more than half of the voters sign.
func (p *Publisher) SignExtracts(ctx context.Context, extracts []*tx.Extract) ([]tx.SignedExtract, error) {
	ctx, cancel := context.WithTimeout(ctx, extractTimeout)
	defer cancel()
	select {
	case p.extracting <- struct{}{}:
		defer func() { <-p.extracting }()
	case <-ctx.Done():
		return nil, fmt.Errorf("publish: too many extracts are waiting for signatures: %w", ctx.Err())
	}
	signed, requests := make([]tx.SignedExtract, len(extracts)), make([]extract.Request, len(extracts))
	for i, e := range extracts {
		var err error
		if signed[i].Extract, err = e.Marshal(); err != nil {
			return nil, err
		}
		requests[i] = extract.RequestOf(e)
	}
	voters, err := p.voters()
	if err != nil {
		return nil, err
	}
	votes := make(chan extractVote, len(voters))
	for _, v := range voters {
		go func() {
			signatures, err := p.extractSignaturesOf(ctx, v.Name, requests)
			if err == nil {
				err = p.checkExtractSignatures(v.CosignKey, signed, signatures)
			}
			votes <- extractVote{v.Name, signatures, err}
		}()
	}
	valid, err := p.majority(votes, len(voters))
	if err != nil {
		return nil, err
	}
	for _, v := range valid {
		for i := range signed {
			signed[i].Signatures = append(signed[i].Signatures, tx.ExtractSignature{Validator: v.validator, Signature: v.signatures[i]})
		}
	}
	return signed, nil
}

// majority returns the valid votes in order of name. Once more than half are in, the rest get only a moment.
func (p *Publisher) majority(votes <-chan extractVote, voters int) (valid []extractVote, err error) {
	var enough <-chan time.Time
wait:
	for range voters {
		select {
		case v := <-votes:
			if v.err != nil {
				// Only the log has the cause: readers are not told which validators are down.
				p.c.Logger.Warn("publish: a validator did not sign extracts", "validator", v.validator, "error", v.err)
			} else if valid = append(valid, v); len(valid) == voters/2+1 {
				enough = time.After(p.c.Timing.Interval / 4)
			}
		case <-enough:
			break wait
		}
	}
	if len(valid) <= voters/2 {
		return nil, errors.New("fewer than a majority of validators signed the extract: they are unreachable, " +
			"behind, or run a release without extracts; try again later")
	}
	slices.SortFunc(valid, func(a, b extractVote) int { return strings.Compare(a.validator, b.validator) })
	return valid, nil
}

func (p *Publisher) voters() ([]tx.Validator, error) {
	v, err := p.c.Ledger().LogView()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	all, err := v.Validators()
	return slices.DeleteFunc(all, func(v tx.Validator) bool { return !v.Voter }), err
}

func (p *Publisher) checkExtractSignatures(key ed25519.PublicKey, signed []tx.SignedExtract, signatures [][]byte) error {
	if len(signatures) != len(signed) {
		return fmt.Errorf("%d signatures for %d extracts", len(signatures), len(signed))
	}
	for i := range signed {
		if !ed25519.Verify(key, proof.ExtractMessage(p.c.Origin, signed[i].Extract), signatures[i]) {
			return errors.New("it signed a different extract")
		}
	}
	return nil
}

func (p *Publisher) extractSignaturesOf(ctx context.Context, validator string, requests []extract.Request) ([][]byte, error) {
	if validator == p.c.Name {
		return p.signExtracts(requests)
	}
	var a extractAnswer
	if err := p.exchange(ctx, validator, extractStream, requests, &a); err != nil {
		return nil, err
	}
	if a.Refused != "" {
		return nil, fmt.Errorf("it refused: %q", a.Refused)
	}
	return a.Signatures, nil
}

// answerExtracts serves one request of a peer.
func (p *Publisher) answerExtracts(conn net.Conn) {
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(extractTimeout))
	var requests []extract.Request
	if err := json.NewDecoder(io.LimitReader(conn, maxExtractRequestBytes)).Decode(&requests); err != nil {
		return
	}
	var a extractAnswer
	var err error
	if a.Signatures, err = p.signExtracts(requests); err != nil {
		a.Refused = err.Error()
	}
	_ = json.NewEncoder(conn).Encode(a)
}

// signExtracts computes extracts from this validator's log and signs them.
func (p *Publisher) signExtracts(requests []extract.Request) ([][]byte, error) {
	if len(requests) > maxExtracts {
		return nil, fmt.Errorf("publish: %d extracts in one request: the limit is %d", len(requests), maxExtracts)
	}
	if _, alike := p.c.Agreed(); !alike || p.contradicted() {
		return nil, errors.New("publish: the history is in dispute: this validator signs nothing")
	}
	size := uint64(0)
	for _, r := range requests {
		size = max(size, r.Index+1)
	}
	v, err := p.viewOf(size)
	if err != nil {
		return nil, err
	}
	defer v.Close()
	var signatures [][]byte
	for _, r := range requests {
		err := v.Entries(r.Index, r.Index+1, func(_ uint64, entry []byte) error {
			e, err := extract.Make(v, entry, r)
			if err != nil {
				return err
			}
			if e == nil {
				return fmt.Errorf("publish: log entry %d needs no extract for %q", r.Index, r.Party)
			}
			encoded, err := e.Marshal()
			if err != nil {
				return err
			}
			signature, err := p.c.cosignSigner().Sign(nil, proof.ExtractMessage(p.c.Origin, encoded), crypto.Hash(0))
			signatures = append(signatures, signature)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return signatures, nil
}
