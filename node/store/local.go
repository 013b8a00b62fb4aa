package store

import "github.com/cockroachdb/pebble/v2"

// SetLocal writes a node-local record that belongs to no block. A crash leaves the old value or the new one. It fails with
// ErrNoSpace on a nearly full disk.
func (s *Store) SetLocal(record KV) error {
	s.write.Lock()
	defer s.write.Unlock()
	if err := s.usable(); err != nil {
		return err
	}
	tip, ok := s.tip()
	if !ok {
		return ErrNoGenesis
	}
	if err := s.checkFreeSpace(MinFree + uint64(len(record.Value))); err != nil {
		return err
	}

	records := []KV{record}
	b := newBatch(s.db, 64+len(record.Value))
	b.state(records)
	if err := s.finish(b, "store a node-local record", pebble.Sync); err != nil {
		return err
	}
	s.publishChanges(tip, nil, nil, records)
	return nil
}
