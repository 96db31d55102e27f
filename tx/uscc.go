package tx

import (
	"fmt"
	"strings"
)

// usccCharacters is the alphabet of unified social credit codes, indexed by value: digits, and capital letters except
// I, O, S, V and Z (GB 32100-2015, table of characters).
const usccCharacters = "0123456789ABCDEFGHJKLMNPQRTUWXY"

// ValidUSCC reports whether s is a unified social credit code: 18 characters, the
// last of which is the check character of the 17 before it, weighted by the
// powers of 3 modulo 31 (GB 32100-2015).
func ValidUSCC(s string) bool {
	if len(s) != 18 {
		return false
	}
	check, ok := CheckUSCC(s[:17])
	return ok && s[17] == check
}

// CheckUSCC returns the check character for the first 17 characters of a unified social credit code. It returns false
// if first17 has the wrong length or an invalid character.
func CheckUSCC(first17 string) (byte, bool) {
	if len(first17) != 17 {
		return 0, false
	}
	sum, weight := 0, 1
	for i := range 17 {
		value := strings.IndexByte(usccCharacters, first17[i])
		if value < 0 {
			return 0, false
		}
		sum, weight = sum+value*weight, weight*3%31
	}
	return usccCharacters[(31-sum%31)%31], true
}

// PracticeUSCC returns a well-formed but fictitious unified social credit code, for practice networks and tests. Each
// number below 10⁹ gives a different code.
func PracticeUSCC(number int) string {
	first := fmt.Sprintf("91420000%09d", number)
	check, ok := CheckUSCC(first)
	if !ok {
		panic("tx: no code begins with " + first)
	}
	return first + string(check)
}
