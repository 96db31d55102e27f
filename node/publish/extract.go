package publish

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"carbonledger/node/internal/extract"
	"carbonledger/tx"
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
	// maxExtractBytes bounds the memory of one request. The API's pages are far smaller.
	maxExtractBytes = 16 << 20
	// probeExtracts are signed first, to measure how fast the voters sign.
	probeExtracts = 4
)

// errNoPages reports a voter that hung up on the question for a page, as release 4f746d7 does.
var errNoPages = errors.New("publish: a validator does not sign pages of extracts")

// extractVote is what one validator answered.
type extractVote struct {
	validator  string
	signatures [][]byte
	err        error
}

// SignExtracts has the voters sign each extract. Each computes them from its own log, so one faulty validator cannot
// forge one. It fails unless more than half of the voters sign. Signing stops everywhere when ctx ends.
func (p *Publisher) SignExtracts(ctx context.Context, extracts []*tx.Extract) ([]tx.SignedExtract, error) {
	ctx, cancel := context.WithTimeout(ctx, extractTimeout)
	defer cancel()
	signed, _, err := p.extractRound(ctx, extracts, nil)
	return signed, err
}

// SignExtractPage is SignExtracts for a page that may be cut short: it returns the first extracts, at least one.
// With together, each voter signs once for all of them. Otherwise, or if a voter's release cannot do that, they sign
// as many as fit into half of the time that ctx has left.
func (p *Publisher) SignExtractPage(ctx context.Context, extracts []*tx.Extract, together bool) ([]tx.SignedExtract, error) {
	ctx, cancel := context.WithTimeout(ctx, extractTimeout)
	defer cancel()
	if together && len(extracts) > 1 {
		if signed, _, err := p.extractRound(ctx, extracts, []byte(rand.Text())); !errors.Is(err, errNoPages) {
			return signed, err
		}
	}
	deadline, _ := ctx.Deadline()
	end := time.Now().Add(time.Until(deadline) / 2)
	var page []tx.SignedExtract
	for count := min(probeExtracts, len(extracts)); count > 0; {
		signed, took, err := p.extractRound(ctx, extracts[:count], nil)
		if err != nil && page == nil {
			return nil, err
		}
		if err != nil {
			break // a lasting fault fails the next page
		}
		page, extracts = append(page, signed...), extracts[count:]
		each := max(took/time.Duration(count), time.Microsecond)
		count = min(len(extracts), int(time.Until(end)/each))
	}
	return page, nil
}

// extractRound asks every voter once: with a seed for the signature of a page, else for one of each extract. It also
// returns how long a majority took.
func (p *Publisher) extractRound(ctx context.Context, extracts []*tx.Extract, seed []byte) ([]tx.SignedExtract, time.Duration, error) {
	if err := checkExtractCount(len(extracts)); err != nil {
		return nil, 0, err
	}
	select {
	case p.extracting <- struct{}{}:
		defer func() { <-p.extracting }()
	case <-ctx.Done():
		return nil, 0, fmt.Errorf("publish: too many extracts are waiting for signatures: %w", ctx.Err())
	}
	q, encoded := extractQuestion{Seed: seed}, make([][]byte, len(extracts))
	for i, e := range extracts {
		var err error
		if encoded[i], err = e.Marshal(); err != nil {
			return nil, 0, err
		}
		q.Requests = append(q.Requests, extract.RequestOf(e))
	}
	messages, page := q.messages(p.c.Origin, encoded)
	votes, took, err := p.extractVotes(ctx, q, messages)
	if err != nil {
		return nil, 0, err
	}
	signed := make([]tx.SignedExtract, len(extracts))
	for i := range signed {
		s, message := &signed[i], i
		if s.Extract = encoded[i]; page != nil {
			s.PageProof, message = page.Proof(i), 0
		}
		for _, v := range votes {
			s.Signatures = append(s.Signatures, tx.ExtractSignature{Validator: v.validator, Signature: v.signatures[message]})
		}
	}
	return signed, took, nil
}

// extractVotes collects the voters' signatures of messages.
func (p *Publisher) extractVotes(ctx context.Context, q extractQuestion, messages [][]byte) ([]extractVote, time.Duration, error) {
	voters, err := p.voters()
	if err != nil {
		return nil, 0, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // stops the voters that are still signing
	votes := make(chan extractVote, len(voters))
	for _, v := range voters {
		go func() {
			signatures, err := p.extractSignaturesOf(ctx, v.Name, q)
			if err == nil {
				err = checkExtractSignatures(v.CosignKey, messages, signatures)
			}
			if err != nil && !errors.Is(err, errNoPages) && !errors.Is(ctx.Err(), context.Canceled) {
				// Only the log has the cause: readers are not told which validators are down.
				p.c.Logger.Warn("publish: a validator did not sign extracts", "validator", v.Name, "error", err)
			}
			votes <- extractVote{v.Name, signatures, err}
		}()
	}
	return p.majority(ctx, votes, len(voters))
}

// majority returns the valid votes in order of name, and the time until more than half were in. The rest then get only
// a moment.
func (p *Publisher) majority(ctx context.Context, votes <-chan extractVote, voters int) (valid []extractVote, took time.Duration, err error) {
	var enough <-chan time.Time
	began := time.Now()
wait:
	for range voters {
		select {
		case v := <-votes:
			if errors.Is(v.err, errNoPages) { // even with a majority: the reader's policy may ask for this voter
				return nil, 0, v.err
			}
			if v.err != nil {
				continue
			}
			if valid = append(valid, v); len(valid) == voters/2+1 {
				took, enough = time.Since(began), time.After(p.c.Timing.Interval/4)
			}
		case <-enough:
			break wait
		case <-ctx.Done():
			break wait
		}
	}
	if len(valid) <= voters/2 {
		return nil, 0, errors.New("fewer than a majority of validators signed the extract: they are unreachable, " +
			"behind, or run a release without extracts; try again later")
	}
	slices.SortFunc(valid, func(a, b extractVote) int { return strings.Compare(a.validator, b.validator) })
	return valid, took, nil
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

func checkExtractSignatures(key ed25519.PublicKey, messages, signatures [][]byte) error {
	if len(signatures) != len(messages) {
		return fmt.Errorf("%d signatures in place of %d", len(signatures), len(messages))
	}
	for i, message := range messages {
		if !ed25519.Verify(key, message, signatures[i]) {
			return errors.New("it signed a different extract")
		}
	}
	return nil
}

func (p *Publisher) extractSignaturesOf(ctx context.Context, validator string, q extractQuestion) ([][]byte, error) {
	if validator == p.c.Name {
		return p.signExtracts(ctx, q)
	}
	var sent any = q
	if len(q.Seed) == 0 {
		sent = q.Requests
	}
	var a extractAnswer
	switch err := p.exchange(ctx, validator, extractStream, sent, &a); {
	case len(q.Seed) > 0 && errors.Is(err, io.EOF):
		return nil, errNoPages
	case err != nil:
		return nil, err
	case a.Refused != "":
		return nil, fmt.Errorf("it refused: %q", a.Refused)
	}
	return a.Signatures, nil
}
