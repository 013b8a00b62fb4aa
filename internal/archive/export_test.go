package archive

const (
	MaxSealedBytes   = maxSealedBytes
	HeightsPerPrefix = heightsPerPrefix
)

func (k Keys) Seal(content []byte) ([]byte, error) { return k.seal(content) }

func (k Keys) Open(sealed []byte) ([]byte, error) {
	o, err := k.open(sealed)
	return o.content, err
}

// WithChecksum makes an unencrypted object of any frames.
func WithChecksum(frames []byte) []byte {
	return append(frames[:len(frames):len(frames)], trailerOf(frames)...)
}

func (a *Archive) SegmentOf(s Segment, content []byte) (*SegmentContent, error) {
	return a.decodeSegment(s, object{content: content})
}

func (a *Archive) StateOf(s *State, content []byte) (*State, error) {
	return a.decodeState(s.Genesis, s.Snapshot, content)
}
