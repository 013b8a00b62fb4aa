// Package process runs real posnet processes on loopback for tests.
//
// A [Network] is a new chain whose nodes end with the test. A [Node] is one `posnet node`, which a test can kill, pause
// and restart; it also works without a test, as in TestMain. [StartDevnet] runs `posnet devnet`, and [Command] any other
// program. [Ports] finds ports that no other test uses. Starting processes needs Unix.
package process
