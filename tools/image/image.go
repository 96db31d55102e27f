package main

import (
	"bytes"
	"compress/gzip"
	_ "crypto/sha256" // for package digest
	"encoding/json"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/opencontainers/go-digest"
	"github.com/opencontainers/image-spec/specs-go"
	oci "github.com/opencontainers/image-spec/specs-go/v1"
)

// repository names a host, so that a runtime that lacks the image does not pull a namesake from a public registry.
const repository = "localhost/carbonledger"

// writeImage writes an OCI image layout with one image of one layer.
func writeImage(w io.Writer, r release) error {
	arch, err := architecture(filepath.Join(r.dir, "carbonledger"))
	if err != nil {
		return err
	}
	compressed, diffID, err := buildLayer(r)
	if err != nil {
		return err
	}
	platform := oci.Platform{OS: "linux", Architecture: arch}
	schema := specs.Versioned{SchemaVersion: 2}
	files := layout{{name: "blobs/", mode: 0o755}, {name: "blobs/sha256/", mode: 0o755}}
	layer := files.addBlob(oci.MediaTypeImageLayerGzip, compressed)
	config := files.addBlob(oci.MediaTypeImageConfig, encode(oci.Image{
		Created:  &r.created,
		Platform: platform,
		Config:   runConfig(r),
		RootFS:   oci.RootFS{Type: "layers", DiffIDs: []digest.Digest{diffID}},
		History:  []oci.History{{Created: &r.created, CreatedBy: "tools/image"}},
	}))
	manifest := files.addBlob(oci.MediaTypeImageManifest, encode(oci.Manifest{
		Versioned: schema, MediaType: oci.MediaTypeImageManifest, Config: config, Layers: []oci.Descriptor{layer},
	}))

	tag := strings.NewReplacer("+", "-", "~", "-").Replace(r.version) // a tag may contain neither
	name := repository + ":" + tag
	manifest.Platform = &platform
	manifest.Annotations = map[string]string{oci.AnnotationRefName: tag, "io.containerd.image.name": name}
	files.add(oci.ImageIndexFile, encode(oci.Index{
		Versioned: schema, MediaType: oci.MediaTypeImageIndex, Manifests: []oci.Descriptor{manifest},
	}))
	files.add(oci.ImageLayoutFile, encode(oci.ImageLayout{Version: oci.ImageLayoutVersion}))
	// Docker's own archive format has this file in place of the index.
	files.add("manifest.json", encode([]map[string]any{
		{"Config": blobPath(config), "RepoTags": []string{name}, "Layers": []string{blobPath(layer)}},
	}))
	return writeTar(w, files, r.created)
}

// buildLayer returns the compressed root file system, and its digest before compression.
func buildLayer(r release) ([]byte, digest.Digest, error) {
	entries, err := rootFS(r.dir)
	if err != nil {
		return nil, "", err
	}
	var compressed bytes.Buffer
	compressor := gzip.NewWriter(&compressed)
	digester := digest.SHA256.Digester()
	if err := writeTar(io.MultiWriter(compressor, digester.Hash()), entries, r.created); err != nil {
		return nil, "", err
	}
	err = compressor.Close()
	return compressed.Bytes(), digester.Digest(), err
}

func runConfig(r release) oci.ImageConfig {
	return oci.ImageConfig{
		User:         fmt.Sprintf("%d:%d", user, user),
		Entrypoint:   []string{"/" + programPath},
		Env:          []string{"PATH=/usr/bin"},
		WorkingDir:   "/" + homePath,
		ExposedPorts: map[string]struct{}{"7001/tcp": {}, "7071/tcp": {}, "7081/tcp": {}, "7091/tcp": {}},
		Labels: map[string]string{
			oci.AnnotationTitle:       "carbonledger",
			oci.AnnotationDescription: "Validator and command line of a replicated ledger for carbon allowances",
			oci.AnnotationVersion:     r.version,
			oci.AnnotationRevision:    r.commit,
			oci.AnnotationCreated:     r.created.Format(time.RFC3339),
			oci.AnnotationLicenses:    "Apache-2.0",
		},
	}
}

// layout holds the files of the archive.
type layout []entry

func (l *layout) add(name string, content []byte) {
	*l = append(*l, entry{name: name, mode: 0o644, content: content})
}

func (l *layout) addBlob(mediaType string, content []byte) oci.Descriptor {
	blob := oci.Descriptor{MediaType: mediaType, Digest: digest.FromBytes(content), Size: int64(len(content))}
	l.add(blobPath(blob), content)
	return blob
}

func blobPath(blob oci.Descriptor) string {
	return path.Join(oci.ImageBlobsDir, blob.Digest.Algorithm().String(), blob.Digest.Encoded())
}

// encode returns the JSON of a value whose type can always be encoded.
func encode(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return text
}
