package plugin

import (
	"cmp"
	"slices"
	"strings"
)

// longMessage is the length in bytes from which a message is printed only once.
const longMessage = 60

// referToRepetitions replaces a long message by a reference wherever an earlier one has contained it. Conditions quote
// each other and the pods, and all pods may say the same.
func referToRepetitions(messages []*string) {
	var long []string
	for _, m := range messages {
		if len(*m) >= longMessage {
			long = append(long, *m)
		}
	}
	slices.SortFunc(long, func(a, b string) int { return cmp.Compare(len(b), len(a)) }) // a quote before its parts

	var printed string
	for _, m := range messages {
		for _, text := range long {
			if strings.Contains(printed, text) {
				*m = strings.ReplaceAll(*m, text, "see above")
			}
		}
		printed += *m + "\n"
	}
}

// shownMessages are the messages that the status command prints, in their order.
func (s *status) shownMessages(parts []part) (messages []*string) {
	for i, k := range s.Conditions {
		if s.shows(k) && s.showsMessage(k) {
			messages = append(messages, &s.Conditions[i].Message)
		}
	}
	if s.Restore != nil {
		messages = append(messages, &s.Restore.Message)
	}
	for i := range s.Validators {
		messages = append(messages, &s.Validators[i].Message)
	}
	for i := range parts {
		messages = append(messages, &parts[i].message)
	}
	return messages
}
