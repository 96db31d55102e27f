package certificate

import "maps"

func init() {
	maps.Copy(fieldNames, map[string]bilingual{
		"PublishNotice.Title":      {"标题", "Title"},
		"PublishNotice.Paragraphs": {"正文", "Text"},
		"PublishNotice.Replaces":   {"取代的公告", "Replaces"},
	})
}
