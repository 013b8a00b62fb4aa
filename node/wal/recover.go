package wal

import (
	"bytes"
	"fmt"
	"io"
	"slices"
)

// Records reads back what opening the log now would recover, synced or not, so that the owner of a full log can keep what it still needs, with
// Rotate. It takes as much memory as the log has bytes. Its errors leave the log as it was.
func (l *Log) Records() ([]Record, error) {
	if l.err != nil {
		return nil, l.err
	}
	data := make([]byte, l.end)
	if _, err := io.ReadFull(io.NewSectionReader(l.file, 0, l.end), data); err != nil {
		return nil, fmt.Errorf("read log %s: %w", l.path, err)
	}
	recs, end, _, err := scan(data, &l.o)
	if err == nil && end != l.end {
		err = fmt.Errorf("%w: the record at offset %d is not what was written", ErrCorrupt, end)
	}
	if err != nil {
		return nil, fmt.Errorf("read log %s: %w", l.path, err)
	}
	return recs, nil
}

// scan reads the contents of a log: its records, the offset where they end and the next goes, and how many bytes of a torn tail
// follow. Records share file's memory.
func scan(file []byte, o *Options) (recs []Record, end, torn int64, err error) {
	if err := checkHeader(file, o); err != nil {
		return nil, 0, 0, err
	}
	end = headerSize
	for end < int64(len(file)) {
		frame, ok := parseFrame(file, end, o)
		if !ok || !frame.whole {
			break
		}
		switch {
		case frame.typ != typeTruncate:
			recs = append(recs, Record{Type: frame.typ, Data: slices.Clip(frame.data)})
		case len(frame.data) > 0:
			return nil, 0, 0, fmt.Errorf("%w: the truncate record at offset %d is not empty", ErrCorrupt, end)
		default:
			recs = nil
		}
		end += frame.size
	}
	if torn, err = checkTail(file, end, o); err != nil {
		return nil, 0, 0, err
	}
	return recs, end, torn, nil
}

// checkTail classifies the bytes behind the last good record: zeros (0, nil), a torn tail (its length, nil), or damage.
func checkTail(file []byte, end int64, o *Options) (torn int64, err error) {
	if isZero(file[end:]) {
		return 0, nil
	}
	last := int64(len(bytes.TrimRight(file, "\x00")))
	for at := end; at < last; at += o.step() {
		frame, ok := parseFrame(file, at, o)
		if ok && frame.durable > end {
			return 0, fmt.Errorf("%w: the record at offset %d is wrong although it was durable when the one at %d was written",
				ErrCorrupt, end, at)
		}
		if o.Slot != 0 && !(ok && frame.whole) && !isZero(file[at:min(at+o.step(), int64(len(file)))]) {
			return 0, fmt.Errorf("%w: the bytes at offset %d are no record and no crash leaves such", ErrCorrupt, at)
		}
	}
	return last - end, nil
}
