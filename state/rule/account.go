package rule

import (
	"slices"
	"strings"
	"unicode/utf8"

	"carbonledger/state/internal/meter"
	"carbonledger/tx"
)

const (
	RangeParty     byte = 0x02
	rangeKey       byte = 0x03
	RangeReference byte = 0x04
	RangeReceipt   byte = 0x05
	rangeDocument  byte = 0x0c
)

var accountRecords = []Record{
	{Range: RangeParty, Name: "party", Key: "party", Owner: "party", Past: KeptAndProven, Message: A[tx.Party]},
	{Range: rangeKey, Name: "key", Key: "bytes", Value: "the key's owner and rights"}, // scheme, public key
	{Range: RangeReference, Name: "reference", Key: "party reference", Value: "transaction id"},
	{Range: RangeReceipt, Name: "receipt", Key: "id", Numbers: "index"}, // of the log's entry with it
	{Range: rangeDocument, Name: "document", Key: "party instrument document from", Value: "nothing"},
}

// Account is what rules need to know of a party.
type Account struct {
	Id          string
	Role        tx.Role
	Region      string
	Sectors     []tx.Sector    // the first is the main one
	Restriction tx.Restriction // the strictest; see CheckMayTrade
	Closed      bool
	Policies    []tx.Policy
	// restrictions are by authority.
	restrictions []tx.AuthorityRestriction
	// limits are by person; nil if nobody has any.
	limits map[string]tx.KeyLimit
}

// KeyFacts say whose a key is, what it may do, and since and until when.
type KeyFacts struct {
	Party, Person  string
	Added, Revoked uint64 // heights; revoked 0: it may act
	Rights         tx.Right
	From, Until    tx.Instant // until 0: for ever
	// key is the key of the record that KeyOwner read.
	key string
}

// PublicKey is the key whose facts KeyOwner returned; empty for other facts.
func (k *KeyFacts) PublicKey() tx.PublicKey {
	if k.key == "" {
		return tx.PublicKey{}
	}
	return tx.PublicKey{Scheme: tx.KeyScheme(k.key[1]), Key: []byte(k.key[2:])}
}

func (k *KeyFacts) Encode() []byte {
	b := AppendNumbers(nil, int64(k.Added), int64(k.Revoked), int64(k.Rights), int64(k.From), int64(k.Until))
	return append(append(append(b, k.Party...), 0), k.Person...)
}

func decodeKeyFacts(b []byte) KeyFacts {
	var added, revoked, rights, from, until int64
	Numbers(b[:40], &added, &revoked, &rights, &from, &until)
	party, person, _ := strings.Cut(string(b[40:]), "\x00")
	return KeyFacts{
		Party: party, Person: person, Added: uint64(added), Revoked: uint64(revoked), Rights: tx.Right(rights),
		From: tx.Instant(from), Until: tx.Instant(until),
	}
}

// Valid reports whether the key may act at an instant, unless it was revoked.
func (k *KeyFacts) Valid(at tx.Instant) bool {
	return at >= k.From && (k.Until == 0 || at <= k.Until)
}

// accountCache keeps committed accounts and keys decoded between blocks. From
// the first change of an account or key in a block on (Dirty) nobody reads or
// fills it, and after that block it is empty: it can never answer differently
// from the store.
type accountCache struct {
	accounts lately[*cachedAccount]
	keys     lately[KeyFacts]
	// recent are the last two accounts that were looked up: a transaction names the same parties many times.
	recent [2]*cachedAccount
	Dirty  bool
	// Changes counts the blocks that changed any.
	Changes uint64
}

// cachedAccount is an account with the size of its record, by which a look-up is charged.
type cachedAccount struct {
	Account
	size int
}

const cachedAccounts = 1 << 17

func newAccountCache() accountCache {
	return accountCache{accounts: lately[*cachedAccount]{most: cachedAccounts}, keys: lately[KeyFacts]{most: cachedAccounts}}
}

