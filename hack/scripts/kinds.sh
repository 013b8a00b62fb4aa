# The table of the kinds of test. gotest.sh runs one row, and test.sh the rows of `make test` or `make test-all`.
#
#   RUNS      short: in make test; full: in make test-all; both; or alone: only on request, as in the workflows
#   LANE      The three lanes run side by side, each in the order of the table. compute has a low priority.
#             In make test-all, the lane cluster begins when local has ended.
#   NEEDS     need_NAME in needs.sh checks or prepares each of them.
#   PACKAGES  for go test, after MODULE: if they are in another module. @NAME is the set NAME_packages in gotest.sh.
#             A function run_KIND there replaces go test.
#   FLAGS     for go test. -v shows the log, where that has seeds or figures.
#
# No list leaves out tests. A test that is too slow for make test skips itself, so that it is counted.
#
# shellcheck shell=bash disable=SC2034 # the variables are for the scripts that source this file

ALL_KINDS=()
declare -A RUNS_OF LANE_OF NEEDS_OF PACKAGES_OF FLAGS_OF

# row KIND RUNS LANE NEEDS PACKAGES FLAG... adds a kind.
row() {
  ALL_KINDS+=("$1")
  RUNS_OF[$1]="$2"
  LANE_OF[$1]="$3"
  NEEDS_OF[$1]="${4//[,-]/ }"
  PACKAGES_OF[$1]="${5//,/ }"
  FLAGS_OF[$1]="${*:6}"
}

# check_kind NAME ends the script unless the table has that kind.
check_kind() { [[ -n "$1" && -v "LANE_OF[$1]" ]] || die "there is no kind of test \"$1\"; choose from: ${ALL_KINDS[*]}"; }

# kind_needs KIND NEED succeeds if the row has that need.
kind_needs() { [[ " ${NEEDS_OF[$1]} " == *" $2 "* ]]; }

# Tests with goroutines wait for timers and sockets, so one package for each core would leave the cores idle.
at_once=$(($(cores) + 2))

#   KIND          RUNS   LANE     NEEDS                       PACKAGES             FLAGS

# The unit tests of every package, with a sample of the slow cases.
row unit          short  compute  short,postgres,rare_gc      @unit                -short -p $at_once
# The packages that neither full nor race-all tests. At a low priority, one may get little CPU time for long.
row rest          full   compute  rare_gc                     @remaining           -timeout 2h
# Many worlds of the simulator: SEEDS of them, from SEED on.
row sim           full   compute  rare_gc                     -
# Compiles for macOS what a Mac tests, and runs nothing.
row darwin        full   compute  -                           -

# The operator on a real API server.
row controllers   both   cluster  cluster                     ./controllers/manager -count=1 -run ^TestCluster
# End to end, in the full run with an upgrade from the last release. Six of the long tests at once would starve two cores.
row e2e           both   cluster  cluster,image,e2e_extras    ./hack/e2e/...,./charts \
  -count=1 -timeout 100m -parallel 4 ${SHORT:+-short -parallel 6 -timeout 30m}
# A release for this machine, installed as its notes describe. It uninstalls the operator of the embedded cluster.
row release       full   cluster  linux,release_tools,cluster ./hack/e2e           -count=1 -timeout 40m -run '^TestRelease$'
# The first two in their short form, on the oldest Kubernetes that we test.
row older-api     full   cluster  older_kubernetes,cluster    ./controllers/manager -count=1 -run ^TestCluster
row older-e2e     full   cluster  older_kubernetes,cluster,image ./hack/e2e/...,./charts -count=1 -parallel 6 -short
# Four machines that are drained, killed and cut off.
row machines      full   cluster  linux,four_machines,cluster,image,postgres,minio ./hack/e2e \
  -count=1 -timeout 90m -v -run ^TestMachinesInZones

# Real processes that are killed, and a real disk that is full.
row process       both   local    posnet,postgres,minio       ./cmd/posnet         -count=1 -parallel 4 -run ^TestProcess
# Chains of several owners, in closed network namespaces.
row namespaces    both   local    posnet,root,last_release_if_any ./hack/namespaces -count=1 -parallel 4
# The clients in TypeScript and Python: their own tests, and a shop that is killed again and again.
row clients       both   local    posnet,python,rare_gc       ./cmd/posnet         -count=1 -run ^TestClients
# All four payment clients, behind a gateway that misbehaves. CLIENTS selects some. The tests mostly wait.
row conformance   both   local    posnet,drivers,scenarios,rare_gc ./hack/conformance -count=1 -timeout 2h -parallel 16
# The code of the embedded cluster, and of the benchmarks.
row localkube     both   local    linux                       hack/localkube:./cmd/localkube/...,./internal/...
row bench         both   local    linux                       hack/bench:./...
# Dashboards and alerts. They are compared with files outside their module, so no result may come from the cache.
row monitoring    both   local    promtool                    hack/monitoring:./... -count=1 ${SHORT:+-short}
# The packages with slow tests, whole.
row full          full   local    postgres,minio,heights      @slow                -count=1 -timeout 40m
# The same for cmd/posnet, without the tests of the kinds process and clients.
row commands      full   local    postgres,minio              ./cmd/posnet         -count=1 -timeout 40m -skip '^(TestProcess|TestClients)'
# The TypeScript client in the runtime of Cloudflare Workers.
row workerd       full   local    workerd                     -
# The race detector in packages that start goroutines. Their networks run in real time, and need a normal priority.
row race-all      full   local    cgo,posnet,postgres         @concurrent          -short -race -tags full -timeout 1h
# What every program says after a recovery has undone final payments.
row loss          full   local    posnet,postgres,drivers     ./hack/loss          -count=1 -v
# Proofs, a restore and closing lists after all keys and volumes were replaced.
row ageing        full   local    posnet                      ./hack/ageing        -count=1 -v
# The public interfaces of the working tree, against those of the last release.
row compatibility full   local    last_release,interfaces     hack/compatibility:. -count=1
# The programs of the last release, on a network of this version.
row released      full   local    posnet,last_release,python,drivers ./hack/released -count=1 -parallel 8
# Transfers and reads behind a load balancer, while nodes are killed and paused.
row linearizable  full   local    linux,posnet                ./hack/linearizable  -count=1 -v
# Every kind of transaction, while nodes are killed and paused. Go adds the parts of a duration such as 30m1h.
row endurance     full   local    linux,posnet                ./hack/endurance     -count=1 -v -timeout "30m${POSNET_ENDURANCE_DURATION:-}"

# The race detector for a commit: race-all without its slowest tests.
row race          alone  local    short,cgo                   @concurrent          -short -race -p $at_once
# The race detector in the packages that start no goroutines.
row race-rest     alone  compute  cgo                         @sequential          -short -race -tags full -timeout 3h
# 16 validators of four owners behind NAT.
row owners        alone  local    posnet,root,owners          ./hack/namespaces    -count=1 -v -run ^TestSixteen
# The conformance suite against clients that each lack one guard.
row guards        alone  local    posnet,drivers              -
