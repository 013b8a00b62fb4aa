package deliveries

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/service/delivery"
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
		{webhook, "x509: certificate signed by unknown authority", "spec.webhooks[].caSecret names the authority"},
		{webhook, "pruned; ask another with --node: an archive pod", "pruned; to continue at block 40, the oldest that a pod has,"},
		{webhook, "reconciled, begin with --from HEIGHT and a new cursor file", "reconciled, declare it under a new name"},
		{webhook, "then continue with --undone 22, or", "then continue with spec.webhooks[].undone: 22, or"},
		{webhook, "with --undone 22, or do that with --on-loss notify", "do that with spec.webhooks[].onLoss: Notify"},
		{webhook, "the image is too old (posnet: unknown flag: --skip)", "unknown flag: --skip"},
	} {
		if got := withFields(&Input{FirstHeight: 40}, &target{kind: x.kind}, x.error); !strings.Contains(got, x.want) {
			t.Errorf("%q becomes %q, want %q", x.error, got, x.want)
		}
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
