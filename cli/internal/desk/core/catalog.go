package core

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Registry collects what the areas contribute for one purpose, in the order in which they register.
type Registry[T any] []T

// Add registers items.
func (r *Registry[T]) Add(items ...T) { *r = append(*r, items...) }

// DraftBlocks returns a part of a draft's page. It returns nil for the drafts of other areas.
type DraftBlocks = func(*Visit, *draft.Draft) []page.Block

// Catalog holds everything that the core knows of the business. Each area adds to it in its function Register. It does
// not change once the server has started.
type Catalog struct {
	screens []*Screen
	actions map[string]*Action
	tasks   []taskSource

	// Headings are the sections of "All actions", in order. The last one also gets the links that are not operations.
	Headings []page.Text
	// Fields has the common fields, which mean the same in every operation.
	Fields Fields
	// Names looks up the names of the records that operations identify.
	Names func(*Lookup) signed.Ledger
	// OnCopy has the first path segments of the screens that also work on an audited copy.
	OnCopy Registry[string]
	// OneDayForms has the paths of the forms for orders, whose drafts end with the day on which they were typed.
	OneDayForms Registry[string]

	// HomePage, OutagePage and AccountPage complete the home page, the page that says that no node
	// answers, and another party's page.
	HomePage, OutagePage Registry[func(*Visit, *page.Page)]
	AccountPage          Registry[func(*Visit, *page.Page, *tx.Party, tx.Year)]
	// TradesTable lists trades in an account's statement.
	TradesTable func(v *Visit, title page.Text, trades []tx.TradeRecord) *page.Table
	// Remedies add advice to the message about a rejection.
	Remedies Registry[func(*Visit, *page.Message, *tx.Rejection, *tx.Operation)]

	// The remaining hooks see a draft as a whole, and are listed in order from the form to the receipt.

	// Configure completes the configuration of a desk's drafts.
	Configure Registry[func(*draft.Config, *api.Client)]
	// Prepare may add or divide operations before the dry run.
	Prepare Registry[func(*Visit, *draft.Proposal)]
	// Inspect fails a field if somebody else's operations cannot be shown in full.
	Inspect Registry[func(v *Visit, field string, operations []tx.Operation)]
	// RecoveryPage replaces the signing page of a forced recovery, for which there is no ledger.
	RecoveryPage func(*Visit, *draft.Draft) *page.Page
	// Revealed replaces encrypted operations with what they stand for, where it can. The result must never leave the desk.
	Revealed func(*Visit, ...tx.Operation) []tx.Operation
	// Prerequisite returns a form that the person must complete before signing, or nil.
	Prerequisite func(*Visit, *draft.Draft) *page.Form
	// Conflicts and Checks head the signing page. The signer must confirm the slips that Checks returns.
	Conflicts Registry[func(*Visit, *draft.Draft) []*page.Message]
	Checks    Registry[func(*Visit, *draft.Draft) ([]page.Block, pitfall.Slips)]
	// SlipWords replaces identifiers by names in the Chinese text of a slip.
	SlipWords Registry[func([]tx.Operation, string) string]
	// Caveats returns a message in place of "The dry run passed", or nil.
	Caveats Registry[func(*Visit, *draft.Draft) *page.Message]
	// AtStake lists what a party holds, for an irreversible action that has no preview.
	AtStake Registry[func(v *Visit, party string) []string]
	// Details start the result. Estimates precede the figures before and after, and Consequences follow them.
	// Notes come last, and only before signing.
	Details, Estimates, Consequences, Notes Registry[DraftBlocks]
	// Totals add to a receipt before the results of its single operations, and FollowUps after them.
	Totals, FollowUps Registry[func(*Receipt, []tx.Operation)]
}

