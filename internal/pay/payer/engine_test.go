package payer

import "testing"

func TestThePrintedCommandContinuesAPaymentWhateverItsName(t *testing.T) {
	t.Parallel()
	e := &Engine{config: Config{Outbox: Outbox{Dir: "my box"}}}
	for name, want := range map[string]string{
		"invoice 4711": "posnet tx resume --wait --outbox 'my box' 'invoice 4711'",
		"it's":         `posnet tx resume --wait --outbox 'my box' 'it'\''s'`,
		"-1":           "posnet tx resume --wait --outbox 'my box' -- -1",
	} {
		if got := e.ResumeCommand(name); got != want {
			t.Errorf("%s is continued with\n%s, want\n%s", name, got, want)
		}
	}
}
