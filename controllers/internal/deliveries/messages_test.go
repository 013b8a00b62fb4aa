package deliveries

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/pkg/program/termination"
)

func TestErrorsNameFieldsInsteadOfFlags(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		kind        kind
		error, want string
	}{
		{export, "posnet: it begins at block 1; choose another --schema", "it begins at block 1; choose another spec.exports[].schema"},
		{export, "connect:\n\tdb: refused\n\tdb: refused\n\tother: denied", "connect: db: refused other: denied"},
		{export, "POSNET_EXPORT_TO_FILE: it is empty", "spec.exports[].databaseSecret: it is empty"},
		{webhook, "--post-ca-file: no certificate for xn--bcher-kva", "spec.webhooks[].caSecret: no certificate for xn--bcher-kva"},
		{export, "connect to the database; ask another with --node", "connect to the database; ask another with --node"},
	} {
		if got := whyItCannotRun(&Input{}, &target{kind: x.kind, state: companion.State{Problem: x.error}}); got != x.want {
			t.Errorf("%q becomes %q, want %q", x.error, got, x.want)
		}
	}
}

func TestTheAdviceForAProgramThatHasEndedFollowsItsCode(t *testing.T) {
	t.Parallel()
	const (
		anExport = `exports: [{name: books, databaseSecret: db}]`
		aWebhook = `webhooks: [{name: erp}]`
	)
	for _, x := range []struct{ spec, code, want string }{
		{anExport, termination.BlocksPruned, "block 40"},
		{anExport, termination.NoDatabase, "Secret db"},
		{aWebhook, termination.BlocksPruned, "spec.webhooks[].from"},
		{aWebhook, termination.CursorLost, "spec.webhooks[].from"},
		{aWebhook, termination.Loss, "spec.webhooks[].undone: 22"},
		{aWebhook, termination.Loss, "spec.webhooks[].onLoss: Notify"},
		{aWebhook, termination.RepeatedLoss, "spec.webhooks[].undone: 22"},
		{aWebhook, "of_a_later_release", "the cause"},
	} {
		in := &Input{Network: network(t, x.spec), FirstHeight: 40}
		d := declared(in)[0]
		d.state = companion.State{Problem: "the cause; try --node",
			Reason: termination.Reason{Code: x.code, Cause: "the cause", Height: 22}}
		if got := whyItCannotRun(in, d); !strings.HasPrefix(got, "the cause") || !strings.Contains(got, x.want) || strings.Contains(got, "--") {
			t.Errorf("with the code %s, the message is %q, want %q and no flag", x.code, got, x.want)
		}
	}
}

func TestAFlagThatTheImageLacksKeepsItsName(t *testing.T) {
	t.Parallel()
	state := companion.State{Problem: "--skip", Reason: termination.Reason{Code: termination.UnknownUsage}}
	if got := whyItCannotRun(&Input{}, &target{kind: webhook, state: state}); got != "--skip" {
		t.Errorf("the message is %q", got)
	}
}

func TestTheAdviceForARunningProgramFollowsTheCodeOfItsProblem(t *testing.T) {
	t.Parallel()
	const (
		anExport = `exports: [{name: books, databaseSecret: db}]`
		aWebhook = `webhooks: [{name: erp, signingSecret: signing}]`
		problem  = "connect to the database: unknown authority: the response is 401" // words that decide nothing
	)
	for _, x := range []struct{ spec, code, advice string }{
		{anExport, delivery.ProblemNoDatabase, `; check the database, and its URL in the key "uri" of Secret db`},
		{anExport, delivery.ProblemOther, ""},
		{aWebhook, delivery.ProblemUnknownAuthority, authorityAdvice},
		{aWebhook, delivery.ProblemOther, ""},
	} {
		in := &Input{Network: network(t, x.spec)}
		d := declared(in)[0]
		d.report = &delivery.Status{Problem: problem, ProblemCode: x.code}
		if got := reportedProblem(in, d); got != problem+x.advice {
			t.Errorf("with the code %s, the message is %q, want the advice %q", x.code, got, x.advice)
		}
	}
}

func TestEveryFormOfAPasswordIsFound(t *testing.T) {
	t.Parallel()
	for connection, want := range map[string]string{
		"postgres://books:hunter22@db/books":          "hunter22",
		"postgres://books:hunter%2F22@db/books":       "hunter/22",
		"postgres://books:hun@ter22#x@db/books":       "ter22",
		"postgres://db/books?password=hunter22&a=b":   "hunter22",
		"host=db password = 'hunter 22' dbname=books": "hunter 22",
	} {
		if parts := passwordParts(connection); !slices.Contains(parts, want) || slices.Contains(parts, "books") {
			t.Errorf("%s has the parts %q, want %q", connection, parts, want)
		}
	}
}
