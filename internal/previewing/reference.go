package previewing

import (
	"crypto/rand"
	"fmt"
	"regexp"
	"strconv"
)

// NewReference returns a random reference for a command. Unless the height is 0, it ends with the height at which the
// transaction is made, for which a binary file has no other place. There is room for the suffix of a series.
func NewReference(height uint64) string {
	var random [12]byte
	_, _ = rand.Read(random[:]) // it never fails
	if height == 0 {
		return fmt.Sprintf("cli-%x", random)
	}
	return fmt.Sprintf("cli-%x-h%d", random[:6], height)
}

var randomReference = regexp.MustCompile(`^cli-([0-9a-f]{24}|[0-9a-f]{12}-h\d+)(-\d+)?$`)

// IsRandom reports whether a reference came from NewReference.
func IsRandom(reference string) bool { return randomReference.MatchString(reference) }

var withHeight = regexp.MustCompile(`^cli-[0-9a-f]{12}-h(\d+)(-\d+)?$`)

// HeightOf returns the height that NewReference has put into a reference, or 0.
func HeightOf(reference string) (height uint64) {
	if match := withHeight.FindStringSubmatch(reference); match != nil {
		height, _ = strconv.ParseUint(match[1], 10, 64) // a reference is too short for an overflow
	}
	return height
}