// BlockEnds empties the cache if the block changed what it holds.
func (c *accountCache) BlockEnds() {
	if c.Dirty {
		c.accounts.forget()
		c.keys.forget()
		clear(c.recent[:])
		c.Dirty = false
		c.Changes++
	}
}

func (x *Tx) Account(id string) (Account, bool) {
	a := x.account(id)
	x.Meter.Add(priceAccount + meter.ReadByte*meter.Work(a.size))
	return a.Account, a.size > 0
}

// noAccount stands for a party that does not exist.
var noAccount cachedAccount

func (x *Tx) account(id string) *cachedAccount {
	cache := &x.Accounts
	if cache.Dirty {
		return x.readAccount(id)
	}
	for _, a := range cache.recent {
		if a != nil && a.Id == id {
			return a
		}
	}
	a, ok := cache.accounts.get(append(x.Key(), id...))
	if !ok {
		if a = x.readAccount(id); a == &noAccount {
			return a
		}
		cache.accounts.put(a.Id, a)
	}
	cache.recent[0], cache.recent[1] = a, cache.recent[0]
	return a
}

func (x *Tx) readAccount(id string) *cachedAccount {
	c := x.at(KeyOf1(x.Key(), RangeParty, id))
	if !c.Exists() {
		return &noAccount
	}
	var p tx.Party
	Decode(c.Value, &p)
	return &cachedAccount{accountOf(&p), len(c.Value)}
}

func accountOf(p *tx.Party) Account {
	return Account{
		Id: p.Id, Role: p.Role, Region: p.Region, Sectors: append([]tx.Sector{p.Sector}, p.MoreSectors...),
		Restriction: p.Restriction, Closed: p.ClosedHeight != 0, Policies: p.Policies,
		restrictions: p.Restrictions, limits: limitsOf(p),
	}
}

// KeyOwner reads whose a key is.
func (x *Tx) KeyOwner(k *tx.PublicKey) (KeyFacts, bool) {
	x.Meter.Add(priceAccount)
	key := PublicKeyKey(x.Key(), k)
	if !x.Accounts.Dirty {
		if f, ok := x.Accounts.keys.get(key); ok {
			return f, true
		}
	}
	c := x.at(key)
	if !c.Exists() {
		return KeyFacts{}, false
	}
	f := decodeKeyFacts(c.Value)
	f.key = string(key)
	if !x.Accounts.Dirty {
		x.Accounts.keys.put(f.key, f)
	}
	return f, true
}

// Entity is an open account of a key emitting entity.
func (x *Tx) Entity(id string) (Account, *tx.Rejection) {
	a, ok := x.Account(id)
	if !ok || a.Closed || a.Role != tx.KeyEmittingEntity {
		return a, About(tx.UnknownCounterparty, id)
	}
	return a, nil
}

// Trader is an open account that holds allowances and money, and trades.
func (x *Tx) Trader(id string) (Account, *tx.Rejection) {
	a, ok := x.Account(id)
	if !ok || a.Closed || !slices.Contains(Traders, a.Role) {
		return a, About(tx.UnknownCounterparty, id)
	}
	return a, nil
}

// CCERHolder is an open account that can own projects and hold CCER.
func (x *Tx) CCERHolder(id string) (Account, *tx.Rejection) {
	a, ok := x.Account(id)
	if !ok || a.Closed || !a.Role.HoldsCCER() {
		return a, About(tx.UnknownCounterparty, id)
	}
	return a, nil
}

// Depositor is an open account for which the bank records deposits.
func (x *Tx) Depositor(id string) (Account, *tx.Rejection) {
	if x.Version >= 3 {
		return x.CCERHolder(id)
	}
	return x.Trader(id)
}

