package desk

import "carbonledger/tx"

// ProposedOperations returns what the draft with an ID would sign.
func (s *Server) ProposedOperations(id string) []tx.Operation {
	d := s.desks[""]
	found, _ := d.drafts.Get(id)
	return found.Operations()
}
