package desk_test

import (
	"encoding/hex"
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/internal/desk"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/chromedp/chromedp"
)

const locked = "The desk is locked"

func TestLockedDeskNeitherShowsNorSigns(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, p := shortFirm(t), computer(t, t.TempDir())
	p.importKey(n, "entity-1")
	check := p.propose("en/actions/MoveHolding", move...)
	other := browse(t, p.desk.Address())
	contains(t, other.post(check.path).text(), locked, "nothing was signed")

	contains(t, p.post("en/lock").text(), locked)
	for _, path := range []string{"en/account", "en/key/backup", "en/progress/request", check.path} {
		contains(t, p.get(path).text(), locked)
	}
	unlock := p.post(check.path).path
	contains(t, p.post(unlock, "passphrase", "wrong").text(), "The passphrase is wrong")
	n.wantMoved(0)
	if back := p.post(unlock, "passphrase", passphrase); back.path != check.path {
		t.Fatalf("unlocking leads to %s, not back to the draft", back.path)
	}
	p.post(check.path)
	n.wantMoved(100)

	other.post("en/unlock", "passphrase", passphrase)
	contains(t, p.get("en/").text(), locked)
}

func TestIdleDeskLocksAlthoughItsPagesPoll(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	config := newNetwork(t, "").config("entity-1")
	config.KeyFile, config.Idle = filepath.Join(t.TempDir(), "key"), time.Second
	must(t, keyfile.Write(config.KeyFile, *config.Client.Key, passphrase, cheapKeys))
	config.Client.Key = nil
	p := sit(t, config)
	contains(t, p.get("en/").text(), locked)
	await(t, "the desk is unlocked", func() bool { return strings.Contains(p.post("en/unlock", "passphrase", passphrase).text(), "To do") })
	await(t, "the desk locks", func() bool {
		r, err := http.NewRequest(http.MethodGet, p.root+"height", nil)
		must(t, err)
		r.Header.Set("Desk-Background", "1")
		return p.do(r).status == http.StatusLocked
	})
	contains(t, p.get("en/").text(), locked)
}

func TestAnAddressWorksOnce(t *testing.T) {
	t.Parallel()
	config, announced := newNetwork(t, "").config("entity-1"), make(chan string, 1)
	config.Announce = func(address string) { announced <- address }
	address := sit(t, config).desk.Address()
	contains(t, browse(t, address).get("en/").text(), "To do")
	fromHistory := browse(t, address)
	fromHistory.post("en/unlock")
	contains(t, fromHistory.get("en/").text(), locked)
	contains(t, browse(t, <-announced).get("en/").text(), "To do")
}

func TestDeviceUnlocksOnlyWhileConnected(t *testing.T) {
	t.Parallel()
	config := newNetwork(t, "").config("entity-1")
	inner := *config.Client.Key
	var removed atomic.Bool
	key, err := tx.NewExternalKey(inner.Public(), func(message []byte) ([]byte, error) {
		if removed.Load() {
			return nil, errors.New("no device")
		}
		return inner.Sign(message)
	})
	must(t, err)
	config.Client.Key = &key
	p := sit(t, config)
	p.post("en/lock")
	removed.Store(true)
	contains(t, p.post("en/unlock").text(), locked, "Your key could not sign")
	removed.Store(false)
	contains(t, p.post("en/unlock").text(), "To do")
}

func TestPassphraseBackupAndNetworkUpdate(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, p := newNetwork(t, ""), computer(t, t.TempDir())
	p.importKey(n, "entity-1")
	const next = "other words entirely"
	contains(t, p.post("en/key/passphrase", "passphrase", "wrong", "new", next, "repeated", next).text(), "is wrong")
	contains(t, p.post("en/key/passphrase", "passphrase", passphrase, "new", next, "repeated", next).text(), "is changed", "No backup yet")
	update := func(content []byte) string {
		return p.post("en/key/network", "file-content", "@"+writeFile(t, "network.json", string(content))).text()
	}
	contains(t, update(newNetwork(t, "").networkFile()), "of another network")
	service := n.documents().URL
	contains(t, update(n.networkFile(service)), "It is updated", service)

	backup, other := p.get("en/key/backup").html, computer(t, t.TempDir())
	if strings.Contains(backup, hex.EncodeToString(n.key("entity-1").Secret())) {
		t.Fatal("the backup is not encrypted")
	}
	restore := other.load(backup)
	contains(t, restore.text(), service)
	contains(t, other.post(restore.path, "passphrase", passphrase).text(), "is wrong")
	contains(t, other.post(restore.path, "passphrase", next).text(), "Entity 1", "To do")
	other.post(other.load(backup).path, "passphrase", next)
	if keys := strings.Count(other.post("en/lock").html, `name="profile"`); keys != 1 {
		t.Errorf("restoring twice leaves %d keys", keys)
	}
	other.load(string(newNetwork(t, "").networkFile()))
	contains(t, other.get(other.linkTo(other.get("en/"), "I forgot")).text(), service)
}

func TestLockHidesOpenPagesAndKeepsInput(t *testing.T) {
	b, p := newBrowser(t), computer(t, t.TempDir())
	p.importKey(shortFirm(t), "entity-1")
	b.at(p).fill("Passphrase", passphrase).click("Unlock", "People", "Invite a colleague")
	// Input that the desk has received needs no cover.
	b.act("lose the saves", `window.reach = fetch;
		window.fetch = (url, o) => o.method === 'POST' ? Promise.reject() : reach(url, o); true`)
	b.do(chromedp.SendKeys(chromedp.CSS("#person"), "Wang"))
	b.awaitText("The draft is not saved")
	idle := b.newTab().at(p)
	p.post("en/unlock", "passphrase", passphrase) // in another browser
	idle.awaitText(locked)
	if b.awaitText("What you entered is still here"); strings.Contains(b.text(), "Entity 1") {
		t.Errorf("a locked page shows: %s", b.text())
	}
	idle.at(p).fill("Passphrase", passphrase).click("Unlock")
	b.awaitText("Invite a colleague")
	b.act("find the input", `document.getElementById('person').value === 'Wang'`)
	b.act("let the saves through", `window.fetch = reach; true`)
	b.awaitSaved()
}

func TestExitIsReportedBeforeItsPage(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	var exited atomic.Bool
	p := sit(t, desk.Config{Home: t.TempDir(), Timeout: patience, Exit: func() { exited.Store(true) }})
	if contains(t, p.post("en/exit").text(), "The desk has stopped"); !exited.Load() {
		t.Error("a new start would still be sent to this desk")
	}
}
