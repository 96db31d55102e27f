package fileref

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"carbonledger/tx"
)

// Folder groups files that have the same readers. A firm's data year and an account's opening are confidential,
// and all others are public.
type Folder string

// The public folders that belong to no project.
const (
	Notices       Folder = "notices"
	Penalties     Folder = "penalties"
	Methodologies Folder = "methodologies"
)

// FirmYear is the folder of a firm's data year.
func FirmYear(firm string, year tx.Year) Folder {
	return Folder(fmt.Sprintf("firms/%s/%d", firm, year))
}

// Account is the folder of the proof on which an account was opened.
func Account(id string) Folder { return Folder("accounts/" + id) }

// Project is the folder of a CCER project and its reports.
func Project(number tx.ProjectNumber) Folder { return Folder(fmt.Sprintf("projects/%d", number)) }

var folderSyntax = regexp.MustCompile(
	`^(firms/[A-Za-z0-9-]{1,24}/[1-9]\d{3}|accounts/[A-Za-z0-9-]{1,24}|projects/[1-9]\d{0,8}|notices|penalties|methodologies)$`)

// Check returns an error unless the folder is well-formed, and therefore safe as a relative path.
func (f Folder) Check() error {
	if !folderSyntax.MatchString(string(f)) {
		return fmt.Errorf("%.80q is not a folder: use firms/ID/YEAR, accounts/ID, projects/NUMBER, notices, penalties or methodologies",
			string(f))
	}
	return nil
}

// Public reports whether anybody may read the folder.
func (f Folder) Public() bool { return !strings.HasPrefix(string(f), "firms/") && !f.Opening() }

// Opening reports whether the folder holds the proof of an account's opening.
func (f Folder) Opening() bool { return strings.HasPrefix(string(f), "accounts/") }

// Firm returns the party and year of a confidential folder, and zero values for a public one. An opening has no year.
func (f Folder) Firm() (string, tx.Year) {
	if f.Public() {
		return "", 0
	}
	_, rest, _ := strings.Cut(string(f), "/")
	firm, digits, _ := strings.Cut(rest, "/")
	year, _ := strconv.ParseInt(digits, 10, 32)
	return firm, tx.Year(year)
}
