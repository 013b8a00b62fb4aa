package progress

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// Mark is a stored block, such as the one that a node's live setting "archived" names. Zero: none.
type Mark struct {
	Height uint64     `json:"height"`
	Hash   chain.Hash `json:"hash"`
}

// String is "0" or "HEIGHT:HASH".
func (m Mark) String() string {
	if m.Height == 0 {
		return "0"
	}
	return fmt.Sprintf("%d:%s", m.Height, m.Hash)
}

// ParseMark reverses [Mark.String]. With an error it returns the zero mark.
func ParseMark(text string) (Mark, error) {
	if text == "0" {
		return Mark{}, nil
	}

	heightText, hashText, _ := strings.Cut(text, ":")
	height, heightErr := strconv.ParseUint(heightText, 10, 63)
	var hash chain.Hash
	hashErr := hash.UnmarshalText([]byte(hashText))
	if heightErr != nil || hashErr != nil || height == 0 {
		return Mark{}, fmt.Errorf("%s is neither 0 nor HEIGHT:HASH of a block", textfile.Quote(text))
	}
	return Mark{Height: height, Hash: hash}, nil
}
