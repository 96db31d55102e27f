// Package asowner lets a command that root runs work on another user's data directory as that user. What it
// creates then belongs to that user at every moment, also after a crash, and a link in the directory cannot
// lead it to files that the user may not change.
package asowner
