package secure

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"strings"
	"testing"

	"carbonledger/internal/voterchain"
	"carbonledger/node/internal/rostertls"
	"carbonledger/tx"
)

func cosigningKey(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

// votersNamed reads "w1 s1+": the first letter is the site, and each plus sign is a renewal of the TLS key.
func votersNamed(names string) (all []tx.Validator) {
	for word := range strings.FieldsSeq(names) {
		name, hash := strings.TrimRight(word, "+"), sha256.Sum256([]byte(word))
		all = append(all, tx.Validator{
			Name: name, Site: name[:1], Address: "/dns4/" + name + ".example/tcp/7070", Voter: true,
			CosignKey: cosigningKey(name).Public().(ed25519.PublicKey), TlsKeySha256: hash[:],
		})
	}
	return all
}

func signedRoster(history string) *voterchain.Roster {
	var periods []voterchain.Period
	for i, list := range strings.Split(history, ",") {
		periods = append(periods, voterchain.Period{Size: uint64(i + 1), Validators: votersNamed(list)})
	}
	r := voterchain.NewRoster("log.example", periods)
	sign := func(by voterchain.Set, message []byte, into voterchain.Signatures) {
		for i := range by.Majority() {
			into[i] = ed25519.Sign(cosigningKey(by.Voters[i].Name), message)
		}
	}
	for i, message := range r.Chain.Messages(r.Origin)[1:] {
		sign(r.Chain[i], message, r.Chain[i+1].Signatures)
	}
	sign(r.Chain.Last(), r.Message(), r.Signatures)
	return r
}

func TestTrustFollowsTheRoster(t *testing.T) {
	const founders, replaced = "b1 s1 w1", "b1 s1 w1, b2 s1 w1, b2 s2 w1, b2 s2 w2, b3 s2 w2"
	for name, c := range map[string]struct {
		trusted, history, endpoint, shows string
		forge                             func(*voterchain.Roster)
		refusal                           string
	}{
		"at its own host":              {founders, replaced, "w2.example:1", "w2", nil, ""},
		"under a founder's name":       {founders, replaced, "w1=nat:1", "w2", nil, ""},
		"at a founder's host":          {founders, replaced, "b1.example:1", "b3", nil, ""},
		"under an intermediate name":   {founders, replaced, "b2=nat:1", "b3", nil, ""},
		"from an introduction":         {"b2 s2 w1", replaced, "w2=nat:1", "w2", nil, ""},
		"a renewed key":                {founders, "b1 s1 w1, b1 s1 w1+", "w1=nat:1", "w1+", nil, ""},
		"another site":                 {founders, replaced, "w1=nat:1", "s2", nil, "not that of w2"},
		"for a listed neighbour":       {founders, "b1 s1 w1, b1 s1 w1 w2", "w1=nat:1", "w2", nil, "not that of w1"},
		"a withdrawn key":              {"b1 s1 w1++", "b1 s1 w1, b1 s1 w1+", "w1=nat:1", "w1+", nil, "not newer"},
		"a list of replaced voters":    {"b2 s2 w1", "b1 s1 w1, b1 s1 w1+", "w1=nat:1", "w1+", nil, "does not contain"},
		"a change by a minority":       {founders, replaced, "w2=nat:1", "w2", func(r *voterchain.Roster) { delete(r.Chain[2].Signatures, 0) }, "size 3 is not signed"},
		"a list by a minority":         {founders, replaced, "w2=nat:1", "w2", func(r *voterchain.Roster) { delete(r.Signatures, 0) }, "it is not signed"},
		"an altered list":              {founders, replaced, "w2=nat:1", "w2+", func(r *voterchain.Roster) { r.Validators = votersNamed("b3 s2 w2+") }, "it is not signed"},
		"an altered site":              {founders, replaced, "b1=nat:1", "w2", func(r *voterchain.Roster) { r.Removed[0].Site = "w" }, "it is not signed"},
		"a signer that does not exist": {founders, replaced, "w2=nat:1", "w2", func(r *voterchain.Roster) { r.Signatures[-1] = nil }, "it is not signed"},
		"another log":                  {founders, replaced, "w2=nat:1", "w2", func(r *voterchain.Roster) { r.Origin += "/2" }, "give --refounding"},
		"no chain":                     {founders, replaced, "w2=nat:1", "w2", func(r *voterchain.Roster) { r.Chain = nil }, "malformed"},
	} {
		t.Run(name, func(t *testing.T) {
			r := signedRoster(c.history)
			if c.forge != nil {
				c.forge(r)
			}
			b, err := json.Marshal(r)
			if err == nil {
				b, err = rostertls.Wrap(b)
			}
			if err != nil {
				t.Fatal(err)
			}
			wrapped, err := x509.ParseCertificate(b)
			if err != nil {
				t.Fatal(err)
			}
			trust := Trust{LogOrigin: "log.example", Validators: votersNamed(c.trusted), Authorities: x509.NewCertPool()}
			err = trust.judge(c.endpoint, []*x509.Certificate{{RawSubjectPublicKeyInfo: []byte(c.shows)}, wrapped})
			if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("got %v, want %q", err, c.refusal)
			}
		})
	}
}
