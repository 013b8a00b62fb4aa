//go:build !linux

package listen

import "net"

// limitUnsent does nothing: only Linux charges the buffers of connections to a container.
func limitUnsent(net.Conn) {}
