package desk

import (
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// HoursNote serves for outages, which a network with a scripted clock never records.
func HoursNote(l page.Language, s *tx.VenueStatus) string {
	return (&visit{Language: l}).hoursNote(s.Hours, s)
}
