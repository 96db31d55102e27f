package export

import (
	"cmp"
	"maps"
	"slices"

	"carbonledger/tx"
)

func init() {
	titles["keys"] = "密钥"
	titles["key_history"] = "密钥权限历史"
	maps.Copy(headings, map[string]string{
		"key": "公钥", "person": "人员", "added_height": "登记区块高度", "revoked_height": "撤销区块高度",
		"rights": "权限", "limit_tonnes": "单笔数量限额（吨）", "limit_yuan": "单笔金额限额（元）",
		"day_limit_tonnes": "单日数量限额（吨）", "day_limit_yuan": "单日金额限额（元）",
		"valid_from": "有效期起", "valid_until": "有效期止", "added_time": "登记时间", "revoked_time": "撤销时间",
		"changed_time": "权限或限额最近变更时间", "from_time": "起始时间", "until_time": "截止时间",
	})
}

// keyTerms are the columns of what a key may sign. An empty limit means none.
type keyTerms struct {
	Rights    string     `parquet:"rights,dict"`
	Tonnes    *tx.Tonnes `parquet:"limit_tonnes,optional"`
	Yuan      *tx.Fen    `parquet:"limit_yuan,decimal(2:18)"`
	DayTonnes *tx.Tonnes `parquet:"day_limit_tonnes,optional"`
	DayYuan   *tx.Fen    `parquet:"day_limit_yuan,decimal(2:18)"`
}

// signingKey is a key as it is now, or as it was when it was revoked.
type signingKey struct {
	Key    string  `parquet:"key"`
	Party  string  `parquet:"party"`
	Person string  `parquet:"person"`
	Added  ordinal `parquet:"added_height"`
	// Revoked is 0 for a key that was not.
	Revoked ordinal `parquet:"revoked_height"`
	keyTerms
	ValidFrom   *tx.Instant `parquet:"valid_from,timestamp(millisecond:utc)"`
	ValidUntil  *tx.Instant `parquet:"valid_until,timestamp(millisecond:utc)"`
	AddedTime   tx.Instant  `parquet:"added_time,timestamp(millisecond:utc)"`
	ChangedTime *tx.Instant `parquet:"changed_time,timestamp(millisecond:utc)"`
	RevokedTime *tx.Instant `parquet:"revoked_time,timestamp(millisecond:utc)"`
}

// keyPeriod is a time in which a key could sign with the same terms. Both ends are included.
type keyPeriod struct {
	Key    string     `parquet:"key"`
	Party  string     `parquet:"party"`
	Person string     `parquet:"person"`
	From   tx.Instant `parquet:"from_time,timestamp(millisecond:utc)"`
	Until  tx.Instant `parquet:"until_time,timestamp(millisecond:utc)"`
	keyTerms
	// RegistrationNumber is that of the transaction that set the terms, or nil for the genesis document.
	RegistrationNumber *ordinal `parquet:"registration_number,optional"`
}

// keyChange gives a key new rights or new limits. The zero value of either leaves it unchanged.
type keyChange struct {
	time   tx.Instant
	number *ordinal
	rights tx.Right
	limit  *tx.KeyLimit
}

// noteRights records the rights with which keys are added, or that they get later. The ledger's past states would not
// do: they miss rights that are granted, used and taken back within one block.
func (h *history) noteRights(r *tx.Receipt, keys ...tx.ProvenKey) {
	for _, k := range keys {
		rights := cmp.Or(tx.Right(k.Rights), tx.AllRights)
		change := keyChange{time: r.Time, number: new(ordinal(r.Index)), rights: rights}
		h.keys[k.Key.String()] = append(h.keys[k.Key.String()], change)
	}
}

// noteLimit records a new limit for all keys of a person, except for those that an earlier block revoked.
func (e *export) noteLimit(r *tx.Receipt, o *tx.SetKeyLimit) error {
	p, _, err := e.v.PartyAt(r.Height, r.Party)
	if err != nil {
		return err
	}
	person := recordOf(&p, &o.Key).Person
	limit := &tx.KeyLimit{Tonnes: o.Tonnes, Amount: o.Amount, DayTonnes: o.DayTonnes, DayAmount: o.DayAmount}
	for _, k := range p.Keys {
		changes := e.history.keys[k.Key.String()]
		added := k.AddedHeight == 0 || len(changes) > 0 // p is the account at the block's end
		if k.Person == person && added && (k.RevokedHeight == 0 || k.RevokedHeight == r.Height) {
			change := keyChange{time: r.Time, number: new(ordinal(r.Index)), limit: limit}
			e.history.keys[k.Key.String()] = append(changes, change)
		}
	}
	return nil
}

