package chain

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// Control is what an issuer can do to the holdings of its asset. Numbers are part of the protocol.
type Control uint64

// The kinds of control.
const (
	ControlNone      Control = 0 // nothing
	ControlFreeze    Control = 1 // freeze and take
	ControlAllowlist Control = 2 // freeze and take, and holdings start frozen
)

var controlNames = []string{"none", "freeze", "allowlist"}

// String is the word used in the API and the CLI.
func (c Control) String() string {
	if c > ControlAllowlist {
		return fmt.Sprintf("control(%d)", uint64(c))
	}
	return controlNames[c]
}

// MarshalText writes the word.
func (c Control) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText reads the word.
func (c *Control) UnmarshalText(b []byte) error {
	number := slices.Index(controlNames, string(b))
	if number < 0 {
		return fmt.Errorf("%s is not a kind of control: use none, freeze or allowlist", textfile.Quote(string(b)))
	}
	*c = Control(number)
	return nil
}

// Freeze is the payload of a freeze.
type Freeze struct {
	Asset  AssetID
	Frozen bool // false unfreezes
}

// Take is the payload of a take.
type Take struct {
	Asset  AssetID
	Amount uint64 // in the asset's base units, at least 1
}

// assetAndNumber is the encoded form of [Freeze] and [Take].
type assetAndNumber struct {
	_      struct{} `cbor:",toarray"`
	Asset  AssetID
	Number uint64
}

// FreezePayload is the payload of a freeze.
func FreezePayload(asset AssetID, frozen bool) []byte {
	payload := assetAndNumber{Asset: asset}
	if frozen {
		payload.Number = 1
	}
	return Encode(&payload)
}

// TakePayload is the payload of a take.
func TakePayload(asset AssetID, amount uint64) []byte {
	return Encode(&assetAndNumber{Asset: asset, Number: amount})
}

// Freeze reads and checks the payload of a freeze.
func (t *Tx) Freeze() (Freeze, error) {
	var payload assetAndNumber
	if err := Decode(t.Payload, &payload, maxPayloadBytes); err != nil {
		return Freeze{}, t.badPayload(err)
	}
	if payload.Number > 1 {
		return Freeze{}, fmt.Errorf("frozen is %d: it must be 0 or 1", payload.Number)
	}
	return Freeze{Asset: payload.Asset, Frozen: payload.Number == 1}, nil
}

// Take reads and checks the payload of a take.
func (t *Tx) Take() (Take, error) {
	var payload assetAndNumber
	if err := Decode(t.Payload, &payload, maxPayloadBytes); err != nil {
		return Take{}, t.badPayload(err)
	}
	if payload.Number == 0 || payload.Number > MaxSupply {
		return Take{}, fmt.Errorf("the amount to take is %d: it must be from 1 to %d base units", payload.Number, MaxSupply)
	}
	return Take{Asset: payload.Asset, Amount: payload.Number}, nil
}
