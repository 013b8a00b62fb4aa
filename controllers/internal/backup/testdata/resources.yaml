---
apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    posnet.dev/placement: '{"image":"posnet:v1","nodeSelector":{"kubernetes.io/os":"linux"},"tolerations":[{"key":"node.kubernetes.io/unreachable","operator":"Exists","effect":"NoExecute","tolerationSeconds":20},{"key":"node.kubernetes.io/not-ready","operator":"Exists","effect":"NoExecute","tolerationSeconds":20}]}'
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/companion: backup
    posnet.dev/network: web
  name: web-backup-files
  namespace: shop
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: web
    uid: "1"
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: web
  name: web-backup
  namespace: shop
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: web
    uid: "1"
spec:
  replicas: 1
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: backup
      app.kubernetes.io/instance: web
      app.kubernetes.io/name: posnet
  strategy:
    rollingUpdate:
      maxSurge: 0
      maxUnavailable: 1
    type: RollingUpdate
  template:
    metadata:
      annotations:
        posnet.dev/inputs: bcd3ed39b2062ccd
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/instance: web
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: web
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - archive
        - write
        - /var/lib/posnet-archive
        - --genesis-hash=GENESIS
        - --node=web-0.web-p2p.shop.svc.cluster.local.:8050,web-1.web-p2p.shop.svc.cluster.local.:8050
        - --metrics-address=:9464
        - --log-format=json
        command:
        - /usr/local/bin/posnet
        image: posnet:v1
        imagePullPolicy: IfNotPresent
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: /healthz
            port: backup-metrics
            scheme: HTTP
          periodSeconds: 20
          successThreshold: 1
          timeoutSeconds: 5
        name: backup
        ports:
        - containerPort: 9464
          name: backup-metrics
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /readyz
            port: backup-metrics
            scheme: HTTP
          periodSeconds: 2
          successThreshold: 1
          timeoutSeconds: 5
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 50m
            memory: 1Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /var/lib/posnet-archive
          name: archive
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: web
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 20
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 20
      volumes:
      - name: archive
        persistentVolumeClaim:
          claimName: store
---
apiVersion: v1
data:
  min-height: "7"
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: backup-verify
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/companion: backup-verify
    posnet.dev/network: web
  name: web-backup-verify-files
  namespace: shop
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: web
    uid: "1"
---
apiVersion: batch/v1
kind: CronJob
metadata:
  labels:
    app.kubernetes.io/component: backup-verify
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: web
  name: web-backup-verify
  namespace: shop
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: web
    uid: "1"
spec:
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 1
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/component: backup-verify
        app.kubernetes.io/instance: web
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: web
    spec:
      backoffLimit: 4
      podReplacementPolicy: Failed
      template:
        metadata:
          labels:
            app.kubernetes.io/component: backup-verify
            app.kubernetes.io/instance: web
            app.kubernetes.io/managed-by: posnet-operator
            app.kubernetes.io/name: posnet
            posnet.dev/network: web
        spec:
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
              - labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: backup
                    app.kubernetes.io/instance: web
                    app.kubernetes.io/name: posnet
                topologyKey: kubernetes.io/hostname
          automountServiceAccountToken: false
          containers:
          - args:
            - archive
            - verify
            - /var/lib/posnet-archive
            - --genesis-hash=GENESIS
            - --min-height=$(MIN_HEIGHT)
            command:
            - /usr/local/bin/posnet
            env:
            - name: MIN_HEIGHT
              valueFrom:
                configMapKeyRef:
                  key: min-height
                  name: web-backup-verify-files
                  optional: true
            image: posnet:v1
            imagePullPolicy: IfNotPresent
            name: backup-verify
            resources:
              limits:
                memory: 1Gi
              requests:
                cpu: 100m
                memory: 1Gi
            securityContext:
              allowPrivilegeEscalation: false
              capabilities:
                drop:
                - ALL
              readOnlyRootFilesystem: true
            terminationMessagePolicy: FallbackToLogsOnError
            volumeMounts:
            - mountPath: /var/lib/posnet-archive
              name: archive
              readOnly: true
            - mountPath: /tmp
              name: state
            - mountPath: /etc/posnet/files
              name: files
              readOnly: true
          enableServiceLinks: false
          nodeSelector:
            kubernetes.io/os: linux
          restartPolicy: Never
          securityContext:
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 65532
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile:
              type: RuntimeDefault
          serviceAccountName: web
          tolerations:
          - effect: NoExecute
            key: node.kubernetes.io/unreachable
            operator: Exists
            tolerationSeconds: 20
          - effect: NoExecute
            key: node.kubernetes.io/not-ready
            operator: Exists
            tolerationSeconds: 20
          volumes:
          - name: archive
            persistentVolumeClaim:
              claimName: store
              readOnly: true
          - ephemeral:
              volumeClaimTemplate:
                metadata: {}
                spec:
                  accessModes:
                  - ReadWriteOnce
                  resources:
                    requests:
                      storage: 30Gi
                  storageClassName: scratch
            name: state
          - configMap:
              defaultMode: 292
              name: web-backup-verify-files
            name: files
  schedule: 0 3 * * 0
  successfulJobsHistoryLimit: 1
  suspend: false
  timeZone: Etc/UTC
