package scripts_test

import (
	"regexp"
	"testing"
)

// By default, npm 12 installs neither from the URL of an archive nor from git.
func TestTheDocumentedInstallationsWorkWithNpm12(t *testing.T) {
	t.Parallel()
	remote := regexp.MustCompile(`npm install (@DOWNLOAD@|https?:)\S*`)
	fromGit := regexp.MustCompile(`npm install git\+`)
	allowed := regexp.MustCompile(`echo allow-git=root >>\.npmrc(\n| && )npm install git\+`)

	for _, file := range []string{"hack/release/install.md", "clients/typescript/README.md"} {
		text := read(t, repository+"/"+file)
		if found := remote.FindString(text); found != "" {
			t.Errorf("%s has %q: download the file first", file, found)
		}
		if len(fromGit.FindAllString(text, -1)) != len(allowed.FindAllString(text, -1)) {
			t.Errorf("%s installs from git without setting allow-git first", file)
		}
	}
}
