package store

import "github.com/cockroachdb/pebble/v2"

// privateMark follows the format in the directory of a private chain. Releases up to 0.3.0 would serve that chain to
// anyone, and refuse a format of two bytes.
const privateMark = 'p'

// IsPrivate reports what [Store.MarkPrivate] has recorded last.
func (s *Store) IsPrivate() bool {
	s.write.Lock()
	defer s.write.Unlock()
	return s.private
}

// MarkPrivate records whether the chain is private, so that a copy of the directory says so too, and releases without
// private chains refuse it. It writes only a change, and fails with ErrNoSpace on a nearly full disk.
func (s *Store) MarkPrivate(private bool) error {
	s.write.Lock()
	defer s.write.Unlock()
	if err := s.usable(); err != nil {
		return err
	}
	if private == s.private {
		return nil
	}
	if _, ok := s.tip(); !ok {
		return ErrNoGenesis
	}
	if err := s.checkFreeSpace(MinFree); err != nil {
		return err
	}

	stored, err := get(s.db, formatKey) // it may be an older one, until the next commit
	if err != nil {
		return wrap("read the format", err)
	}
	b := newBatch(s.db, 64)
	b.set(formatKey, encodeFormat(stored[0], private, s.recovered))
	if err := s.finish(b, "record whether the chain is private", pebble.Sync); err != nil {
		return err
	}
	s.private = private
	return nil
}
