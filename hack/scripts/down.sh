#!/usr/bin/env bash
# Takes away what `make up` made. With the embedded cluster: every process, mount, namespace, link and rule of it. With
# kind: the cluster and the images built for it. With the current context: the demo network and the operator.
# Without a cluster: the processes and the files of the demo.
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

hack/scripts/local-demo.sh remove
if [[ "${CLUSTER:-}" == none ]]; then exit 0; fi

# What was brought up is what is taken down, unless CLUSTER says otherwise. A context that became current since then is another cluster.
if [[ -z "${CLUSTER:-}" && -f "$CLUSTER_RECORD" ]]; then
  read -r up context <"$CLUSTER_RECORD"
  if [[ "$up" == current ]]; then
    [[ "$(kubectl config current-context 2>/dev/null)" == "$context" ]] ||
      die "make up used the context $context, and another is current now: kubectl config use-context $context, and try again"
    CLUSTER=current
  fi
fi
CI="" choose_cluster_or_none # there is nothing to test, so CI needs no cluster either
if [[ "$CLUSTER" == none ]]; then
  [[ ! -f "$CLUSTER_RECORD" ]] || die "the $(cat "$CLUSTER_RECORD") cluster of make up cannot be removed: $WHY_NO_CLUSTER"
  note "nothing is left to remove"
  exit 0
fi

if [[ "$CLUSTER" == current ]]; then
  phase "removing the demo and the operator from the current cluster"
  namespace="${NAMESPACE:-posnet-demo}"
  if kubectl get namespace "$namespace" >/dev/null 2>&1; then
    kubectl delete --wait --timeout=120s --ignore-not-found -n "$namespace" -f config/samples/demo.yaml >&2
    kubectl delete namespace --wait --timeout=120s "$namespace" >&2
  fi
  "$(tool helm)" uninstall posnet --namespace posnet-system --ignore-not-found --wait >&2
  kubectl delete namespace --ignore-not-found posnet-system >&2
  note "the CRD stays, because deleting it deletes every network in the cluster: kubectl delete crd posnetworks.posnet.dev"
else
  phase "removing the $CLUSTER cluster"
fi
rm -rf "$DEMO_FILES"
cluster_down
if [[ "$CLUSTER" == kind ]]; then
  remove_docker_images
  note "Docker keeps what other projects may share: the image kindest/node, the network kind, and its build cache"
fi
phase_end
