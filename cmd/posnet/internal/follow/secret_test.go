package follow

import (
	"strings"
	"testing"
)

func TestASecretInPlaceOfItsFileIsNotShown(t *testing.T) {
	t.Parallel()
	secret := secretOf("a")

	_, err := loadSecrets(secret)
	if err == nil || strings.Contains(err.Error(), secret) || !strings.Contains(err.Error(), "not the secret itself") {
		t.Errorf("got %v, want advice without the secret", err)
	}
}
