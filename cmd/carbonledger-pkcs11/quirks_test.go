//go:build linux

package main

import (
	"os"
	"strings"
	"syscall"
	"testing"
)

func TestLostSessionIsReopenedOnce(t *testing.T) {
	h := newHSM(t)
	p := h.start().signs()
	for range 2 {
		h.set("lost", "")
		p.signs()
	}
	h.wantLogins(3)
	h.set("sign-init", "30") // CKR_DEVICE_ERROR, also in the new session
	p.want(signHello, "error ")
	h.wantLogins(4)
	h.set("sign-init", "200") // CKR_FUNCTION_REJECTED: the holder has declined
	p.want(signHello, "error ")
	h.wantLogins(4)
}

func TestRefusedPINIsSentOnce(t *testing.T) {
	h := newHSM(t)
	for range 3 {
		h.set("pin", wrongPIN) // as configuration management would
		h.start().want("keys", "fatal ")
	}
	h.wantLogins(1)
	h.set("pin", rightPIN)
	h.start().signs()
	h.set("pin", wrongPIN)
	h.start().want("keys", "fatal ")
	h.wantLogins(2)
}

func TestPINRefusedWithAGeneralErrorWhileRunning(t *testing.T) {
	h := newHSM(t)
	p := h.start().signs()
	h.set("pin", wrongPIN)
	h.set("general", "")
	h.set("lost", "")
	p.want(signHello, "fatal ")
	h.start().want("keys", "fatal ")
	h.wantLogins(2)
}

func TestOnlyAnUncheckedPINIsSentAgain(t *testing.T) {
	h := newHSM(t)
	for _, code := range []string{"b3", "e0"} { // CKR_SESSION_HANDLE_INVALID, CKR_TOKEN_NOT_PRESENT
		h.set("login", code)
		h.start().want("keys", "error ")
	}
	for _, code := range []string{"6", "30", "32", "a4", "80000001"} {
		h.set("login", code)
		h.start().want("keys", "fatal ")
		h.unset("login")
		_, record, _ := strings.Cut(h.start().want("keys", "fatal "), "delete ")
		h.must(os.Remove(record))
	}
	h.start().signs()
	h.wantLogins(8)
}

func TestSignalDuringLogin(t *testing.T) {
	h := newHSM(t)
	interrupt := func(s syscall.Signal) {
		p := h.awaitLogin()
		h.must(p.cmd.Process.Signal(s))
		h.unset("hold")
		_ = p.cmd.Wait()
	}
	interrupt(syscall.SIGTERM)
	h.start().signs()
	interrupt(syscall.SIGKILL)
	h.start().want("keys", "fatal ")
	h.wantLogins(3)
}

func TestConcurrentLogins(t *testing.T) {
	h := newHSM(t)
	for _, c := range []struct{ pin, answer string }{{rightPIN, "ok "}, {wrongPIN, "fatal "}} {
		h.set("pin", c.pin)
		all := []*program{h.awaitLogin(), h.start()}
		h.unset("hold")
		for _, p := range all {
			p.want("keys", c.answer)
		}
	}
	h.wantLogins(3)
}

func TestNoLoginWithoutARecord(t *testing.T) {
	h := newHSM(t)
	h.env = append(h.env, "CARBONLEDGER_SIGNER_STATE="+h.path("pin"))
	h.start().want("keys", "error ")
	h.wantLogins(0)
	h.start("--state-dir", h.path("state")).signs()
}

func TestVendorEd25519(t *testing.T) {
	h := newHSM(t)
	h.set("other-oid", "")
	h.start().signs()
	h.set("vendor", "")
	if got := h.start().want(signHello, "error "); !strings.Contains(got, "--eddsa-mechanism") {
		t.Errorf("no remedy in %q", got)
	}
	h.start("--eddsa-mechanism", "0x80000c03").signs()
}

func TestAlwaysAuthenticate(t *testing.T) {
	h := newHSM(t, "--always-auth")
	p := h.start().signs().signs()
	h.wantLogins(3)
	h.set("lost", "")
	p.signs()
	h.set("login", "5")
	p.want(signHello, "fatal ")
	h.start().want("keys", "fatal ")
	h.wantLogins(6)
}

func TestReasonsForOmittedKeys(t *testing.T) {
	h := newHSM(t)
	h.tool("--keypairgen --key-type rsa:1024 --usage-sign --label rsa --id 02")
	h.tool("--keypairgen --key-type EC:prime256v1 --usage-sign --label p256 --id 03")
	h.tool("--keypairgen --key-type EC:edwards25519 --usage-sign --label half --id 04")
	h.tool("--delete-object --type pubkey --id 04")
	if h.start().signs(); h.read("stderr") != "" {
		t.Errorf("an ordinary command prints %q", h.read("stderr"))
	}
	h.env = append(h.env, "CARBONLEDGER_SIGNER_EXPLAIN=1")
	h.start().signs()
	for _, want := range []string{
		`"rsa" is left out: it is not an elliptic-curve key`, `"p256" is left out: its curve 1.2.840.10045.3.1.7`, `"half" is left out: 0 public keys`,
	} {
		if !strings.Contains(h.read("stderr"), want) {
			t.Errorf("%q lacks %q", h.read("stderr"), want)
		}
	}
}

func TestMistakesDifferFromOutages(t *testing.T) {
	h := newHSM(t)
	for _, args := range [][]string{{"--module", h.path("none")}, {"--module", h.path("pin")}, {"--pin-file", h.path("none")}, {"--key", "b"}} {
		if got := h.start(args...).want("keys", "error "); !strings.HasSuffix(got, "[configuration]") {
			t.Errorf("%s: %q is not marked as a mistake", args, got)
		}
	}
	for _, quirk := range []string{"attribute", "down"} {
		h.set(quirk, "30")
		if got := h.start().want("keys", "error "); strings.HasSuffix(got, "[configuration]") {
			t.Errorf("%s: %q is marked as a mistake", quirk, got)
		}
	}
}
