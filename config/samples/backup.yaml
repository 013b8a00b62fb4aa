# Saves what the network web in the namespace shop cannot make again, every night: docs/backup.md#back-up-keys-and-volumes
# says what to do with it. Replace shop, web and the image, which is that of the operator, and kubectl apply -f this file.
apiVersion: v1
kind: Namespace
metadata:
  name: posnet-backup
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop-web
  namespace: posnet-backup
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: shop-web
  namespace: posnet-backup
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        spec:
          serviceAccountName: shop-web
          restartPolicy: Never
          nodeSelector: {kubernetes.io/os: linux}
          securityContext:
            runAsNonRoot: true
            seccompProfile: {type: RuntimeDefault}
          containers:
          - name: backup
            image: localhost/posnet:dev
            command: [/usr/local/bin/posnet-operator, backup, shop/web, --to=posnet-backup]
            resources:
              requests: {cpu: 10m, memory: 32Mi}
              limits: {memory: 128Mi}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
---
# The job reads these objects and no others.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: web-backup
  namespace: shop
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [web-treasury, web-faucet]
  verbs: [get]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [web-genesis, web-recoveries]
  verbs: [get]
- apiGroups: [posnet.dev]
  resources: [posnetworks]
  resourceNames: [web]
  verbs: [get]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: web-backup
  namespace: shop
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: web-backup}
subjects: [{kind: ServiceAccount, name: shop-web, namespace: posnet-backup}]
---
# It adds backups, and can neither read nor change nor delete one.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shop-web
  namespace: posnet-backup
rules:
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shop-web
  namespace: posnet-backup
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-web}
subjects: [{kind: ServiceAccount, name: shop-web, namespace: posnet-backup}]
