package node

import "time"

// meetingTime is how long after its start a node may not have met all its peers.
const meetingTime = time.Minute

// mayHashCursors reports whether cursors may name their block. Release 0.4.0 refuses such a cursor, and during a rolling
// update a client takes it there next.
func (c *chainNode) mayHashCursors(started time.Time) bool {
	v := c.reader.View()
	if v.Recoveries.Newest() != nil {
		return true // no such release follows a recovered chain
	}

	isMeetingPeers := time.Since(started) < meetingTime && v.Online < v.Set.Total()
	return !isMeetingPeers && !c.net.HasOldPeer()
}
