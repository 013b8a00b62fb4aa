package textfile

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
)

// StrictJSON is [json.Unmarshal], but refuses what that would drop: an unknown key, or the first value of a repeated one.
// So a person who reads the file sees the same values as the program. A syntax error names its line.
func StrictJSON(b []byte, v any) error {
	err := jsonv2.Unmarshal(b, v, json.DefaultOptionsV1(), jsonv2.RejectUnknownMembers(true), jsontext.AllowDuplicateNames(false))
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w", line(b, syntax.Offset), err)
	}
	return err
}
