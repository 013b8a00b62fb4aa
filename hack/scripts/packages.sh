#!/usr/bin/env bash
# Installs the system packages that the tests need and this machine lacks. It does nothing unless this is root on Debian or Ubuntu.
# This is the only list: test.sh, .ci/run and the workflows all call it.
#   packages.sh       for make test
#   packages.sh e2e   also for make e2e and make machines-test
#   packages.sh all   also for make test-all
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# A package, a program that shows that it is there, and the first run that needs it. Outside CI, make test skips the tests
# that need a package of the run ci.
PACKAGES="
openssl           openssl                  test
jq                jq                       test
curl              curl                     test
postgresql        initdb                   test
chromium          ${CHROMIUM:-chromium}    ci
softhsm2          softhsm2-util            ci
opensc            pkcs11-tool              ci
pgbouncer         pgbouncer                e2e
libreoffice-calc  localc                   all
firefox-esr       ${FIREFOX:-firefox-esr}  all
"

case "${1:-test}" in
  test) runs="test" ;;
  e2e) runs="test e2e" ;;
  all) runs="test ci e2e all" ;;
  *) die "usage: packages.sh [e2e|all]" ;;
esac
if [[ -n "${CI:-}" ]]; then runs="$runs ci"; fi
can_apt_install || exit 0

PATH="$PATH:$SERVERS_PATH"
missing=()
while read -r package program run; do
  if [[ -n "$package" && " $runs " == *" $run "* ]] && ! have "$program"; then missing+=("$package"); fi
done <<<"$PACKAGES"
((${#missing[@]})) || exit 0
apt_install "${missing[@]}"

# The tests start their own servers.
for package in "${missing[@]}"; do
  if [[ "$package" == postgresql || "$package" == pgbouncer ]]; then
    service "$package" stop >&2
    update-rc.d "$package" disable >&2
  fi
done
