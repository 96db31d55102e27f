//go:build container && linux

package container

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
)

// mountVolumes prepares a pod's volumes as the kubelet does, and returns their directories by name.
func (s *site) mountVolumes(spec podSpec) map[string]string {
	group := spec.SecurityContext.FSGroup
	// Some storage drivers ignore fsGroupChangePolicy, so assume that every mount changes the modes.
	grantGroup(s.dataVolume, group, 0o660)
	dirs := map[string]string{"data": s.dataVolume}
	for _, v := range spec.Volumes {
		if from := cmp.Or(v.ConfigMap, v.Secret); from != nil {
			dirs[v.Name] = s.t.TempDir()
			project(dirs[v.Name], s.data(v.ConfigMap, v.Secret), cmp.Or(from.DefaultMode, 0o644))
			grantGroup(dirs[v.Name], group, 0o440)
		} else if v.EmptyDir != nil {
			dirs[v.Name] = s.t.TempDir()
			grantGroup(dirs[v.Name], group, 0o666)
		}
	}
	return dirs
}

// project writes the files of a ConfigMap or a Secret: root owns them, and they are reached through symbolic links.
func project(dir string, files map[string]string, mode os.FileMode) {
	check(os.Mkdir(filepath.Join(dir, "..data"), 0o755))
	for name, content := range files {
		target := filepath.Join("..data", name)
		check(os.WriteFile(filepath.Join(dir, target), []byte(content), mode))
		check(os.Symlink(target, filepath.Join(dir, name)))
	}
}

// grantGroup applies fsGroup: every file gets the group and the permission bits, and directories become setgid.
func grantGroup(dir string, group int, bits os.FileMode) {
	check(filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil || info.Mode()&os.ModeSymlink != 0 {
			return err
		}
		mode := info.Mode() | bits
		if info.IsDir() {
			mode |= os.ModeSetgid | 0o110
		}
		check(os.Chown(path, -1, group))
		return os.Chmod(path, mode)
	}))
}
