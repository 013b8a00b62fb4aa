package chain

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// AssetID is the number of an asset: the height of its issue times 2^16, plus the index of that transaction in its block.
type AssetID uint64

const (
	// POS is the number of the chain's own unit.
	POS AssetID = 0
	// MaxAssetNameBytes caps the name that an issuer gives an asset.
	MaxAssetNameBytes = 12

	posName         = "POS"
	assetIndexBits  = 16
	assetHeightBits = 64 - assetIndexBits
)

// AssetAt is the number of the asset that the transaction with this index, from 0, in the block of this height issues.
func AssetAt(height uint64, index int) AssetID {
	return AssetID(height<<assetIndexBits | uint64(index))
}

// Height is that of the block that issued the asset.
func (a AssetID) Height() uint64 { return uint64(a) >> assetIndexBits }

// Index is the position, from 0, of the asset's issue in its block.
func (a AssetID) Index() int { return int(a & (1<<assetIndexBits - 1)) }

// String is "POS" or HEIGHT.INDEX, for messages about an asset whose name is not known. See [AssetName].
func (a AssetID) String() string {
	if a == POS {
		return posName
	}
	return fmt.Sprintf("%d.%d", a.Height(), a.Index())
}

// AssetName is what users know as the ID of an asset, written NAME.HEIGHT.INDEX or POS. [AssetID] is only the number in it.
// The zero value is POS.
type AssetName struct {
	Name string // what the issuer called it, which is not unique; empty for POS
	ID   AssetID
}

// String is the ID, such as "EURB.812.3" or "POS".
func (n AssetName) String() string {
	if n.ID == POS {
		return posName
	}
	return n.Name + "." + n.ID.String()
}

// ParseAssetName reads exactly what [AssetName.String] writes, with or without white space around it. Only the chain can say whether
// the asset of that number has that name: compare it before use.
func ParseAssetName(s string) (AssetName, error) {
	s = strings.TrimSpace(s)
	if s == posName {
		return AssetName{}, nil
	}

	name, number, _ := strings.Cut(s, ".")
	heightText, indexText, _ := strings.Cut(number, ".")
	height, heightErr := strconv.ParseUint(heightText, 10, assetHeightBits)
	index, indexErr := strconv.ParseUint(indexText, 10, assetIndexBits)
	full := AssetName{Name: name, ID: AssetAt(height, int(index))}

	validNumber := heightErr == nil && indexErr == nil && height > 0
	if !validNumber || CheckAssetName(name) != nil || full.String() != s {
		const hint = "write POS, or the ID NAME.HEIGHT.INDEX, such as EURB.812.3"
		return AssetName{}, fmt.Errorf("%s is not an asset: %s", textfile.Quote(s), hint)
	}
	return full, nil
}

// MarshalText writes the ID.
func (n AssetName) MarshalText() ([]byte, error) { return []byte(n.String()), nil }

// UnmarshalText reads the ID.
func (n *AssetName) UnmarshalText(b []byte) error {
	full, err := ParseAssetName(string(b))
	if err != nil {
		return err
	}
	*n = full
	return nil
}

// CheckAssetName refuses a name that an issuer cannot give: it has 1 to 12 ASCII letters and digits, and is not POS in any case.
func CheckAssetName(name string) error {
	const allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

	if name == "" || len(name) > MaxAssetNameBytes || strings.Trim(name, allowed) != "" {
		return fmt.Errorf("%s is not a name for an asset: use 1 to %d ASCII letters and digits", textfile.Quote(name), MaxAssetNameBytes)
	}
	if strings.EqualFold(name, posName) {
		return fmt.Errorf("%s is not a name for an asset: POS is the chain's own unit", textfile.Quote(name))
	}
	return nil
}
