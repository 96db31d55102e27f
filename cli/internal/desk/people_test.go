package desk_test

import (
	"slices"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// joiner is a person with a new key for an account. It returns the fields that hand the key to a form.
func (n *network) joiner(purpose, party, name string) (*person, []string) {
	p := computer(n.T, n.T.TempDir())
	p.load(string(n.networkFile()))
	code := p.newKey(purpose, party, name)
	return p, []string{"file-content", p.keyRequest(), "code", code}
}

func TestLifeOfAColleaguesKey(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	manager := n.person("entity-1")
	people := func() shown { return manager.get("en/people") }
	trader, request := n.joiner("join", "Entity 1", "王芳")
	_, foreign := n.joiner("join", "entity-2", "王芳")
	for want, fields := range map[string][]string{
		"is for Entity 2":              foreign,
		"does not match the key":       slices.Concat(request[:2], foreign[2:]),
		"must not be given to anybody": {"file-content", "@" + writeFile(t, "backup.json", trader.get("en/key/backup").html)},
		"A limit is more than 0":       append(request, "Tonnes", "0"),
		"This day is past":             append(request, "until", "2023-01-01"),
	} {
		contains(t, manager.post("en/people/invite", fields...).text(), want)
	}
	check := manager.propose("en/people/invite", append(request, "trade", "yes", "Tonnes", "1,000", "until", "2024-02-20")...)
	manager.doesNotSee(check, "Person not known")
	manager.post(check.path)
	contains(t, trader.get("en/").text(), "Your account is ready")
	contains(t, people().text(), "王芳 Expires 2024-02-20 Trade, view "+request[3], "王芳 1,000 t")
	contains(t, manager.get("en/").text(), "Replace a key before it expires")
	contains(t, manager.post("en/people/invite", request...).text(), "already added")

	page := manager.linkTo(people(), "王芳")
	contains(t, trader.propose("en/actions/MoveHolding", move...).text(), "does not have the right")
	contains(t, manager.post(page, "trade", "yes", "view", "yes", "Tonnes", "1,000").text(), "nothing to sign")
	manager.sign(page, "prepare", "yes", "view", "yes", "Tonnes", "2,000")
	trader.sign("en/actions/MoveHolding", move...)
	n.wantMoved(100)

	own := "en/people/" + new(n.key("entity-1").Public()).String()
	contains(t, manager.propose(own, "prepare", "yes", "approve", "yes", "view", "yes").text(), "nobody has these rights: Trade, treasury")

	_, request = n.joiner("replace", "entity-1", "王 芳")
	contains(t, manager.post("en/people/invite", request...).text(), "replace the key on their page")
	contains(t, manager.post(page+"/replace", append(request, "until", "2024-02-20")...).text(), "expires on the same day")
	manager.sign(page+"/replace", request...)
	contains(t, people().text(), "王芳 Valid Prepare, view "+request[3], "王芳 Revoked", "王芳 2,000 t")
	contains(t, trader.get("en/").text(), "Your key may not read")

	revoke := manager.linkTo(manager.get("en/people/loss"), "王芳")
	contains(t, manager.post(revoke).text(), "There is a problem")
	manager.sign(revoke, "orders", "withdraw")
	contains(t, people().text(), "王芳 Revoked Prepare, view "+request[3])
}

func TestRegistryRecoversLostKeys(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "one.person=on")
	clerk, request := n.joiner("replace", "entity-1", "李伟")
	_, foreign := n.joiner("replace", "entity-2", "王芳")
	contains(t, clerk.get("en/progress/letter").text(), "Report of a lost key", "Entity 1", request[3])
	registry := n.person("registry")
	request = append(request, "document", "R-1")
	contains(t, registry.post("en/openings/recovery", slices.Concat(request, foreign)...).text(), "is for Entity 2")
	n.person("ministry").sign("en/review/file", "request-content", "@"+registry.save(registry.sign("en/openings/recovery", request...)))
	contains(t, clerk.get("en/").text(), "Your account is ready")
	contains(t, n.person("entity-1").get("en/").text(), "Your key may not read")
}

func TestRelaxingAPolicyReachesAllThatCoverIt(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.addKey("entity-1", "entity-1+second", "all")
	n.run("entity-1 policy set TakeOrders --persons 2")
	p := n.person("entity-1")
	contains(t, p.get("en/people/policy").text(), "Trading (now 2)")
	p.sign("en/people/policy", "topic", "PlaceOrder", "persons", "1")
	n.person("entity-1+second").approveAll()
	contains(t, p.get("en/people/policy").text(), "Trading (now 1)")
}

func TestLossOfOneOfTwoSigners(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.addKey("entity-1", "entity-1+second", "all")
	n.run("entity-1 policy set PlaceOrder --persons 2")
	p := n.person("entity-1")
	_, request := n.joiner("replace", "entity-1", "王芳")
	contains(t, p.propose(p.linkTo(p.get("en/people"), "entity-1&#43;second")+"/replace", request...).text(), "the old key itself must sign")
	contains(t, n.person("registry").post("en/openings/recovery", append(request, "document", "R-1")...).text(),
		"TOO_FEW_PERSONS", "1 of 2 persons")
	revoke := p.post(p.linkTo(p.get("en/people"), "entity-1&#43;second")+"/revoke", "orders", "withdraw")
	contains(t, revoke.text(), "must keep 2 people")
	p.addressWith(revoke, "WithdrawAllOrders")
}

func TestRecoveryKeepsLimitsOrSaysSo(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "one.person=on")
	n.addKey("entity-1", "王强", "all")
	n.submit("entity-1", "entity-1", &tx.SetKeyLimit{Key: n.key("王强").Public(), Tonnes: 1000})
	registry := n.person("registry")
	recovery := func(name string) shown {
		_, request := n.joiner("replace", "entity-1", name)
		return registry.propose("en/openings/recovery", append(request, "document", "R-1")...)
	}
	contains(t, recovery("Wang Qiang").text(), "limits of 王强 end")
	registry.doesNotSee(recovery("王 强"), "limits of", "王 强")
}
