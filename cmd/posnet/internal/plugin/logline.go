package plugin

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// logLine is a line of a pod's log, as --output json writes it.
type logLine struct {
	Time time.Time `json:"time"`
	Pod  string    `json:"pod"`
	Log  any       `json:"log"` // a json.RawMessage, or a string if the line is not JSON
}

// asJSON is the line for --output json.
func (l logLine) asJSON() string {
	encoded, _ := json.Marshal(l) // Log is valid
	return terminal.JSON(string(encoded))
}

// asLogged is the line for a pipe: the pod's name, and what the node wrote.
func (l logLine) asLogged() string { return l.Pod + "  " + l.text() }

func (l logLine) text() string {
	if raw, ok := l.Log.(json.RawMessage); ok {
		return terminal.JSON(string(raw))
	}
	return terminal.Lines(fmt.Sprint(l.Log)) // a stack trace has tabs
}

// omittedKeys are shown in a column, or are the same in all lines.
var omittedKeys = []string{"timestamp", "status", "message", "service", "host", "dd.env", "dd.service", "dd.version"}

// asText is the line for a terminal: time, pod, level, message and attributes.
func (l logLine) asText() string {
	prefix := cli.Clock(l.Time, time.Now()) + "  " + l.Pod + "  "

	var record map[string]any
	decoder := json.NewDecoder(strings.NewReader(l.text()))
	decoder.UseNumber() // an amount must not pass through a float
	_, isJSON := l.Log.(json.RawMessage)
	if !isJSON || decoder.Decode(&record) != nil || record["message"] == nil {
		return prefix + l.text()
	}

	level, _ := record["status"].(string)
	words := []string{fmt.Sprintf("%-5s %v", strings.ToUpper(level), record["message"])}
	for _, key := range omittedKeys {
		delete(record, key)
	}
	number, _ := record["duration"].(json.Number)
	if nanoseconds, err := number.Int64(); err == nil {
		record["duration"] = time.Duration(nanoseconds).String()
	}
	words = append(words, attributes("", record)...)
	return prefix + terminal.Line(strings.Join(words, " "))
}

// attributes lists the members of an object as key=value, sorted by key. Nested keys are joined with dots.
func attributes(prefix string, object map[string]any) (words []string) {
	for _, key := range slices.Sorted(maps.Keys(object)) {
		switch value := object[key].(type) {
		case map[string]any:
			words = append(words, attributes(prefix+key+".", value)...)
		case string:
			if value == "" || strings.ContainsAny(value, ` ="`) {
				value = strconv.Quote(value)
			}
			words = append(words, prefix+key+"="+value)
		default:
			encoded, _ := json.Marshal(value) // it was decoded from JSON
			words = append(words, prefix+key+"="+string(encoded))
		}
	}
	return words
}
