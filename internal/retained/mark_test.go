package retained

import "testing"

func FuzzParse(f *testing.F) {
	f.Add(`{"role":"validator","network":"web","claim":"data-web-0","namespaces":["shop"],"treasury":"t","chain":"c",` +
		`"validator":"v","inSet":true,"recoveries":["r1","r2"],"adopted":"2027-01-02T00:00:00Z","since":"2027-01-01T00:00:00Z"}`)
	f.Add(`{"role":"backup","claim":"books"}`)
	f.Add(`{"role":"backup","claim":"books","since":"2027-01-01T00:00:00+24:00"}`)
	f.Add(`{"role":"desk"}`)
	f.Add(`{"role":`)
	f.Fuzz(func(t *testing.T, text string) {
		mark := Parse(map[string]string{Annotation: text})
		if mark == nil {
			return
		}
		if mark.Role == "" || mark.Claim == "" {
			t.Errorf("a mark without a role or a claim is accepted: %s", text)
		}

		written := mark.String()
		if again := Parse(map[string]string{Annotation: written}); again == nil || again.String() != written {
			t.Errorf("the mark %s is another after it is written and read: %q", text, written)
		}
	})
}
