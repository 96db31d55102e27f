package cli_test

import (
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/genesis"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/proof/prooftest"
)

// TestWhatIsVerified: a file that is not what should be verified is named, and what it
// is not; one of another network is called that; entry 0 is the founding.
func TestWhatIsVerified(t *testing.T) {
	longtest.Slow(t)
	l, other := prooftest.New(t), prooftest.New(t)
	other.Origin = "elsewhere.example/chain"
	policy, foreign := clitest.TextFile(t, l.PolicyText()), clitest.TextFile(t, other.PolicyText())
	founding := clitest.TextFile(t, string(l.Receipt(0)))
	for command, what := range map[string]string{"receipt": "receipt", "prove": "state proof", "statement": "statement"} {
		clitest.MustFail(t, exit.Failed, policy+" is not a "+what, command, "verify", policy, "--policy", policy)
		clitest.MustFail(t, exit.Failed, "has more than", command, "verify", "/dev/zero", "--policy", policy)
	}
	clitest.MustFail(t, exit.Failed, founding+" is not a statement", "statement", "verify", founding, "--policy", policy)
	clitest.MustFail(t, exit.Failed, founding+`: proof: the checkpoint is of another network: of the log "`+l.Origin+`", the policy is of "elsewhere.example/chain"`,
		"receipt", "verify", founding, "--policy", foreign)
	if out := clitest.MustRun(t, "receipt", "verify", founding, "--policy", policy); !strings.Contains(out, "the founding by the genesis document of hash "+prooftest.Domain.String()) {
		t.Errorf("the receipt of the founding shows\n%s", out)
	}
}

// TestFoundingOfAnother: the founding's record names its genesis document.
func TestFoundingOfAnother(t *testing.T) {
	o := clitest.NewOffline(t)
	l := prooftest.New(t)
	d, err := genesis.Read(o.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	l.Origin = d.Founding().LogOrigin
	verify := func() []string {
		return []string{"receipt", "verify", clitest.TextFile(t, string(l.Receipt(0))), "--policy", clitest.TextFile(t, l.PolicyText()), "--genesis", o.Genesis}
	}
	clitest.MustFail(t, exit.Failed, "founded by the genesis document of hash "+prooftest.Domain.String(), verify()...)
	l.Records = nil
	l.Add(tx.FoundingRecord(o.Domain))
	clitest.MustRun(t, verify()...)
}
