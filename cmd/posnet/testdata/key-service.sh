#!/usr/bin/env bash
# Stands in for the command line of the key service whose name it has. It knows only the commands of docs/approvals.md,
# signs with OpenSSL, and prints the formats that the service documents.
set -euo pipefail

name="$(basename "$0")"
args=("$@")

# value FLAG prints the argument behind a flag.
value() {
  local i
  for i in "${!args[@]}"; do
    if [[ "${args[i]}" == "$1" ]]; then
      echo "${args[i + 1]}"
      return
    fi
  done
  return 1
}

create() { openssl genpkey -algorithm ed25519 -out "$name.$1.key"; }
public() { openssl pkey -in "$name.$1.key" -pubout -outform "$2"; }
sign() { openssl pkeyutl -sign -rawin -inkey "$name.$1.key" -in "$2"; }
encode() { openssl base64 -A; }

# vault_sign VERSION signs the base64 on standard input.
vault_sign() {
  tr -d '\n' | openssl base64 -d -A >vault.message
  printf 'vault:v%s:%s' "$1" "$(sign "$1" vault.message | encode)"
}

case "$name $*" in
  "aws kms create-key --key-spec ECC_NIST_EDWARDS25519 --key-usage SIGN_VERIFY --query KeyMetadata.KeyId --output text")
    create 1
    echo 1
    ;;
  "aws kms get-public-key --key-id 1 --query PublicKey --output text")
    public 1 DER | encode
    echo
    ;;
  "aws kms sign --key-id 1 --signing-algorithm ED25519_SHA_512 --message-type RAW --message fileb://"*" --query Signature --output text")
    message="$(value --message)"
    sign 1 "${message#fileb://}" | encode
    echo
    ;;

  "gcloud kms keys create "*" --purpose asymmetric-signing --default-algorithm ec-sign-ed25519") create 1 ;;
  "gcloud kms keys versions get-public-key 1 "*) public 1 PEM >"$(value --output-file)" ;;
  "gcloud kms asymmetric-sign --version 1 "*" --signature-file -") sign 1 "$(value --input-file)" ;;

  "vault write transit/keys/payments type=ed25519") create 1 ;;
  "vault write -f transit/keys/payments/rotate") create 2 ;;
  "vault read -format=json transit/keys/payments")
    printf '{"data": {"keys": {"1": {"name": "ed25519", "public_key": "%s"}}}}\n' "$(public 1 DER | tail -c 32 | encode)"
    ;;
  "vault write -field=signature transit/sign/payments key_version=1 input=-") vault_sign 1 ;;
  "vault write -field=signature transit/sign/payments input=-") vault_sign 2 ;;

  "pkcs11-tool "*" --keypairgen --key-type EC:edwards25519 "*) create 1 ;;
  "pkcs11-tool "*" --read-object --type pubkey "*) public 1 DER ;;
  "pkcs11-tool "*" --sign --mechanism EDDSA "*) sign 1 "$(value --input-file)" ;;

  *)
    echo "the stand-in for $name does not know this command: $*" >&2
    exit 2
    ;;
esac
