// Package gossip connects a node with its peers: it finds them, and carries everything that nodes send each other.
//
// # Parts
//
// [Network] owns the libp2p host and a link for each connected peer, over which it runs the protocols below. Three parts
// decide who these peers are. None of them has the Network: [New] hands each what it needs.
//
//	part        decides                                    is                   needs
//	discovery   which addresses are dialled, and when      discovery, dialer    discoveryConfig
//	admission   who may connect, and who is banned         internal/admission   the fields of admission.Gate
//	relaying    which circuits are carried, and how fast   internal/relay       relay.Config
//
// Discovery dials through relays, and both ask admission. Admission depends on neither.
//
// # Protocols
//
//	consensus frames   one long-lived stream each way between every two nodes; queued, never blocking    /consensus/3
//	transactions       gossipsub, several to a message; lost ones are found by comparing pools           /mesh/1, /pool/1
//	blocks             request and response, for lagging nodes                                           /blocks/1
//	peers              request and response: the addresses of other peers                                /peers/1
//	snapshots          request and response, for snapshot sync                           /snapshot/1, /headers/1
//	first height       request and response: the oldest block that the peer still has                    /base/1
//	claims             request: the sender's owner and addresses, again when they change                 /claims/1
//	guests             request: the sender's privacy and guests, again when they change                  /guests/1
//	circuits           a connection of two peers that cannot dial each other, through a third            /relay/1, /relayed/1
//
// All run over libp2p: TCP or QUIC, TLS or Noise, so that a peer id is proven and nothing in between can read or change
// anything. Every protocol id carries the genesis hash, so nodes of two networks have no protocol in common and disconnect.
//
// Votes and proposals take streams of their own, not gossipsub: a validator is one hop from every other, nothing waits for
// a heartbeat, and a lost frame is sent again after the next exchange of vote states. A frame is
//
//	uvarint n ‖ kind (1 byte) ‖ payload (n-1 bytes)
//
// and the first one of a stream carries the sender's process id: 8 random bytes, drawn when its process started. By it peers
// notice a restart, and close connections to the process that is gone.
//
// A node sends the transactions of its clients to all its peers. These relay them to some of theirs, unless all nodes
// hear each other: see clique.go. A node cannot decide that for each pair of peers, because gossipsub relays a
// message to its whole mesh or not at all.
//
// # Discovery
//
// Seeds are host names of the API. Every second while peers are missing, else every five, each is resolved to all its
// addresses; GET /api/v1/node there (with a size limit and a timeout) returns the peer id and port to dial. A seed may also be the
// port for peers with a peer id. Earlier peers, which are kept over a restart, and those that other peers report are dialled too,
// and reached through a relay if that fails. A node dials as soon as it starts: after its address has changed it
// reconnects in moments, however long a name service keeps the old one. Where all nodes may change theirs at the same time,
// there is the service: one address behind which any node answers with its own addresses.
//
// # Private chains
//
// With [Config.Privacy], the roster judges each peer as a member, a guest or a stranger. A stranger receives nothing of the
// chain. That is checked where data leaves, so it does not depend on when a connection closes:
//
//	frames         Network.queue
//	answers        serve, and admittedWriter for each part of a long answer
//	transactions   meshStream and Network.comparePool; mesh.inspect drops those that a stranger sends
//	circuits       relay.Config.Serves, for both ends and each buffer
//
// The gate refuses a stranger unless this node needs it (Network.mayConnect): it is a seed, it carries a circuit of this
// node, or this node is searching. The node then takes its frames and fetches from it, as votes and blocks prove
// themselves. So the most advanced node admits every validator that the next block needs, and these accept it however old
// their state is. A searching node passes on no transactions, because its state may admit former members.
//
// A new protocol needs a row in the test that a stranger receives nothing, which fails without one.
//
// A new node that may be meant to be private takes nothing from private peers: see undecided.go.
//
// # Everything a peer sends is hostile
//
// Sizes are capped before memory is allocated, and memory grows only with what arrived. Every read and write ends when its bytes
// stop, except the wait for the next frame. Queues are bounded in items and bytes, requests in rate and number. A peer that sends
// too fast is read more slowly; one that reads too slowly loses frames from its own queue only. Payloads are verified by the
// packages that receive them. Offences are recorded by peer id and ban it for some minutes; as new peer ids cost nothing,
// bans only reduce noise, and the protection is in the bounds.
//
// The callbacks of [Config] (OnFrame, OnPeer, Admit) must return at once. Close ends every goroutine.
package gossip
