package books

import (
	"context"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

const (
	// maxError is how much of a program's error a message has, in bytes. The rest of the message must fit in the status.
	maxError = 600
	// hidden stands for a password.
	hidden = "[hidden]"
	// minPasswordPart is the length from which a part of a password is hidden.
	minPasswordPart = 4
)

var (
	// oldBlocksAdvice is how an error ends if the nodes lack blocks. Its flags do not help here, since all pods are asked.
	oldBlocksAdvice = regexp.MustCompile(`;? ?ask another with --node.*`)
	// newCursorAdvice is how the error of a webhook ends whose cursor file is of no more use.
	newCursorAdvice = regexp.MustCompile(`begin with --from HEIGHT.*`)
	// noConnection matches the error of an export that cannot use the URL of its database.
	noConnection = regexp.MustCompile(`connect to the database|failed to connect to|POSNET_EXPORT_TO`)
	// flagName matches the name of a flag or a variable in an error.
	flagName = regexp.MustCompile(`--[a-z][-a-z]*|\b(POSNET_EXPORT_TO(_FILE)?|PGSSLROOTCERT)\b`)
)

// fields are the fields of an entry that stand for flags and variables.
var fields = map[string]string{
	"--accounts":            "accounts",
	"--asset":               "assets",
	"--from":                "from",
	"--post":                "url",
	"--post-ca-file":        "caSecret",
	"--schema":              "schema",
	"--secret-file":         "signingSecret",
	"--skip":                "skip",
	"PGSSLROOTCERT":         "caSecret",
	"POSNET_EXPORT_TO":      "databaseSecret",
	"POSNET_EXPORT_TO_FILE": "databaseSecret",
}

// withFields rewrites the error of a program for the owner of a network, who sets fields and not flags.
func withFields(in *Input, e *entry, message string) string {
	if strings.Contains(message, "unknown flag") {
		return clip(message) // the image is too old, and no field has to change
	}
	message = oneLine(message)
	path := "spec." + string(e.kind) + "s[]."

	var advice string
	switch {
	case oldBlocksAdvice.MatchString(message):
		message, advice = oldBlocksAdvice.ReplaceAllString(message, ""), adviceForOldBlocks(in, e, path)
	case newCursorAdvice.MatchString(message):
		message, advice = newCursorAdvice.ReplaceAllString(message, ""), "declare it under a new name, with "+path+"from"
	case e.export != nil && noConnection.MatchString(message):
		advice = fmt.Sprintf("; check the database, and its URL in the key %q of Secret %s", databaseKey(e.export), e.export.DatabaseSecret)
	case e.kind == webhook && strings.Contains(message, "unknown authority") && !strings.Contains(message, "--post-ca-file"):
		advice = "; " + path + "caSecret names the authority of the receiver's certificate"
	}

	message = flagName.ReplaceAllStringFunc(message, func(flag string) string {
		if field, known := fields[flag]; known {
			return path + field
		}
		return flag
	})
	return clip(strings.TrimPrefix(message, "posnet: ")) + advice
}

func adviceForOldBlocks(in *Input, e *entry, path string) string {
	first := "a later block"
	if in.FirstHeight > 0 {
		first = fmt.Sprintf("block %d, the oldest that a pod has,", in.FirstHeight)
	}
	ifBegun := "and a new schema"
	if e.kind == webhook {
		ifBegun = "and a new name"
	}
	return fmt.Sprintf("; to continue at %s without the entries before it, set %sfrom, %s if it has begun; "+
		"spec.storage.archives keeps all blocks from now on", first, path, ifBegun)
}

// oneLine joins the lines of an error, without those that repeat the one before. A database driver writes one for each attempt.
func oneLine(message string) string {
	lines := slices.Compact(strings.Split(message, "\n"))
	return strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
}

func clip(message string) string {
	if len(message) <= maxError {
		return message
	}
	return strings.ToValidUTF8(message[:maxError], "") + "…"
}

// hidePassword removes the password of an export's database from what was found. The exporter does not print it, but a
// mistyped URL can turn a part of it into the name of a host or a database.
func hidePassword(ctx context.Context, objects Objects, e *entry) {
	texts := []*string{&e.state.Problem}
	if e.report != nil {
		texts = append(texts, &e.report.Problem)
	}
	texts = slices.DeleteFunc(texts, func(text *string) bool { return *text == "" })
	if e.kind != export || len(texts) == 0 {
		return
	}

	secret := &corev1.Secret{}
	_, err := objects.Get(ctx, string(e.export.DatabaseSecret), secret)
	for _, text := range texts {
		if err != nil {
			*text = err.Error()
			continue
		}
		for _, part := range passwordParts(string(secret.Data[databaseKey(e.export)])) {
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
