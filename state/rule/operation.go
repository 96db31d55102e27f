package rule

import (
	"slices"

	"carbonledger/tx"
)

// Operation checks an operation's row of the table and runs its rule: the version
// has it, the books are open for it, the asking party's role may ask for it, and
// enough persons with the rights for it signed.
func (x *Tx) Operation(o *tx.Operation) *tx.Rejection {
	x.Meter.Add(priceOperation)
	r := For(o)
	if n := x.mayAsk(r); n != nil {
		return n
	}
	if n := x.SignedBy(r); n != nil {
		return n
	}
	x.running = o
	if n := x.useLimit(&x.Asker, r, x.Own, r.Right); n != nil {
		return n
	}
	written := len(x.Undo)
	if n := r.Run(x, o); n != nil || r.Opening {
		return n
	}
	return x.checkWritten(written)
}

// mayAsk checks version, opening position and role.
func (x *Tx) mayAsk(r *Rule) *tx.Rejection {
	if x.Version >= r.Since && x.Facts.PagesMissing > 0 && !r.Opening {
		return Counted(tx.OpeningIncomplete, "pages", 0, x.Facts.PagesMissing)
	}
	return x.RoleMayAsk(r)
}

// RoleMayAsk checks version and role.
func (x *Tx) RoleMayAsk(r *Rule) *tx.Rejection {
	switch {
	case x.Version < r.Since:
		return No(tx.OperationNotInVersion)
	case r.Roles != nil && !slices.Contains(r.Roles, x.Asker.Role), x.Version < r.RolesSince[x.Asker.Role]:
		return About(tx.WrongRole, x.Asker.Role.String()+" "+x.Asker.Id)
	}
	return nil
}