// MoneyHolder is a Depositor, or an account that only receives money on the ledger: the ministry for auctions, and the
// exchanges for fees.
func (x *Tx) MoneyHolder(id string) (Account, *tx.Rejection) {
	a, n := x.Depositor(id)
	if x.Version >= 2 && a.Role == tx.Ministry || x.Version >= 3 && !a.Closed && (a.Role == tx.Exchange || a.Role == tx.CCERExchange) {
		return a, nil
	}
	return a, n
}

// Unrestricted refuses an account that any authority restricts at least so strictly. NoUse forbids all that leaves the
// account but for its obligation. For trading, which depends on the market, use CheckMayTrade.
func Unrestricted(a *Account, from tx.Restriction) *tx.Rejection {
	if a.Restriction >= from {
		return About(tx.AccountRestricted, a.Id)
	}
	return nil
}

// RestrictionBy is the restriction that one authority has set on the account.
func (a *Account) RestrictionBy(authority tx.Role) tx.Restriction {
	return a.restricted().RestrictionBy(authority)
}

func (a *Account) restricted() *tx.Party {
	return &tx.Party{Restriction: a.Restriction, Restrictions: a.restrictions}
}

// CheckMayTrade refuses an account that the registry, or the exchange of the market in question, has restricted.
func (a *Account) CheckMayTrade(exchange tx.Role) *tx.Rejection {
	if a.restricted().RestrictionAt(exchange) >= tx.NoTrading {
		return About(tx.AccountRestricted, a.Id)
	}
	return nil
}

// CheckAsRestricted refuses a successor that one of the authorities restricts less than the account.
func (a *Account) CheckAsRestricted(successor *Account, authorities ...tx.Role) *tx.Rejection {
	for _, authority := range authorities {
		if a.RestrictionBy(authority) > successor.RestrictionBy(authority) {
			return About(tx.OpenBusiness, "restriction of "+a.Id+": lift it, or restrict "+successor.Id+" too")
		}
	}
	return nil
}

// ValidDocument: a document's number is 1 to 64 characters.
func ValidDocument(s string) *tx.Rejection {
	if !PrintableText(s, MaxDocument) {
		return About(tx.BadDocument, s)
	}
	return nil
}

// ValidID: 1 to 24 letters, digits or hyphens.
func ValidID(id string) bool {
	for i := range len(id) {
		c := id[i]
		if !(c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '-') {
			return false
		}
	}
	return len(id) >= 1 && len(id) <= 24
}

// PrintableText: 1 to most characters, no control characters (tx.Decode saw to
// that, and to valid UTF-8).
func PrintableText(s string, most int) bool {
	return s != "" && utf8.RuneCountInString(s) <= most
}

// IndexOf is the index of the log's entry with the outcome of a transaction that has one.
func (x *Tx) IndexOf(id *tx.ID) uint64 {
	c := x.At(ReceiptKey(x.Key(), id))
	if !c.Exists() {
		panic("state: a used reference has no receipt")
	}
	return uint64(c.Number())
}

// MaxDocument bounds the number of a document.
const MaxDocument = 64

const MaxName = 200

// PutParty writes a party's record. Where it is the asker's, the transaction goes
// on by what it says now.
func (x *Tx) PutParty(p *tx.Party) {
	if p.Id == x.Asker.Id {
		x.Asker = accountOf(p)
	}
	x.Accounts.Dirty = true
	x.SetMessage(x.At(KeyOf1(x.Key(), RangeParty, p.Id)), p)
}

func (x *Tx) Party(id string) tx.Party {
	var p tx.Party
	Decode(x.At(KeyOf1(x.Key(), RangeParty, id)).Value, &p)
	return p
}

// Successor is who goes on for a party: itself unless it was merged. The search ends,
// because no account is merged into a closed one.
func (x *Tx) Successor(id string) string {
	for p := x.Party(id); p.Successor != ""; p = x.Party(id) {
		id = p.Successor
	}
	return id
}

// FirstYear is the first year that anything was due for.
const FirstYear tx.Year = 2019

func YearName(y tx.Year) string { return (tx.Day(y)*10000 + 101).String()[:4] }
