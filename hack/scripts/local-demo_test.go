package scripts_test

import "testing"

// fakeDevnet installs a posnet that notes its start and its end. It fails if it gets further flags.
const fakeDevnet = `mkdir bin
printf '#!/bin/sh\n' >hack/scripts/build.sh
cat >bin/posnet <<'SCRIPT'
#!/bin/sh
if [ -n "$3" ]; then echo "unknown flag $3"; exit 1; fi
trap 'echo ended >>"$HOME/devnet"; kill $!; exit' TERM
sleep 600 &
echo started >>"$HOME/devnet"
mkdir -p demo
printf 'Bank paid Acme\nCtrl-C stops the network.\n'
wait
SCRIPT
chmod +x bin/posnet
`

func TestTheMachineIsCheckedForWhatTheEmbeddedClusterNeeds(t *testing.T) {
	t.Parallel()
	for want, lacking := range map[string]map[string]string{
		"it needs root":                {"id": "echo 1000"},
		"CAP_SYS_ADMIN":                {"unshare": "exit 1"},
		"CAP_NET_ADMIN":                {"setpriv": "echo Capability bounding set: sys_admin"},
		"no control group is writable": {"findmnt": "exit 1"},
	} {
		out, _ := succeeds(t, `choose_cluster_or_none; echo "chose $CLUSTER: $WHY_NO_CLUSTER"`, nil, rootOnDebian, lacking)
		contains(t, out, "chose none: ", want)
	}
}

func TestWithoutAClusterUpStartsTheDemoAndDownEndsIt(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, fakeDevnet+`hack/scripts/up.sh
hack/scripts/up.sh
hack/scripts/down.sh
hack/scripts/down.sh
cat "$HOME/devnet"
[[ ! -e demo && ! -e .localkube ]]`, nil, onlyGo)

	contains(t, out, "Bank paid Acme", "operator is NOT running", "docker is not installed", "Install and start Docker",
		"started\nended\nstarted\nended")
	lacks(t, out, "Ctrl-C")
}

func TestDownKeepsADemoThatUpHasNotCreated(t *testing.T) {
	t.Parallel()
	succeeds(t, fakeDevnet+`mkdir demo; hack/scripts/up.sh; hack/scripts/down.sh; [[ -d demo ]]`, nil, onlyGo)
}

func TestDownEndsNoProcessThatHasReusedThePID(t *testing.T) {
	t.Parallel()
	_, said := succeeds(t, `mkdir -p .localkube/local-demo; echo $$ >.localkube/local-demo/pid; hack/scripts/down.sh`, nil, onlyGo)
	lacks(t, said, "ending")
}

func TestUpShowsWhyTheDemoDidNotStart(t *testing.T) {
	t.Parallel()
	_, said := succeeds(t, fakeDevnet+`! FLAGS=--wrong hack/scripts/up.sh`, nil, onlyGo)
	contains(t, said, "unknown flag --wrong", "the demo did not start")
}

func TestDownFailsIfItCannotReachTheClusterThatIsUp(t *testing.T) {
	t.Parallel()
	_, said := succeeds(t, `mkdir .localkube; echo kind >.localkube/cluster; ! hack/scripts/down.sh`, nil, onlyGo)
	contains(t, said, "the kind cluster of make up cannot be removed")
}

func TestTheUserOfSudoGetsTheFilesOfTheDemo(t *testing.T) {
	t.Parallel()
	root := map[string]string{"id": "echo 0", "chown": `echo "chown $2 ${3##*/}"`}
	const commands = fakeDevnet + `CLUSTER=none OUTERMOST_SCRIPT= SUDO_UID=$UID SUDO_GID=7 hack/scripts/up.sh
hack/scripts/local-demo.sh stop`
	out, _ := succeeds(t, commands, nil, onlyGo, root)
	contains(t, out, ":7 demo", ":7 bin", `sudo env "PATH=$PATH" make down`)
}
