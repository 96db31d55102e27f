package backuplayout

import "testing"

func TestJoin(t *testing.T) {
	for backup, want := range map[string]string{
		"/srv/backup/":                     "/srv/backup/log",
		"why?":                             "why?/log",
		"s3://host/bucket?region=cn-north": "s3://host/bucket/log?region=cn-north",
	} {
		if got := Join(backup, Log); got != want {
			t.Errorf("Join(%q) = %q, want %q", backup, got, want)
		}
	}
}
