package amounts

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// NameError says why a text does not name an asset. It invents no example, so that a caller can add the real assets of
// an account.
type NameError string

func (e NameError) Error() string { return string(e) }

// IsWrongName reports whether an error is a [NameError], or a node's answer that an asset does not exist.
func IsWrongName(err error) bool {
	_, isNameError := errors.AsType[NameError](err)
	return isNameError || client.Code(err) == api.CodeAssetNotFound
}

// ParseName is [chain.ParseAssetName] with a [NameError].
func ParseName(written string) (chain.AssetName, error) {
	name, err := chain.ParseAssetName(written)
	if err != nil {
		return name, NameError(fmt.Sprintf("%s is not an asset: write POS, or the ID NAME.HEIGHT.INDEX", textfile.Quote(written)))
	}
	return name, nil
}
