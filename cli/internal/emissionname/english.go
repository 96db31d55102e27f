package emissionname

import (
	"strings"

	"carbonledger/tx"
)

// English returns a field's English label. An edition describes a field with choices by listing them, so its ID is used.
func English(field *tx.EditionField) string {
	name, _, _ := strings.Cut(field.English, ":")
	if name == "" || len(field.Words) > 0 || strings.Contains(field.English, ";") {
		return strings.ReplaceAll(field.Id[strings.LastIndexByte(field.Id, '.')+1:], "_", " ")
	}
	return name
}

// EnglishField is Field in English.
func EnglishField(form *tx.EditionForm, field *tx.EditionField) string {
	if FindField(form, English(field)) != field {
		return ID(field)
	}
	return English(field)
}

// EnglishItem is Item in English, such as ironmaking/coke.
func EnglishItem(item string) string { return strings.Join(keysOf(item), "/") }

// EnglishParameter is Parameter in English, such as power/fuel/fuel burnt.
func EnglishParameter(p *tx.EditionField) string {
	return strings.ReplaceAll(strings.TrimSuffix(ItemOf(p.Id), ".month"), ".", "/") + "/" + English(p)
}
