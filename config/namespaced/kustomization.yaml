# The operator for the networks of one namespace, without rights elsewhere. Replace team-a by that namespace, and
#
#   kubectl apply --server-side -k config/namespaced
#
# The role admin in the namespace is enough for that, once the cluster has config/crd. The image is as in config/default.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: team-a
resources:
- ../manager
- ../rbac
images:
- name: localhost/posnet
  newTag: dev
replacements:
- source:
    kind: Deployment
    name: posnet-operator
    fieldPath: spec.template.spec.containers.[name=operator].image
  targets:
  - select:
      kind: Deployment
      name: posnet-operator
    fieldPaths:
    - spec.template.spec.containers.[name=operator].env.[name=POSNET_OPERATOR_IMAGE].value
patches:
- patch: |
    apiVersion: v1
    kind: Namespace
    metadata: {name: posnet-system}
    $patch: delete
- patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: posnet-operator, namespace: posnet-system}
    spec:
      template:
        spec:
          containers:
          - name: operator
            env:
            - name: POSNET_OPERATOR_WATCH_NAMESPACES
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
# One Role instead of the ClusterRole and the Role: it gets what the latter has, for the election of a leader.
# It loses the rules for nodes, persistentvolumes and classes, which the admin of a namespace cannot grant.
- patch: |
    apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata: {name: posnet-operator, namespace: posnet-system}
    $patch: delete
- patch: |
    apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata: {name: posnet-operator, namespace: posnet-system}
    $patch: delete
- target: {kind: ClusterRole}
  options: {allowKindChange: true}
  patch: |
    - {op: replace, path: /kind, value: Role}
    - {op: test, path: /rules/18/resources, value: [priorityclasses]}
    - {op: remove, path: /rules/18}
    - {op: test, path: /rules/13/resources, value: [runtimeclasses]}
    - {op: remove, path: /rules/13}
    - {op: test, path: /rules/3/resources, value: [persistentvolumes]}
    - {op: remove, path: /rules/3}
    - {op: test, path: /rules/2/resources, value: [nodes]}
    - {op: remove, path: /rules/2}
    - {op: add, path: /rules/-, value: {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create, get, patch, update]}}
    - {op: add, path: /rules/-, value: {apiGroups: [""], resources: [events], verbs: [create, patch]}}
- target: {kind: ClusterRoleBinding}
  options: {allowKindChange: true}
  patch: |
    - {op: replace, path: /kind, value: RoleBinding}
    - {op: replace, path: /roleRef/kind, value: Role}
