package store

import "github.com/cockroachdb/pebble/v2"

// recoveredMark follows the format in a directory that has adopted a recovery. Releases up to 0.4.0 would vote on the
// halted chain again.
const recoveredMark = 'r'

// Recoveries returns what [Store.SetRecoveries] wrote last, or nil.
func (s *Store) Recoveries() ([]byte, error) {
	s.write.Lock()
	defer s.write.Unlock()
	if err := s.usable(); err != nil {
		return nil, err
	}
	records, err := find(s.db, recoveriesKey)
	return records, wrap("read the adopted recoveries", err)
}

// SetRecoveries stores the adopted recovery records, and makes releases without recoveries refuse the directory. A crash
// leaves both or neither. It fails with ErrNoSpace on a nearly full disk.
func (s *Store) SetRecoveries(records []byte) error {
	s.write.Lock()
	defer s.write.Unlock()
	if err := s.usable(); err != nil {
		return err
	}
	if _, ok := s.tip(); !ok {
		return ErrNoGenesis
	}
	if err := s.checkFreeSpace(MinFree + uint64(len(records))); err != nil {
		return err
	}

	stored, err := get(s.db, formatKey) // it may be an older one, until the next commit
	if err != nil {
		return wrap("read the format", err)
	}
	b := newBatch(s.db, 64+len(records))
	b.set(formatKey, encodeFormat(stored[0], s.private, true))
	b.set(recoveriesKey, records)
	if err := s.finish(b, "store the adopted recoveries", pebble.Sync); err != nil {
		return err
	}
	s.recovered = true
	return nil
}
