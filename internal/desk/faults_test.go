package desk_test

import (
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

func TestAnIdleDeskSaysThatItCannotWriteUntilItCan(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	var fault error
	o.faultyDesk(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileWrite {
			return fault
		}
		return nil
	})

	for _, fault = range []error{nil, syscall.ENOSPC, nil, syscall.EROFS, syscall.EDQUOT, nil} {
		o.settle()
		if says := strings.Contains(o.page("GET", "/"), "cannot write to its disk"); says != (fault != nil) {
			t.Errorf("with the fault %v, the first page warns: %t", fault, says)
		}
	}
}
