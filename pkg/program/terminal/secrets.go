package terminal

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// HideSecret is for the error of opening a file or a directory that may hold a secret. Users sometimes give the secret
// itself in place of its file, and no text shows which of the two it is. So if err has an [fs.PathError] whose file does
// not exist, the result has only the operation, the cause, and the part of the path that does exist. Every other error,
// and nil, is returned as it is.
//
// The caller adds the name of the setting, and never its value. The TypeScript and Python clients have the same rule.
func HideSecret(err error) error {
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok || failed.Path == "" || exists(failed.Path) {
		return err
	}

	// An absolute path also shows a wrong working directory.
	known, absErr := filepath.Abs(failed.Path)
	if absErr != nil {
		known = "."
	}
	for !exists(known) && known != filepath.Dir(known) {
		known = filepath.Dir(known)
	}

	shortened := &fs.PathError{Op: failed.Op, Path: filepath.Join(known, "…"), Err: failed.Err}
	return fmt.Errorf("%w (the rest of the name is not shown: it may be the secret itself)", shortened)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