// recordOf returns a party's record of a key, or an empty one.
func recordOf(p *tx.Party, key *tx.PublicKey) tx.KeyRecord {
	i := slices.IndexFunc(p.Keys, func(k tx.KeyRecord) bool { return k.Key.Equal(key) })
	if i < 0 {
		return tx.KeyRecord{}
	}
	return p.Keys[i]
}

// periodsOf returns a key's terms from its addition on, and after each change. Their ends are not set.
func (e *export) periodsOf(party string, k *tx.KeyRecord) ([]keyPeriod, error) {
	block, err := e.v.At(k.AddedHeight)
	if err != nil {
		return nil, err
	}
	p, _, err := block.Party(party)
	if err != nil {
		return nil, err
	}
	added := recordOf(&p, &k.Key) // with the limit that it inherited from its person
	changes := e.history.keys[k.Key.String()]
	if k.AddedHeight == 0 || len(changes) == 0 { // no operation added it
		changes = slices.Concat([]keyChange{{time: block.Time(), rights: tx.Right(added.Rights)}}, changes)
	}
	var periods []keyPeriod
	var rights tx.Right
	limit := cmp.Or(added.Limit, &tx.KeyLimit{})
	for _, c := range changes {
		if c.limit != nil && *c.limit == *limit {
			continue
		}
		rights = cmp.Or(c.rights, rights)
		limit = cmp.Or(c.limit, limit)
		terms := keyTerms{
			Rights: rights.String(), Tonnes: unlessZero(limit.Tonnes), Yuan: unlessZero(limit.Amount),
			DayTonnes: unlessZero(limit.DayTonnes), DayYuan: unlessZero(limit.DayAmount),
		}
		periods = append(periods, keyPeriod{
			Key: k.Key.String(), Party: party, Person: k.Person, From: c.time, keyTerms: terms, RegistrationNumber: c.number,
		})
	}
	return periods, nil
}

func unlessZero[N ~int64](n N) *N {
	if n == 0 {
		return nil
	}
	return &n
}

// keyRows returns a key's row of the table "keys", and its rows of "key_history".
func (e *export) keyRows(party string, k *tx.KeyRecord) (row signingKey, usable []keyPeriod, err error) {
	periods, err := e.periodsOf(party, k)
	if err != nil {
		return row, nil, err
	}
	last := periods[len(periods)-1]
	latest := tx.Day(99991231).Start() // a key's validity has no upper bound, but the dates of Excel and databases do
	row = signingKey{
		Key: last.Key, Party: party, Person: k.Person, Added: ordinal(k.AddedHeight), Revoked: ordinal(k.RevokedHeight),
		keyTerms: last.keyTerms, AddedTime: periods[0].From,
		ValidFrom: unlessZero(min(k.ValidFrom, latest)), ValidUntil: unlessZero(min(k.ValidUntil, latest)),
	}
	if len(periods) > 1 {
		row.ChangedTime = &last.From
	}
	end := e.v.Head().Time
	if k.RevokedHeight != 0 {
		block, err := e.v.At(k.RevokedHeight)
		if err != nil {
			return row, nil, err
		}
		end = block.Time()
		row.RevokedTime = &end
	}
	// Today's validity also holds for the past: a recovery of the ministry's keys moves only ends that are still to come.
	for i, p := range periods {
		p.From = max(p.From, k.ValidFrom)
		p.Until = min(end, cmp.Or(k.ValidUntil, end))
		if i+1 < len(periods) {
			p.Until = min(p.Until, periods[i+1].From)
		}
		if p.From <= p.Until {
			usable = append(usable, p)
		}
	}
	return row, usable, nil
}

// keys writes the tables "keys" and "key_history".
func (e *export) keys() error {
	var periods []keyPeriod
	err := writeTable(e, "keys", uncounted, func(take func(signingKey) error) error {
		return e.eachParty(func(p *tx.Party) error {
			for i := range p.Keys {
				row, usable, err := e.keyRows(p.Id, &p.Keys[i])
				if err != nil {
					return err
				}
				periods = append(periods, usable...)
				if err := take(row); err != nil {
					return err
				}
			}
			return nil
		})
	})
	if err != nil {
		return err
	}
	return writeTable(e, "key_history", uncounted, sliceRows(periods))
}
