package cli_test

import (
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/longtest"
)

func TestApplicationToAccount(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.newKey("plant", "plant")
	w.newKey("plant", "rival")
	first := w.do("plant", apply).Application
	w.equal(w.do("plant", apply).Application, first)
	w.equal(w.do("registry", "inbox account list").Contact, "李伟")
	w.fails(exit.Failed, "no application", "plant/rival", "inbox account status")
	w.fails(exit.Failed, "opens no accounts", "region", "inbox account list")
	w.fails(exit.Failed, "no application", "ccer-registry", "inbox account return --reason no", first)
	w.do("registry", "inbox account return --reason 材料不全", first)
	w.equal(w.do("plant", "inbox account status").Reason, "材料不全")

	second := w.do("plant", apply).Application
	third := w.do("plant", apply, "--person", "Li Wei", "--proven", w.newKey("plant", "plant-2")+"/approve,view/Wang Fang").Application
	w.fails(exit.Failed, "is returned", "registry", "inbox account open --yes", first)
	w.fails(exit.Failed, "is replaced", "registry", "inbox account open --yes", second)
	w.do("plant/rival", apply)
	w.equal(len(w.list("registry", "inbox account list")), 2)

	w.do("registry/registry-2", sign, w.do("registry", "inbox account open --yes --send-to registry", third).Request)
	w.equal(w.do("plant", "inbox account status").State, "booked")
	w.equal(w.do("plant/rival", "inbox account status").State, "taken")
	w.equal(len(w.list("registry", "inbox account list")), 0)
	w.contains(clitest.MustRun(t, w.line("plant", "query party plant")...), "Wang Fang")
}

func TestApplicationToTheCCERRegistry(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.newKey("plant", "plant")
	id := w.do("plant", apply, "--role", "ccer-participant").Application
	w.equal(len(w.list("registry", "inbox account list")), 0)
	w.equal(w.do("ccer-registry", "inbox account list").Application, id)
	w.Does("ccer-registry", "inbox", "account", "open", id, "--documents", w.service.URL)
	w.equal(w.do("plant", "inbox account status").State, "booked")
}

func TestBadApplications(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.fails(exit.BadUsage, "repeats --key", "plant", apply, "--proven", w.newKey("plant", "plant"))
	for message, line := range map[string]string{
		"exists already":          strings.Replace(apply, "plant", "bank", 1),
		"not a valid account ID":  strings.Replace(apply, "plant", "../x", 1),
		"is not a province":       apply + " --region bank",
		"credit code is missing":  apply + " --uscc=",
		"contact is empty":        apply + " --contact=",
		"choose another role":     apply + " --role ministry",
		"proven for this account": apply + " --proven " + w.newKey("mill", "mill"),
		"exceeds 8 KiB":           apply + strings.Repeat(" --proven "+w.newKey("plant", "more"), 60),
	} {
		w.fails(exit.Failed, message, "plant", line)
	}
	w.equal(len(w.list("registry", "inbox account list")), 0)
}

func TestOpeningEndsWithItsApplication(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.newKey("plant", "plant")
	const open = "inbox account open --yes --send-to registry"
	application, file := w.do("plant", apply).Application, t.TempDir()+"/open.tx"
	w.fails(exit.BadUsage, "64 hexadecimal", "registry", open, application[:8])
	w.do("registry", "inbox account open --yes --out", file, application)
	id := w.do("registry", open, application).Request
	pagetest.RequireShown(t, w.shown("registry/registry-2", sign, id, "--submit=false"), application, "Confirm its ID")
	w.do("registry", "inbox account return --reason forged", application[:8])
	w.fails(exit.Failed, "was returned", "registry", "inbox send", file)

	second := w.do("registry", open, w.do("plant", apply).Application).Request
	w.do("plant", apply, "--person", "Li Wei")
	for request, reason := range map[string]string{id: "was returned", second: "was replaced"} {
		w.fails(exit.Failed, "is returned", "registry/registry-2", sign, request)
		w.fails(exit.Failed, "is returned", "registry", "inbox submit --force", request)
		w.contains(w.do("registry", "inbox show", request).Reason, reason)
	}
	w.equal(w.Submits, 0)
}
