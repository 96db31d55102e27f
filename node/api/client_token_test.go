package api

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/node/secure"
	"carbonledger/tx"
)

// deviceKey returns a party's key as an external one, which calls touch before each signature.
func deviceKey(t *testing.T, party string, touch func() error) tx.PrivateKey {
	key, err := tx.NewExternalKey(keyOf(party).Public(), func(message []byte) ([]byte, error) {
		if err := touch(); err != nil {
			return nil, err
		}
		return keyOf(party).Sign(message)
	})
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func TestClientReadsWithOneToken(t *testing.T) {
	s := newSolo(t, 1)
	for name, c := range map[string]struct {
		client    ClientConfig
		nodeAhead time.Duration
		want      int64
	}{
		"with a cache":          {client: ClientConfig{Tokens: new(TokenCache)}, want: 1},
		"without one":           {want: 3},
		"without TLS":           {client: ClientConfig{Tokens: new(TokenCache), Trust: secure.Trust{Insecure: true}}, want: 3},
		"the token is declined": {client: ClientConfig{Tokens: new(TokenCache)}, nodeAhead: time.Hour, want: 1 + 3},
	} {
		var signatures atomic.Int64
		key := deviceKey(t, "e00", func() error { signatures.Add(1); return nil })
		server := start(t, s, Config{Now: func() time.Time { return time.Now().Add(c.nodeAhead) }})
		c.client.Addresses, c.client.Party, c.client.Key, c.client.Domain = []string{server.Address()}, "e00", &key, s.domain()
		first, second := newClient(t, c.client), newClient(t, c.client)
		err := errors.Join(
			errorOf(first.ListMoney(t.Context(), &ListMoneyRequest{Party: "e00"})),
			errorOf(second.ListHoldings(t.Context(), &ListHoldingsRequest{Party: "e00"})),
			first.EachEvent(t.Context(), &EventsRequest{Party: "e00", Once: true}, func(*Event) error { return nil }),
		)
		if got := signatures.Load(); err != nil || got != c.want {
			t.Errorf("%s: %d signatures, want %d: %v", name, got, c.want, err)
		}
	}
}

func TestTokenCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var cache TokenCache
		var touches atomic.Int64
		declined := errors.New("declined")
		key := deviceKey(t, "e00", func() error {
			n := touches.Add(1)
			if time.Sleep(10 * time.Second); n == 1 {
				return declined
			}
			return nil
		})
		step := func(what string, timeout time.Duration, wantErr error, wantTouches int64, methods ...string) {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			var readers sync.WaitGroup
			for range 3 {
				readers.Go(func() {
					if _, err := cache.Token(ctx, tx.Domain{1}, "e00", key, methods...); !errors.Is(err, wantErr) {
						t.Errorf("%s: %v", what, err)
					}
				})
			}
			if readers.Wait(); touches.Load() != wantTouches {
				t.Errorf("%s: %d touches, want %d", what, touches.Load(), wantTouches)
			}
		}
		step("a refusal is shared", time.Minute, declined, 1)
		step("the readers leave", time.Second, context.DeadlineExceeded, 2)
		step("the late signature is used", time.Minute, nil, 2)
		time.Sleep(9 * time.Minute)
		step("before the renewal", time.Minute, nil, 2)
		time.Sleep(time.Minute)
		step("the renewal", time.Minute, nil, 3)
		step("other methods", time.Minute, nil, 4, "Blocks")
	})
}
