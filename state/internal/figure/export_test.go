package figure

// Methods returns the method of each declared kind, by the name of its record.
func Methods() map[string]string {
	all := map[string]string{}
	for name, kind := range declarations() {
		all[name] = kind.method
	}
	return all
}
