// Package recovery brings the register back where a majority of its validators is lost for
// ever: it finds the longest history that is left (Plan), lets it go on under new validators
// (Apply), and takes out of a disk that is found later what only that has (Salvage).
// A plan can also go back to an earlier block, and drop all that follow.
//
// It works on the data directories of nodes that do not run.
package recovery
