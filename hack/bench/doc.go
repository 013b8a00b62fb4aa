// Command bench has the benchmarks of posnet. 'bench help' lists them, and the README says how to use them. The packages
// payments, peak and startup describe their own methods.
//
// # The comparison with CometBFT
//
// 'bench chain' starts a network of posnet, and four of CometBFT: with its own transport and with libp2p, each without and
// with the verification of signatures. They take turns, and never run at once: real processes with real disks, all validators
// on loopback, on the same cores, under the same offered load. It prints a table with the median, the range and the ratio of
// each figure, a second one for the networks that verify and, as the last line, one JSON object of the medians.
//
// Each ratio divides by the transport whose median is better for CometBFT in that figure, and the table names it. A figure
// that only describes the run, such as the number of blocks, then has no ratio.
//
// # What is counted
//
// A transaction counts when it is in a block, and it is counted from the contents of the blocks, never from what was
// submitted. Throughput is of the measured window alone: the warm-up before it and what is still under way after it are
// left out. The time of a transaction runs from its sending to the moment the generator learns that the block with it is
// committed.
//
// # One round of one system
//
//	idle   200 transactions, each sent when the one before is committed
//	peak   as much as is taken (or --rate), for --warmup and then --duration
//	paced  half of the peak just measured, for as long again
//
// A p99 is set by the one or two longest stalls of a load. It varies severalfold between
// rounds in both systems, so only the median of several full rounds can be compared.
//
// Processor time and memory of the nodes are read from /proc while the load runs, disk from the blocks their directories
// occupy before and after it.
//
// # What the two do for a transaction
//
// They do not do the same, and the difference is in CometBFT's favour: its kvstore takes key=value pairs of 250
// bytes into a map in memory, without a state root. posnet's are signed transfers between accounts, each signature verified
// by every node, with state on disk and a root of it in every block. In the second table the kvstore also verifies a
// signature for each pair, and the other differences remain.
package main
