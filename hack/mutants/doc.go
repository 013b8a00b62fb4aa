// Mutants are mutation tests: they plant a bug and ask the tests to find it.
//
// A safety test that has never failed proves little. So there is a table of bugs that an expert would fear (a quorum of exactly two thirds, a
// lock forgotten in a restart, a signature given before it is on disk), each under the promise of SECURITY.md that it breaks. For every
// row this program compiles the changed file in the place of the real one (go test -overlay: neither the tree nor any shipped binary ever
// holds the bug), runs the tests that ought to notice, and names the first that failed:
//
//	make mutants                               all of them; exit code 1 if one survives or does not fit
//	go run ./hack/mutants -list                what is planted and where, without running a test: shows in a second which rows do not fit
//	go run ./hack/mutants -run lock -v         those whose id or promise matches, with the output of the test that noticed
//	go run ./hack/mutants -run ^v3-            those of protocol version 3 (or ^v4-), each judged by a few tests
//	go run ./hack/mutants -run ^recovery-      the rules of a recovery, each judged by simulated disasters
//	go run ./hack/mutants -run lock -sim 300   seeds 1 to 300 of the simulator judge, instead of tests
//
// The whole table runs every night (.github/workflows/nightly.yml, which keeps the report as an artefact). make test checks
// only that every row fits, so a change that leaves a row behind must mend it.
//
// A kill counts only if the tests pass without the bug: each package is run once unmutated before it may judge.
//
// # Adding a row, and mending one
//
// A row names a package, perhaps with a function in it, and two pieces of Go: a pattern and what takes its place. The pattern is compared with
// the syntax tree, so that layout and comments do not matter. In it
//
//   - a single lower-case letter stands for any expression, the name behind a dot included, and for the same one everywhere;
//   - f(a...) stands for a call with any arguments, and a block { a } for any block.
//
// In the replacement the letters stand for what they matched, and "it" for all of it. The pattern must match exactly once. So
//
//	Bug{"half-is-enough", "node/stake", `3*a > 2*b`, `2*a > b`, "A simple majority is a quorum: ..."}
//
// still fits when Quorum moves to another file or its parameters get other names. Write letters for whatever is not exported, and name a
// function only where the pattern alone is found more than once. When a row no longer fits, -list says so and where it looked.
//
// A mutant that survives shows a hole in the tests: add one that names the rule, in the package that the rule belongs to.
package main
