// Image writes the container image of a release as an OCI archive. It needs no container engine, and the result depends
// only on its arguments and on tools/go.mod.
//
//	image -version VERSION -commit COMMIT -time SECONDS DIR >IMAGE.oci.tar
//
// DIR holds carbonledger, LICENSE and THIRD-PARTY-NOTICES.txt. The image has the architecture of that program.
package main

import (
	"flag"
	"log"
	"os"
	"time"
)

// release describes what goes into an image.
type release struct {
	dir, version, commit string
	created              time.Time
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("image: ")
	version := flag.String("version", "", "version of the release")
	commit := flag.String("commit", "", "commit of the release")
	seconds := flag.Int64("time", 0, "Unix time of the image and its files")
	flag.Parse()
	if flag.NArg() != 1 || *version == "" || *commit == "" {
		log.Fatal("usage: image -version VERSION -commit COMMIT -time SECONDS DIR >IMAGE.oci.tar")
	}
	r := release{dir: flag.Arg(0), version: *version, commit: *commit, created: time.Unix(*seconds, 0).UTC()}
	if err := writeImage(os.Stdout, r); err != nil {
		log.Fatal(err)
	}
}
