// Package ageing tests with real processes that a chain can still be proven, restored and audited when all of its keys
// and volumes have been replaced.
//
// Four owners run a validator each, which keeps only the newest 100 blocks. In each of ten "years":
//
//   - The nodes restart, and the backup gets a new key. A customer pays, and the owners pay each other with an asset.
//   - All nodes prune the blocks of the year before.
//   - One owner replaces its validator by a successor that joins by snapshot, and deletes the old volume. Its treasury
//     and the issuer get new keys. In two years the owner leaves instead, and hands over to a newcomer.
//   - The books are closed just before a payment. The closing list is made with that year's backup key alone.
//
// In the end no original key can sign, and no original volume exists. Retired backup keys stay in a safe, as the manual
// advises. The test then notarises, verifies a balance at each node, checks the first year's proof, and restores with
// the newest key alone. It compares all ten closing lists with package node/ledger/reference, which has replayed each block.
// With the keys in the safe, it computes the first and the last list again from the genesis.
//
// Only transactions make blocks, so a slow machine neither prunes nor closes at another point.
//
// `make ageing-test` runs the test, and `make test-all` includes it. It is skipped with -short, and without POSNET.
//
//	POSNET  the absolute path of the program under test
package ageing
