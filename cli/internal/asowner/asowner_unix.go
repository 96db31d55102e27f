//go:build unix

package asowner

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"strconv"
	"syscall"
)

// Do calls f. If the process runs as root and dir belongs to another user, the whole process has that user's
// effective ids until f returns, so read the command's other inputs first.
func Do(dir string, f func() error) (err error) {
	info, err := os.Stat(dir)
	if err != nil || os.Geteuid() != 0 {
		return f()
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok || owner.Uid == 0 {
		return f()
	}
	name, groups := identity(int(owner.Uid), int(owner.Gid))
	rootGroup := os.Getegid()
	rootGroups, err := os.Getgroups()
	if err != nil {
		return fmt.Errorf("read this process's groups: %w", err)
	}
	defer func() {
		err = errors.Join(err, syscall.Seteuid(0), syscall.Setegid(rootGroup), syscall.Setgroups(rootGroups))
	}()
	if err := errors.Join(syscall.Setgroups(groups), syscall.Setegid(int(owner.Gid)), syscall.Seteuid(int(owner.Uid))); err != nil {
		return fmt.Errorf("switch to the user %s, who owns %s: %w: run the command as that user", name, dir, err)
	}
	if err = f(); errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w (the command ran as the user %s, who owns %s: give that user access, for example with \"chown -R %s: %s\", and run it again)",
			err, name, dir, name, dir)
	}
	return err
}

// Give hands a subdirectory that root has made, if it exists, to the owner of dir. It follows no link out of dir.
func Give(dir, name string) error {
	info, err := os.Stat(dir)
	if err != nil || os.Geteuid() != 0 {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	owner := info.Sys().(*syscall.Stat_t)
	return fs.WalkDir(root.FS(), name, func(path string, _ fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return errors.Join(err, root.Lchown(path, int(owner.Uid), int(owner.Gid)))
	})
}

// maxGroups is the smallest limit of setgroups among the supported systems.
const maxGroups = 16

// identity returns a user's name and groups. A user that the system does not list has only its number and gid.
func identity(uid, gid int) (name string, groups []int) {
	name, groups = strconv.Itoa(uid), []int{gid}
	u, err := user.LookupId(name)
	if err != nil {
		return name, groups
	}
	ids, _ := u.GroupIds() // without them the user has fewer rights, never more
	for _, id := range ids {
		if n, err := strconv.Atoi(id); err == nil && n != gid && len(groups) < maxGroups {
			groups = append(groups, n)
		}
	}
	return u.Username, groups
}
