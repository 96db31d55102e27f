package api

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc/metadata"

	"carbonledger/tx"
)

const defaultTokenLifetime = 15 * time.Minute

// TokenCache keeps read tokens in memory, so that a signing device is asked once for many reads. The zero value is
// ready for use. It is safe for concurrent use, and clients may share one.
type TokenCache struct {
	// Lifetime of each token: 15 minutes by default, and at most tx.LongestToken. It is renewed after two thirds.
	Lifetime time.Duration

	mu     sync.Mutex
	tokens map[string]*cachedToken
}

type cachedToken struct {
	// renew is on the wall clock, which keeps running while a laptop sleeps.
	renew time.Time
	// done is closed once text and err are set.
	done chan struct{}
	text string
	err  error
}

// Token returns a token for these methods, or for all if none is given. Concurrent callers share one signature or its
// failure. A signature that arrives after ctx has ended serves the next caller.
func (c *TokenCache) Token(ctx context.Context, d tx.Domain, party string, key tx.PrivateKey, methods ...string) (string, error) {
	id, now := fmt.Sprintf("%x %q %s %q", d[:], party, key.Public().String(), methods), time.Now().Round(0)
	c.mu.Lock()
	t := c.tokens[id]
	if t == nil || t.err != nil || !now.Before(t.renew) {
		lifetime := min(cmp.Or(c.Lifetime, defaultTokenLifetime), tx.LongestToken)
		t = &cachedToken{renew: now.Add(lifetime * 2 / 3), done: make(chan struct{})}
		if c.tokens == nil {
			c.tokens = map[string]*cachedToken{}
		}
		c.tokens[id] = t
		go func() {
			text, err := tx.NewToken(d, party, key, tx.Instant(now.Add(lifetime).UnixMilli()), methods...)
			c.mu.Lock()
			defer c.mu.Unlock()
			t.text, t.err = text, err
			close(t.done)
		}()
	}
	c.mu.Unlock()
	select {
	case <-t.done:
		return t.text, t.err
	case <-ctx.Done():
		return "", fmt.Errorf("the signer has not signed a read token yet: %w", ctx.Err())
	}
}

// credential adds the metadata that authenticates a request.
type credential func(ctx context.Context, method string, in gogoproto.Message) (context.Context, error)

// authenticated runs a call with the cached token, if the client uses one, and otherwise with a signed request. That
// is also the fallback if a node refuses the token, because its clock is wrong or a stream has outlasted the token.
func (c *Client) authenticated(call func(credential) error) error {
	if c.cfg.Tokens != nil && c.cfg.Key != nil && c.cfg.Key.External() && !c.cfg.Trust.Insecure {
		if err := call(c.withToken); infoOf(err).GetReason() != reasonBadToken {
			return err
		}
	}
	return call(c.sign)
}

func (c *Client) withToken(ctx context.Context, method string, _ gogoproto.Message) (context.Context, error) {
	token, err := c.cfg.Tokens.Token(ctx, c.cfg.Domain, c.cfg.Party, *c.cfg.Key)
	if err != nil {
		return nil, fmt.Errorf("api: sign %s: %w", method, err)
	}
	return metadata.AppendToOutgoingContext(ctx, metadataToken, "Bearer "+token), nil
}
