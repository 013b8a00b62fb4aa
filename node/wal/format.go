package wal

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
)

const (
	magic   = "posnetwl"
	version = 1
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Offsets within the header block; its last four bytes are the CRC-32C of what is before them.
const (
	atVersion = 8
	atSlot    = 12
	atLabel   = 16 // one byte of length, then the label
	atCRC     = headerSize - 4
)

// encodeHeader returns the header block of a log with options o.
func encodeHeader(o *Options) []byte {
	b := make([]byte, headerSize)
	copy(b, magic)
	binary.BigEndian.PutUint32(b[atVersion:], version)
	binary.BigEndian.PutUint32(b[atSlot:], uint32(o.Slot))
	b[atLabel] = byte(len(o.Label))
	copy(b[atLabel+1:], o.Label)
	binary.BigEndian.PutUint32(b[atCRC:], crc32.Checksum(b[:atCRC], castagnoli))
	return b
}

// checkHeader refuses a file whose header block is not the one o would write.
func checkHeader(data []byte, o *Options) error {
	if len(data) < headerSize {
		return fmt.Errorf("%w: it has %d bytes, its header alone has %d", ErrCorrupt, len(data), headerSize)
	}
	if string(data[:len(magic)]) != magic {
		return fmt.Errorf("%w: it does not begin like a log", ErrVersion)
	}
	if v := binary.BigEndian.Uint32(data[atVersion:]); v != version {
		return fmt.Errorf("%w: version %d, this program knows version %d", ErrVersion, v, version)
	}
	if binary.BigEndian.Uint32(data[atCRC:]) != crc32.Checksum(data[:atCRC], castagnoli) {
		return fmt.Errorf("%w: wrong checksum of the header", ErrCorrupt)
	}
	if !bytes.Equal(data[:headerSize], encodeHeader(o)) {
		label := data[atLabel+1 : atLabel+1+min(int(data[atLabel]), 64)]
		return fmt.Errorf("%w: it is for %q with slots of %d bytes, wanted %q with %d", ErrVersion,
			label, binary.BigEndian.Uint32(data[atSlot:]), o.Label, o.Slot)
	}
	return nil
}

// Record is one entry of a log. Type 0 is reserved; the meaning of the others is the caller's.
type Record struct {
	Type byte
	Data []byte
}

// typeTruncate is the log's own record: forget all before. It is empty.
const typeTruncate = 0

// appendFrame appends the frame of a record that will lie at offset to dst.
func appendFrame(dst []byte, o *Options, typ byte, data []byte, offset, durable int64) []byte {
	var h [frameHeader]byte
	binary.BigEndian.PutUint32(h[4:], crc32.Checksum(data, castagnoli))
	binary.BigEndian.PutUint32(h[8:], uint32(len(data)))
	h[12] = typ
	binary.BigEndian.PutUint64(h[16:], uint64(offset))
	binary.BigEndian.PutUint64(h[24:], uint64(durable))
	binary.BigEndian.PutUint32(h[:], crc32.Checksum(h[4:], castagnoli))
	dst = append(append(dst, h[:]...), data...)
	return append(dst, make([]byte, o.frameSize(len(data))-frameHeader-int64(len(data)))...)
}

// parsedFrame is a frame found in a file.
type parsedFrame struct {
	typ     byte
	data    []byte // nil unless whole
	size    int64  // with padding
	durable int64
	whole   bool // the record's bytes are all there and right
}

// parseFrame looks for a frame at offset. It reports false if there is none with a right header; a right header whose
// record is cut off or wrong is reported with whole = false.
func parseFrame(file []byte, offset int64, o *Options) (parsedFrame, bool) {
	rest := file[offset:]
	if len(rest) < frameHeader || binary.BigEndian.Uint64(rest[16:]) != uint64(offset) ||
		binary.BigEndian.Uint32(rest) != crc32.Checksum(rest[4:frameHeader], castagnoli) {
		return parsedFrame{}, false
	}
	n := binary.BigEndian.Uint32(rest[8:])
	if uint64(n) > uint64(o.MaxRecord) || rest[13]|rest[14]|rest[15] != 0 {
		return parsedFrame{}, false
	}
	p := parsedFrame{typ: rest[12], size: o.frameSize(int(n)), durable: int64(binary.BigEndian.Uint64(rest[24:]))}
	if p.size > int64(len(rest)) {
		return p, true
	}
	data := rest[frameHeader : frameHeader+int(n)]
	if crc32.Checksum(data, castagnoli) == binary.BigEndian.Uint32(rest[4:]) && isZero(rest[frameHeader+int(n):p.size]) {
		p.data, p.whole = data, true
	}
	return p, true
}

// isZero reports whether b has zeros only. Counting is much faster than a loop, and most of a file is not in use yet.
func isZero(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }
