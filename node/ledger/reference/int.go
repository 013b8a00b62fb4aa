package reference

import "math/big"

// Int is a whole number of any size. It never changes, and the zero value is 0.
type Int struct{ v *big.Int }

// N is v as an [Int].
func N(v uint64) Int { return Int{new(big.Int).SetUint64(v)} }

func (a Int) big() *big.Int {
	if a.v == nil {
		return new(big.Int)
	}
	return a.v
}

// Plus is a + b.
func (a Int) Plus(b Int) Int { return Int{new(big.Int).Add(a.big(), b.big())} }

// Minus is a - b.
func (a Int) Minus(b Int) Int { return Int{new(big.Int).Sub(a.big(), b.big())} }

// Times is a · b.
func (a Int) Times(b Int) Int { return Int{new(big.Int).Mul(a.big(), b.big())} }

// Over is ⌊a / b⌋.
func (a Int) Over(b Int) Int { return Int{new(big.Int).Div(a.big(), b.big())} }

// OverUp is ⌈a / b⌉.
func (a Int) OverUp(b Int) Int { return a.Plus(b).Minus(one).Over(b) }

// Mod is a modulo b, at least 0.
func (a Int) Mod(b Int) Int { return Int{new(big.Int).Mod(a.big(), b.big())} }

// Permille is ⌊a · p / 1000⌋.
func (a Int) Permille(p uint64) Int { return a.Times(N(p)).Over(N(1000)) }

// Less reports whether a < b.
func (a Int) Less(b Int) bool { return a.big().Cmp(b.big()) < 0 }

// IsZero reports whether a is 0.
func (a Int) IsZero() bool { return a.big().Sign() == 0 }

// Uint64 is a as a machine word. It panics where it does not fit: the rules keep every number of the state below 2^64, or split it.
func (a Int) Uint64() uint64 {
	if !a.big().IsUint64() {
		panic("reference: " + a.String() + " does not fit 64 bits")
	}
	return a.big().Uint64()
}

// String is a in decimal digits.
func (a Int) String() string { return a.big().String() }

func least(a, b Int) Int {
	if b.Less(a) {
		return b
	}
	return a
}

func power2(n uint) Int { return Int{new(big.Int).Lsh(big.NewInt(1), n)} }

var (
	one       = N(1)
	two64     = power2(64)
	two128    = power2(128)
	maxSupply = power2(60)
)
