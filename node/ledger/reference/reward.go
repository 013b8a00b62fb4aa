package reference

// reward mints what the block at hand may, and returns the part of its income that is not fees: section 12.
func (b *Ledger) reward() Int {
	blockReward := N(b.Params.BlockReward)
	if b.Version < 3 {
		return b.mint(blockReward)
	}

	full := blockReward.Times(N(1000))
	if b.Pot.Less(full) {
		due := blockReward.Times(N(b.periods))
		b.Pot = b.Pot.Plus(b.mint(least(due, full.Minus(b.Pot))))
	}

	share := b.Pot.Over(N(1000))
	b.Pot = b.Pot.Minus(share)
	return share
}

// mint raises the supply by an amount, or up to the maximum, and returns by how much.
func (b *Ledger) mint(amount Int) Int {
	minted := least(amount, maxSupply.Minus(b.Supply))
	b.Supply = b.Supply.Plus(minted)
	return minted
}
