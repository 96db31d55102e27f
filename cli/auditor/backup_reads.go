package auditor

import (
	"time"

	"carbonledger/cli/internal/privatebackup"
	"carbonledger/cli/internal/readcopy"
	"carbonledger/internal/readbackup"
	"carbonledger/node/audit"
	"carbonledger/node/remote"
)

// readsPart copies the read logs through the JSON API, which a validator serves at the address of its log.
func (from *Source) readsPart(logs []audit.Log) part {
	var validators []readbackup.Get
	for _, log := range logs {
		if at, ok := log.(*remote.Log); ok && at.Token != nil {
			validator := &remote.Log{URL: at.URL, Client: at.Client, Token: at.Token}
			if from.signer != nil {
				validator.Token = from.signer.tokenFor("ListReads")
			}
			validators = append(validators, validator.Get)
		}
	}
	p := part{name: "reads", needs: "the URL of every validator, and a key or token"}
	if len(validators) > 0 {
		p.start = func(to *privatebackup.Backup) round {
			return (&readcopy.Copier{Validators: validators, To: to, Now: time.Now}).Round
		}
	}
	return p
}