// NewCatalog returns a catalog with the core's own screens and what the areas register.
func NewCatalog(areas ...func(*Catalog)) *Catalog {
	c := &Catalog{actions: map[string]*Action{}}
	c.AddScreens(keyScreens())
	c.AddScreens([]*Screen{
		{Path: "drafts/{id}", Local: true, Show: showDiscard, Submit: submitDiscard},
		{Path: "", Menu: text("首页", "Home"), Roles: With(tx.Roles(), Validator), MenuRoles: tx.Roles(), Show: showHome},
		{Path: "actions", Menu: text("全部业务", "All actions"), Order: 900, Show: showActions},
	})
	for _, register := range areas {
		register(c)
	}
	slices.SortStableFunc(c.screens, func(a, b *Screen) int { return a.Order - b.Order })
	slices.SortStableFunc(c.tasks, func(a, b taskSource) int { return a.order - b.order })
	return c
}

// AddScreens registers routes and their menu entries.
func (c *Catalog) AddScreens(screens []*Screen) { c.screens = append(c.screens, screens...) }

// taskSource adds tasks to the home pages of some roles.
type taskSource struct {
	order int
	roles []tx.Role
	add   func(*Visit, *Agenda)
}

// AddTasks registers a source of home-page tasks for some roles. Among equally urgent tasks, a lower order comes first.
func (c *Catalog) AddTasks(order int, add func(*Visit, *Agenda), roles ...tx.Role) {
	c.tasks = append(c.tasks, taskSource{order, roles, add})
}

// AddActions registers the entries of operations. It panics if an operation already has one.
func (c *Catalog) AddActions(actions []*Action) {
	for _, a := range actions {
		if c.actions[a.Name()] != nil {
			panic("desk: two entries for the operation " + a.Name())
		}
		c.actions[a.Name()] = a
	}
}

var unknownAction Action

// Action returns the entry of an operation by its name. An unknown operation has an empty entry.
func (c *Catalog) Action(name string) *Action { return cmp.Or(c.actions[name], &unknownAction) }

// Of returns the entry of an operation.
func (c *Catalog) Of(op *tx.Operation) *Action { return c.Action(op.Name()) }

// field returns the common field of a name, and what an operation's entry adds to it.
func (c *Catalog) field(operation, message, name string) (common, own Field) {
	fields := c.Action(operation).Fields
	own, qualified := fields[message+"."+name]
	if !qualified {
		own = fields[name]
	}
	return c.Fields[name], own
}

// Specs describes fields to the form and to the signing page.
func (c *Catalog) Specs() form.Specs {
	return func(operation, message, name string) (form.Spec, form.Spec) {
		common, own := c.field(operation, message, name)
		return common.spec(), own.spec()
	}
}

// Accounts returns the IDs of the accounts that operations name, each once.
func (c *Catalog) Accounts(operations []tx.Operation) []string { return c.Specs().Accounts(operations) }

// Verb says what an operation does. In English it starts in lower case.
func (c *Catalog) Verb(l page.Language, op *tx.Operation) string {
	a := c.Of(op)
	switch {
	case op.GetPrepare() == nil && !tx.KnownOperations(*op):
		return l.T("本程序无法显示的业务或细节（由较新版本写入，请升级）",
			"an operation or detail that this program does not know (written by a later release: upgrade)")
	case a.Decision != "":
		decided := signed.Get[bool](form.Message(op), a.Decision)
		return strings.ToLower(a.Fields[a.Decision].spec().Answer(decided).In(l))
	case a.VerbOf != nil:
		return cmp.Or(a.VerbOf(l, op), a.Verb.In(l))
	}
	return a.Verb.In(l)
}

// Principal leaves out the operations that only lead up to others.
func (c *Catalog) Principal(operations []tx.Operation) []tx.Operation {
	rest := slices.DeleteFunc(slices.Clone(operations), func(op tx.Operation) bool {
		return c.Of(&op).Implied || c.Of(&op).Preparatory
	})
	if len(rest) == 0 {
		return operations
	}
	return rest
}
