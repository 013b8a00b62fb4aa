package follow

import (
	"fmt"
	"strings"

	reports "github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/textfile"
)

// parseSkips returns the ids of --skip.
func parseSkips(values []string) ([]string, error) {
	var ids []string
	for _, value := range values {
		id := strings.TrimSpace(value)
		if !reports.IsEntryID(id) {
			return nil, fmt.Errorf("--skip: %s is not the id of an entry, such as 812-3-1-c1571854", textfile.Quote(value))
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// warnOfForeignSkips names the ids that can never match. They are no error, because they lose nothing.
func (f *follower) warnOfForeignSkips(genesis chain.Hash) {
	suffix := fmt.Sprintf("-%x", genesis[:4])
	for _, id := range f.skips {
		if !strings.HasSuffix(id, suffix) {
			f.log.warn("an id of --skip has no effect",
				fmt.Sprintf("--skip %s has no effect: the ids of this chain end with %s", id, suffix))
		}
	}
}
