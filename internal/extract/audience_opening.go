package extract

// An abandonment has no figures, and concerns everybody whose rows were booked.
func init() { audiences["AbandonOpening"] = everybody }
