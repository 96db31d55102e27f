package auditor

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/url"

	"carbonledger/cli/internal/expiry"
	"carbonledger/node/audit"
	"carbonledger/node/remote"
	"carbonledger/tx"
)

// watchExpiry follows the end of the key with which Logs has opened the logs, until ctx ends.
func (from *Source) watchExpiry(ctx context.Context, w *expiry.Watcher, party string, logs []audit.Log) {
	if from.Token != "" {
		return // the validators warn of the auditor's key that signed it
	}
	w.Watch(ctx, expiry.Key("the backup", func(ctx context.Context) (end tx.Instant, err error) {
		err = errors.New("no log is read with a key")
		for _, log := range logs {
			if validator, ok := log.(*remote.Log); ok && validator.Token != nil && err != nil {
				end, err = from.readKeyEnd(ctx, validator, party)
			}
		}
		return end, err
	}))
}

// readKeyEnd uses the JSON API, which a validator serves at the address of its log.
func (from *Source) readKeyEnd(ctx context.Context, log *remote.Log, party string) (tx.Instant, error) {
	validator := &remote.Log{URL: log.URL, Client: log.Client, Check: log.Check, Token: from.signer.tokenFor("GetParty")}
	text, err := validator.Get(ctx, "v1/parties/"+url.PathEscape(party))
	if err != nil {
		return 0, err
	}
	var answer struct {
		Party struct {
			Keys []struct {
				Key        struct{ Key []byte }
				ValidUntil int64 `json:",string"`
			}
		}
	}
	err = json.Unmarshal(text, &answer)
	for _, k := range answer.Party.Keys {
		if bytes.Equal(k.Key.Key, from.signer.key.Public().Key) {
			return tx.Instant(k.ValidUntil), err
		}
	}
	return 0, errors.Join(err, expiry.ErrKeyNotShown)
}
