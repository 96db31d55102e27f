package ccer

import "strings"

// foldFacility returns the form in which facility names are compared. It is part of the protocol, so it lists its
// characters itself: the tables of package unicode change between Go releases.
func foldFacility(name string) string {
	var folded strings.Builder
	for _, r := range name {
		if r >= '！' && r <= '～' {
			r -= '！' - '!'
		}
		switch {
		case blank(r):
		case r >= 'Ⅰ' && r <= 'ⅿ':
			folded.WriteString(romanNumerals[int(r-'Ⅰ')%len(romanNumerals)])
		default:
			folded.WriteRune(foldPunctuation(foldCase(r)))
		}
	}
	return folded.String()
}

var romanNumerals = [...]string{"i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix", "x", "xi", "xii", "l", "c", "d", "m"}

// blank reports whether a character is a space or is invisible.
func blank(r rune) bool {
	switch r {
	case ' ', 0xa0, 0xad, 0x34f, 0x61c, 0x115f, 0x1160, 0x1680, 0x17b4, 0x17b5, 0x2800, 0x3000, 0x3164, 0xfeff, 0xffa0:
		return true
	}
	return r >= 0x180b && r <= 0x180f || r >= 0x2000 && r <= 0x200f || r >= 0x2028 && r <= 0x202f ||
		r >= 0x205f && r <= 0x206f || r >= 0xfe00 && r <= 0xfe0f || r >= 0xe0000 && r <= 0xe0fff
}

// foldCase lowers Latin letters, including those of pinyin, and the basic Greek and Cyrillic alphabets.
func foldCase(r rune) rune {
	switch {
	case r >= 'A' && r <= 'Z', r >= 'À' && r <= 'Þ' && r != '×', r >= 0x391 && r <= 0x3ab, r >= 0x410 && r <= 0x42f:
		return r + 0x20
	case r >= 0x400 && r <= 0x40f:
		return r + 0x50
	case r >= 'Ā' && r <= 'ķ', r >= 'Ŋ' && r <= 'ŷ': // capitals are even
		return r | 1
	case r >= 'Ĺ' && r <= 'ň', r >= 'Ź' && r <= 'ž', r >= 'Ǎ' && r <= 'ǜ': // capitals are odd
		return r + r&1
	case r == 'ς':
		return 'σ'
	}
	return r
}

func foldPunctuation(r rune) rune {
	switch r {
	case '[', '{', '<', '〔', '【', '〖', '〘', '〚', '\u3008', '\u2329', '《', '「', '『', '﹙', '﹛', '﹝', '｟', '｢', '⟨', '❲':
		return '('
	case ']', '}', '>', '〕', '】', '〗', '〙', '〛', '\u3009', '\u232a', '》', '」', '』', '﹚', '﹜', '﹞', '｠', '｣', '⟩', '❳':
		return ')'
	case '\u2010', '\u2011', '\u2012', '\u2013', '\u2014', '\u2015', '\u2212', '\ufe58', '\ufe63':
		return '-'
	case '。', '｡':
		return '.'
	case '、', '､':
		return ','
	case '・', '･':
		return '·'
	}
	return r
}
