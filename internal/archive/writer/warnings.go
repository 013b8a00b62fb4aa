package writer

import (
	"slices"
	"time"
)

// lossWarningLife is how long a loss of objects is shown after it was noticed, so that it is seen although it was repaired.
const lossWarningLife = 24 * time.Hour

// warning is one of [progress.Status.Warnings].
type warning struct {
	event string // the message of its log line; a later warning of the same event replaces it
	text  string
	until time.Time
}

// warn shows a text in the status for some time. It logs the event unless that is shown already.
func (r *reporter) warn(event string, life time.Duration, text string) {
	next := warning{event: event, text: text, until: time.Now().Add(life)}

	r.mu.Lock()
	i := slices.IndexFunc(r.warnings, func(w warning) bool { return w.event == event })
	isShown := i >= 0 && time.Now().Before(r.warnings[i].until)
	if i >= 0 {
		r.warnings[i] = next
	} else {
		r.warnings = append(r.warnings, next)
	}
	r.mu.Unlock()

	if !isShown {
		r.log.Warn(event, "detail", text)
	}
}

func currentTexts(warnings []warning) (texts []string) {
	for _, w := range warnings {
		if time.Now().Before(w.until) {
			texts = append(texts, w.text)
		}
	}
	return texts
}

func coldWarning(object string) string {
	return "Objects are in cold storage, where no restore can read them. Remove the lifecycle rule that moves them, " +
		"thaw them, copy them to the standard class, and restart the writer. One of them is " + object + "."
}
