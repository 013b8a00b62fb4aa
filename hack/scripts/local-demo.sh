#!/usr/bin/env bash
# Runs `posnet devnet --demo` in the background, for `make up` on a machine without a cluster.
#   local-demo.sh start       starts or restarts it, waits for its payments, and prints them. FLAGS are passed to posnet devnet
#   local-demo.sh stop        ends its processes, if they run
#   local-demo.sh remove      also deletes the directory demo, if start has created it
#   local-demo.sh is_running  succeeds if it runs
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

STATE=.localkube/local-demo
# The last line that posnet devnet prints at its start. It does not apply to a process in the background.
READY='^Ctrl-C stops the network'

is_running() { [[ -f "$STATE/pid" ]] && runs "$(cat "$STATE/pid")" "posnet devnet --demo"; }

stop() {
  if is_running; then
    note "stopping the local processes of the demo"
    kill "$(cat "$STATE/pid")" || die "the demo belongs to another user: if make up ran with sudo, so must this command"
    while is_running; do sleep 0.1; done # posnet devnet kills a node that does not end in time
  fi
  rm -f "$STATE/pid"
}

start() {
  local pid
  stop
  mkdir -p "$STATE"
  if [[ ! -e demo ]]; then touch "$STATE/created-directory"; fi
  (umask 077 && : >"$STATE/log") # it will have the desk's token
  on_exit() { if [[ "$1" != 0 ]]; then stop; fi; }

  set -m # in a process group of its own, it outlives make and the terminal
  # shellcheck disable=SC2086 # several flags
  nohup bin/posnet devnet --demo ${FLAGS:-} </dev/null >>"$STATE/log" 2>&1 &
  pid=$!
  set +m
  echo "$pid" >"$STATE/pid"

  until grep -q "$READY" "$STATE/log"; do # posnet devnet exits if it is not ready in time
    if ! kill -0 "$pid" 2>/dev/null; then
      cat "$STATE/log" >&2
      die "the demo did not start; the reason is above. FLAGS passes flags to it, such as FLAGS=\"--api-port 9050\""
    fi
    sleep 0.1
  done
  sed "/$READY/d; s/in another terminal, //" "$STATE/log"
}

remove() {
  stop
  if [[ -f "$STATE/created-directory" ]]; then
    rm -rf demo
    note "removed the directory demo, with its keys and its chain"
  fi
  rm -rf "$STATE"
  rmdir .localkube 2>/dev/null || true # it may hold the files of a cluster
}

case "${1:-}" in
  start | stop | remove | is_running) "$1" ;;
  *) die "usage: local-demo.sh start|stop|remove|is_running" ;;
esac
