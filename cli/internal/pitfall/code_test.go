package pitfall

import "testing"

// Scripts pass the code that a release has printed, so it must not depend on how a Slip is laid out.
func TestConfirmationCodeIsStable(t *testing.T) {
	slips := Slips{{Text: Text{EN: "high", ZH: "偏高"}, Value: "15.6", Gross: true}, {Text: Text{EN: "absent", ZH: "缺失"}}}
	if got, want := slips.Code(), "all-c928c42e"; got != want {
		t.Errorf("the code is %s, want %s", got, want)
	}
}
