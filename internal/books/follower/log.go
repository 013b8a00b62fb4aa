package follower

import "github.com/posnet/posnet/pkg/telemetry"

// Logger writes each event as a record, and can also show it to a person as a sentence.
type Logger struct {
	*telemetry.Logging
	// ShowWarning and ShowNote get the sentences. They may be nil.
	ShowWarning, ShowNote func(sentence string)
}

// warn writes a warning. The event is the message of its record, and the sentence is complete without it.
func (l *Logger) warn(event, sentence string) {
	l.Logger.Warn(event, "detail", sentence)
	if l.ShowWarning != nil {
		l.ShowWarning(sentence)
	}
}

// note is like [Logger.warn], for what needs no attention.
func (l *Logger) note(event, sentence string) {
	l.Logger.Info(event, "detail", sentence)
	if l.ShowNote != nil {
		l.ShowNote(sentence)
	}
}
