package ccer

import (
	"cmp"

	"carbonledger/state/book"
	"carbonledger/state/internal/product"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Queries reads the voluntary market at one height. Everything that it returns is public. Lists take a cursor and a
// limit, and return their items, a total and the next cursor, like those of state.View.
type Queries struct{ rule.Source }

// list returns a page of the messages below a prefix. keep may complete a message; nil keeps all as they are.
func list[M any, P interface {
	*M
	rule.Message
}](s rule.Source, prefix []byte, after string, limit int, keep func(*M) bool) (items []M, total int, next string, err error) {
	defer rule.Recover(&err)
	var m, empty M // one message for all records saves an allocation for each
	read := func(value []byte) (kept bool) {
		m = empty
		rule.Decode(value, P(&m))
		return keep == nil || keep(&m)
	}
	var filter func([]byte) bool
	if keep != nil {
		filter = read
	}
	values, total, next := s.Page(prefix, after, limit, filter)
	for _, value := range values {
		read(value)
		items = append(items, m)
	}
	return items, total, next, nil
}

// each calls take with the messages of a range from a key on, until it returns false.
func each[M any, P interface {
	*M
	rule.Message
}](s rule.Source, from []byte, take func(*M) bool) {
	var m, empty M
	s.Scan(from[:1], from, func(value []byte) bool {
		m = empty
		rule.Decode(value, P(&m))
		return take(&m)
	})
}

// ofProject is the prefix of a project's records in a range, or of all for project 0.
func ofProject(r byte, project tx.ProjectNumber) []byte {
	if project == 0 {
		return []byte{r}
	}
	return projectKey(r, project)
}

// matches reports whether a filter is unset or is the value.
func matches[T comparable](filter, value T) bool {
	var unset T
	return filter == unset || filter == value
}

// within reports whether a day is set and lies in a period. A bound of 0 is none.
func within(day, from, to tx.Day) bool { return day != 0 && from <= day && (to == 0 || day <= to) }

// Methodologies lists methodologies, of one code and in force on one day unless these are unset.
func (q Queries) Methodologies(code string, on tx.Day, after string, limit int) ([]tx.Methodology, int, string, error) {
	return list(q.Public(), []byte{rangeMethodology}, after, limit, func(m *tx.Methodology) bool {
		return matches(code, m.Terms.Code) && (on == 0 || inForce(m, on))
	})
}

// GridFactors lists grid factors by year and grid.
func (q Queries) GridFactors(after string, limit int) ([]tx.SetGridFactor, int, string, error) {
	return list[tx.SetGridFactor](q.Public(), []byte{rangeGridFactor}, after, limit, nil)
}

// Approvals lists the approvals of bodies, including withdrawn ones.
func (q Queries) Approvals(after string, limit int) ([]tx.BodyApproval, int, string, error) {
	return list[tx.BodyApproval](q.Public(), []byte{rangeApproval}, after, limit, nil)
}

// Projects lists the projects that keep accepts.
func (q Queries) Projects(keep func(*tx.Project) bool, after string, limit int) (all []tx.Project, total int, next string, err error) {
	defer rule.Recover(&err)
	known := newFileCache()
	var filter func(*tx.Project) bool
	if keep != nil {
		filter = func(p *tx.Project) bool {
			setOwner(p, q.heir(p.Owner, known))
			return keep(p)
		}
	}
	all, total, next, err = list(q.Public(), []byte{rangeProject}, after, limit, filter)
	for i := range all {
		setOwner(&all[i], q.heir(all[i].Owner, known))
	}
	return all, total, next, err
}

func (q Queries) heir(owner string, known fileCache) string {
	if known.heirs[owner] == "" {
		known.heirs[owner] = heir(q.Tx, owner)
	}
	return known.heirs[owner]
}

// Project returns a project and its methodology, or nil.
func (q Queries) Project(number tx.ProjectNumber) (p *tx.Project, m *tx.Methodology, err error) {
	defer rule.Recover(&err)
	c, p := projectAt(q.Tx, number)
	if !c.Exists() {
		return nil, nil, nil
	}
	_, m = methodologyAt(q.Tx, p.Design.Methodology, p.Design.Version)
	p.Owed = debtsOf(q.Tx, p.Owner).of(p)
	return p, m, nil
}

// Files lists designs and reports. Each argument that is set filters the list; party is an owner or a body.
func (q Queries) Files(project tx.ProjectNumber, party string, turn tx.FileTurn, late bool, after string, limit int,
) (files []tx.ProjectFile, total int, next string, err error) {
	defer rule.Recover(&err)
	known := newFileCache()
	files, total, next, err = list(q.Public(), ofProject(rangeFile, project), after, limit, func(f *tx.ProjectFile) bool {
		if party != "" && f.Closed == 0 {
			f.Owner = q.heir(f.Owner, known)
		}
		if !matches(party, f.Owner) && party != f.Body {
			return false
		}
		if turn == tx.NobodysTurn && !late {
			return true
		}
		if f.Closed != 0 {
			return false
		}
		// The dates rule most files out, but a stale file waits for its owner whatever they say.
		if t := q.turnOf(f, known); turn != tx.OwnersTurn && !matches(turn, t.turn) || !matches(late, q.late(t.due)) {
			return false
		}
		shown := *f
		q.complete(&shown, known)
		return matches(turn, shown.Turn) && matches(late, shown.Late)
	})
	for i := range files {
		q.complete(&files[i], known)
	}
	return files, total, next, err
}

// complete computes whose turn it is and whether they are late.
func (q Queries) complete(f *tx.ProjectFile, known fileCache) {
	_, p := projectAt(q.Tx, f.Project)
	t := q.turnOf(f, known)
	f.ProjectName, f.CommentsUntil = p.Design.Name, t.commentsUntil
	if f.Closed == 0 {
		f.Owner = p.Owner
	}
	if f.Closed != 0 || p.Ended != 0 {
		return
	}
	if n := q.whyStale(p, f, known); n != nil {
		f.Turn, f.Stale = tx.OwnersTurn, n.Reason.String()
	} else {
		f.Turn, f.Due, f.Late = t.turn, t.due, q.late(t.due)
	}
}

// whyStale returns the refusal that keeps an open file from being registered, if its owner has to replace it.
func (q Queries) whyStale(p *tx.Project, f *tx.ProjectFile, known fileCache) *tx.Rejection {
	key := fileBody{f.Body, p.Design.Body, p.Design.Methodology, p.Design.Version, f.Report != 0}
	n, ok := known.bodies[key]
	if !ok {
		n = checkBody(q.Tx, f.Body, &p.Design, key.report)
		known.bodies[key] = n
	}
	if n != nil {
		return n
	}
	return checkEligible(q.Tx, p, f)
}

// fileCache holds the results that the files of one query share.
type fileCache struct {
	turns  map[fileDates]fileTurn
	bodies map[fileBody]*tx.Rejection
	heirs  map[string]string
}

func newFileCache() fileCache {
	return fileCache{map[fileDates]fileTurn{}, map[fileBody]*tx.Rejection{}, map[string]string{}}
}

// fileBody is all that checkBody depends on.
type fileBody struct {
	body, validator, methodology, version string
	report                                bool
}

func (q Queries) late(due tx.Day) bool { return due != 0 && q.Today() > due }

// fileDates is all that a fileTurn depends on. Many files share it, and counting through the calendar is slow.
type fileDates struct {
	state              tx.FileState
	published, applied tx.Day
	commentDays        int64
	answered           bool
}

// fileTurn says who has to act on a file while it is open, and until when.
type fileTurn struct {
	turn               tx.FileTurn
	due, commentsUntil tx.Day
}

func (q Queries) turnOf(f *tx.ProjectFile, known fileCache) fileTurn {
	dates := fileDates{f.State, f.Published, f.Applied, int64(f.CommentDays), f.Unanswered == 0}
	t, ok := known.turns[dates]
	if ok {
		return t
	}
	switch t.commentsUntil = commentsUntil(q.Tx, f); {
	case f.State == tx.FilePublished && q.Today() <= t.commentsUntil:
		t.turn, t.due = tx.PublicsTurn, t.commentsUntil
	case f.State == tx.FilePublished && f.Unanswered == 0:
		t.turn, t.due = tx.BodysTurn, extended(q.Tx, addDays(f.Published, q.WholeOn(parameterAttestDays, f.Published)))
	case f.State == tx.FilePublished, f.State == tx.FileAttested, f.State == tx.FileReturned:
		t.turn = tx.OwnersTurn
	case f.Applied != 0:
		due := q.Chain.WorkingDaysAfter(f.Applied, int(q.WholeOn(parameterReviewDays, f.Applied)))
		chargeDays(q.Tx, f.Applied, due)
		t.turn, t.due = tx.RegistrysTurn, extended(q.Tx, due)
	}
	known.turns[dates] = t
	return t
}

// File returns a file, or nil, and the computation of a report. Until its issue, the certificates sold so far count.
func (q Queries) File(project tx.ProjectNumber, report uint32) (f *tx.ProjectFile, years []tx.ComputedYear, err error) {
	defer rule.Recover(&err)
	c, f := fileAt(q.Tx, project, report)
	if !c.Exists() {
		return nil, nil, nil
	}
	if q.complete(f, newFileCache()); report == 0 {
		return f, nil, nil
	}
	_, p := projectAt(q.Tx, project)
	_, values := valuesAt(q.Tx, f)
	mode := explained
	if f.State != tx.FileRegistered {
		mode |= checked
		prepareIssue(q.Tx, p, f, values)
	}
	// If later factors or certificates make the computation fail, the next operation on the file names the reason.
	years, _ = compute(q.Tx, p, f, values, mode)
	return f, years, nil
}

// Comments lists the comments on a file.
func (q Queries) Comments(project tx.ProjectNumber, report uint32, after string, limit int) ([]tx.FileComment, int, string, error) {
	return list[tx.FileComment](q.Public(), projectKey(rangeComment, project, report), after, limit, nil)
}

// Issues lists the issues of a period, of one project unless it is 0.
func (q Queries) Issues(project tx.ProjectNumber, from, to tx.Day, after string, limit int) ([]tx.ProductIssue, int, string, error) {
	return list(q.Public(), []byte{rangeIssue}, after, limit, func(i *tx.ProductIssue) bool {
		return matches(project, i.Project) && within(i.Day, from, to)
	})
}

// CertificateMonths lists green certificates, of one project unless it is 0.
func (q Queries) CertificateMonths(project tx.ProjectNumber, uncancelled bool, after string, limit int) ([]tx.CertificateMonth, int, string, error) {
	return list(q.Public(), ofProject(rangeCertificates, project), after, limit, func(m *tx.CertificateMonth) bool {
		open := m.Credited != 0 && m.Stated.CancelledMwh < m.Stated.FrozenMwh
		if open {
			m.AgeDays = int64((q.Today().Start() - m.Credited.Start()) / rule.DayLength)
		}
		return open || !uncancelled
	})
}

// Sanctions lists the owners that were banned or ordered to compensate.
func (q Queries) Sanctions(after string, limit int) (all []tx.OwnerStanding, total int, next string, err error) {
	defer rule.Recover(&err)
	all, total, next, err = list(q.Public(), []byte{rule.RangeOf[tx.OwnerStanding]()}, after, limit, func(s *tx.OwnerStanding) bool {
		return s.BannedUntil != 0 || s.BannedPermanently || s.Document != ""
	})
	for i := range all {
		all[i].Deadline = extended(q.Tx, all[i].Deadline)
	}
	return all, total, next, err
}

// Totals counts the projects, issues and trades of a period, and the accounts that were open at a height.
func (q Queries) Totals(from, to tx.Day, height uint64) (t tx.CCERTotals, err error) {
	defer rule.Recover(&err)
	each(q.Public(), []byte{rangeProject}, func(p *tx.Project) bool {
		if within(p.Published, from, to) {
			t.ProjectsPublished++
		}
		if within(p.Registered, from, to) {
			t.ProjectsRegistered++
		}
		return true
	})
	credited := map[tx.ProjectNumber]bool{}
	each(q.Public(), rule.DayKey(nil, rangeIssue, from), func(i *tx.ProductIssue) bool {
		if within(i.Day, from, to) {
			credited[i.Project], t.Issued = true, t.Issued+i.Tonnes()
		}
		return within(i.Day, from, to)
	})
	t.ProjectsCredited = int64(len(credited))
	each(q.Public(), rule.DayKey(nil, rangeBulletin, from), func(b *tx.CCERBulletin) bool {
		if b.Batch == "" && within(b.Day, from, to) {
			t.Trades, t.NewTraders = t.Trades+b.Trades, t.NewTraders+b.NewTraders
			t.Traded, t.SoldByOwners = book.Capped(t.Traded, b.ListedTonnes, b.BlockTonnes), book.Capped(t.SoldByOwners, b.SoldByOwners)
			t.Amount = product.Capped(product.Capped(t.Amount, b.ListedAmount), b.BlockAmount)
		}
		return within(b.Day, from, to)
	})
	each(q.Public(), []byte{rule.RangeOf[tx.Party]()}, func(p *tx.Party) bool {
		if p.Role.HoldsCCER() && p.OpenedHeight <= height && height < cmp.Or(p.ClosedHeight, height+1) {
			t.Accounts++
		}
		return true
	})
	return t, nil
}
