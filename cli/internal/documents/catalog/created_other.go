//go:build !linux

package catalog

func creationTime(string) int64 { return 0 }
