// Package snapshot lets a new node take over the state of a recent height from its peers instead of executing every block since the genesis
// (snapshot sync), and lets a node offer its state to others.
//
// Only one block is trusted, which the user names ([Trust]); what peers offer only tells where to ask. From there a [cursor] verifies headers
// up or down to the height of a snapshot. Its chunks are checked against a [Manifest] on arrival, and the manifest against the header's state
// root at the end. docs/protocol.md#15-peers has the format, docs/decisions/README.md#10-snapshots the reasons.
//
// Liars under any number of names cost time and never the join: see [Engine.checkProgress], [Engine.giveUp] and [Engine.chooseHeight].
//
// [Engine] decides everything and has no clock; [Join] gives it the real clock and real peers. What both have in common with catching up is in
// package fetch. [Source] is the side of the node that is asked.
//
// # What offering costs
//
// Nothing until a peer asks. Then the node pins its state with a snapshot of the database, at the next height that is a multiple of [Every] so
// that peers which are asked together pin the same one, or after two seconds at its tip. The manifest is computed when it is asked for, at half
// of the speed that one core would allow: about a second for a million accounts. Serving never waits for commits, nor they for it. At most
// [MaxPins] states are pinned, each for as long as peers ask for it; until then the disk keeps what later blocks overwrite. So a pin ends
// after an hour and a minute for each chunk, and on a nearly full disk after the hour.
package snapshot
