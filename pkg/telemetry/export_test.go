package telemetry

// BoundRing makes the ring smaller than those of programs.
func (l *Logging) BoundRing(lines, size int) { l.Ring.maxLines, l.Ring.maxSize = lines, size }
