package deliveries

import (
	"context"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/pkg/program/termination"
)

const (
	// hidden stands for a password.
	hidden = "[hidden]"
	// minPasswordPart is the length from which a part of a password is hidden.
	minPasswordPart = 4
)

// fields are the fields of a delivery that stand for flags and variables.
var fields = map[string]string{
	"--accounts":            "accounts",
	"--asset":               "assets",
	"--from":                "from",
	"--on-loss":             "onLoss",
	"--post":                "url",
	"--post-ca-file":        "caSecret",
	"--schema":              "schema",
	"--secret-file":         "signingSecret",
	"--skip":                "skip",
	"--undone":              "undone",
	"PGSSLROOTCERT":         "caSecret",
	"POSNET_EXPORT_TO":      "databaseSecret",
	"POSNET_EXPORT_TO_FILE": "databaseSecret",
}

// authorityAdvice is how the message of a webhook ends that does not trust its receiver.
const authorityAdvice = "; spec.webhooks[].caSecret names the authority of the receiver's certificate"

// specPath is what precedes the name of a field of the delivery.
func (d *target) specPath() string { return "spec." + string(d.kind) + "s[]." }

// reportedProblem is the problem in the status of a running program, with advice that suits the owner of a network.
func reportedProblem(in *Input, d *target) string {
	var advice string
	switch code := d.report.ProblemCode; {
	case d.isUnauthorized():
		advice = signingAdvice(in, d)
	case d.kind == webhook && code == delivery.ProblemUnknownAuthority:
		advice = authorityAdvice
	case d.export != nil && code == delivery.ProblemNoDatabase:
		advice = databaseAdvice(d.export)
	}
	return companion.WithFields(companion.OneLine(d.report.Problem), d.specPath(), fields) + advice
}

// whyItCannotRun is the problem of a companion, with advice that suits the owner of a network.
func whyItCannotRun(in *Input, d *target) string {
	const lossManual = "; see docs/webhooks.md#after-a-loss"
	path := d.specPath()

	var advice string
	switch reason := d.state.Reason; {
	case reason.Code == termination.BlocksPruned:
		advice = adviceForOldBlocks(in, d, path)
	case reason.Code == termination.CursorLost:
		advice = "; after you have reconciled, declare it under a new name, with " + path + "from"
	case reason.Code == termination.Loss:
		advice = fmt.Sprintf("; then continue with %[1]sundone: %[2]d, or let a receiver that handles the notice do that with "+
			"%[1]sonLoss: %[3]s"+lossManual, path, reason.Height, v1alpha1.OnLossNotify)
	case reason.Code == termination.RepeatedLoss:
		advice = fmt.Sprintf("; %[1]sundone has acknowledged an earlier loss at that height, so remove it until this message "+
			"changes, and then continue with %[1]sundone: %[2]d"+lossManual, path, reason.Height)
	case reason.Code == termination.NoDatabase && d.export != nil:
		advice = databaseAdvice(d.export)
	}
	return d.state.ProblemWithFields(path, fields) + advice
}

func databaseAdvice(spec *v1alpha1.ExportSpec) string {
	return fmt.Sprintf("; check the database, and its URL in the key %q of Secret %s", databaseKey(spec), spec.DatabaseSecret)
}

func adviceForOldBlocks(in *Input, d *target, path string) string {
	first := "a later block"
	if in.FirstHeight > 0 {
		first = fmt.Sprintf("block %d, the oldest that a pod has,", in.FirstHeight)
	}
	ifBegun := "and a new schema"
	if d.kind == webhook {
		ifBegun = "and a new name"
	}
	return fmt.Sprintf("; to continue at %s without the entries before it, set %sfrom, %s if it has begun; "+
		"spec.storage.archives keeps all blocks from now on", first, path, ifBegun)
}

// hidePassword removes the password of an export's database from what was found. The exporter does not print it, but a
// mistyped URL can turn a part of it into the name of a host or a database.
func hidePassword(ctx context.Context, objects companion.Objects, d *target) {
	texts := []*string{&d.state.Problem, &d.state.Reason.Cause}
	if d.report != nil {
		texts = append(texts, &d.report.Problem)
	}
	texts = slices.DeleteFunc(texts, func(text *string) bool { return *text == "" })
	if d.kind != export || len(texts) == 0 {
		return
	}

	secret := &corev1.Secret{}
	_, err := objects.Get(ctx, string(d.export.DatabaseSecret), secret)
	for _, text := range texts {
		if err != nil {
			*text = err.Error()
			continue
		}
		for _, part := range passwordParts(string(secret.Data[databaseKey(d.export)])) {
			*text = strings.ReplaceAll(*text, part, hidden)
		}
	}
}

// passwords matches the password in a URL, even one with unescaped characters, and in a parameter.
var passwords = regexp.MustCompile(`://[^:]*:(.+)@|password\s*=\s*(?:'([^']*)|([^\s&]+))`)

// passwordParts returns the passwords of a connection string, and the parts into which a parser may split them. The
// longest come first.
func passwordParts(connection string) (parts []string) {
	isSeparator := func(r rune) bool { return strings.ContainsRune("@/?#:,&= ", r) }
	for _, match := range passwords.FindAllStringSubmatch(connection, -1) {
		password := strings.Join(match[1:], "") // only one group has matched
		parts = append(parts, password)
		if unescaped, err := url.PathUnescape(password); err == nil {
			parts = append(parts, unescaped)
		}
		parts = append(parts, strings.FieldsFunc(password, isSeparator)...)
	}

	parts = slices.DeleteFunc(parts, func(part string) bool { return len(part) < minPasswordPart })
	slices.SortStableFunc(parts, func(a, b string) int { return len(b) - len(a) })
	return parts
}
