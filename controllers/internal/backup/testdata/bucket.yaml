---
apiVersion: v1
data:
  recovery.json: '{"records":[]}'
kind: ConfigMap
metadata:
  annotations:
    posnet.dev/placement: '{"image":"posnet:v1","nodeSelector":{"disk":"ssd","kubernetes.io/os":"linux"},"tolerations":[{"key":"dedicated"},{"key":"node.kubernetes.io/unreachable","operator":"Exists","effect":"NoExecute","tolerationSeconds":20},{"key":"node.kubernetes.io/not-ready","operator":"Exists","effect":"NoExecute","tolerationSeconds":20}]}'
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/companion: backup
    posnet.dev/network: web
    team: chain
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
apiVersion: v1
kind: Secret
metadata:
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: web
    team: chain
  name: web-backup-reader
  namespace: shop
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: web
    uid: "1"
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: web
    team: chain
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
  egress:
  - ports:
    - port: 53
      protocol: TCP
    - port: 53
      protocol: UDP
  - ports:
    - port: 5353
      protocol: TCP
    - port: 5353
      protocol: UDP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: openshift-dns
  - ports:
    - protocol: TCP
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          team: observability
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: posnet-system
      podSelector:
        matchLabels:
          app.kubernetes.io/component: operator
          app.kubernetes.io/name: posnet
    ports:
    - port: 9464
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: backup
      app.kubernetes.io/instance: web
      app.kubernetes.io/name: posnet
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: web
    team: chain
  name: web-backup-nodes
  namespace: shop
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: web
    uid: "1"
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: backup
          app.kubernetes.io/instance: web
          app.kubernetes.io/name: posnet
    ports:
    - port: 8050
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: validator
      app.kubernetes.io/instance: web
      app.kubernetes.io/name: posnet
  policyTypes:
  - Ingress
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
    team: chain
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
        ad.datadoghq.com/backup.checks: '{"openmetrics":{"init_config":{},"instances":[{"histogram_buckets_as_distributions":true,"metrics":["backup_failing","backup_gap_blocks","backup_height","backup_lag_seconds","backup_snapshot_age_seconds"],"namespace":"posnet","openmetrics_endpoint":"http://%%host%%:9464/metrics","raw_metric_prefix":"posnet_","rename_labels":{"owner":"posnet_owner"},"tag_by_endpoint":false,"tags":["posnet_network:web","pod_name:%%kube_pod_name%%"]}]}}'
        ad.datadoghq.com/backup.logs: '[{"service":"posnet-backup","source":"posnet","tags":["posnet_network:web"]}]'
        ad.datadoghq.com/tolerate-unready: "true"
        posnet.dev/inputs: be4e5043f4e0293e
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/instance: web
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: web
        tags.datadoghq.com/service: posnet-backup
        tags.datadoghq.com/version: v1
        team: chain
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - archive
        - write
        - s3://books/web
        - --genesis-hash=GENESIS
        - --recovery=/etc/posnet/files/recovery.json
        - --recipient=age1lrhhg2hunrhm39qwvhn2lwwh9c7tv3395cumunjrlk0zf8kkdfzser6y8n
        - --recipient=age188q8uenqlqqux98tuk8t2n42mzekvjz0j7ckrrhk4f9wrgkz9stq8meknl
        - --node=web-0.web-p2p.shop.svc.cluster.local.:8050,web-1.web-p2p.shop.svc.cluster.local.:8050
        - --metrics-address=:9464
        - --log-format=json
        command:
        - /usr/local/bin/posnet
        env:
        - name: AWS_ENDPOINT_URL
          value: https://s3.example
        - name: AWS_EC2_METADATA_DISABLED
          value: "true"
        - name: AWS_ACCESS_KEY_ID
          valueFrom:
            secretKeyRef:
              key: AWS_ACCESS_KEY_ID
              name: bucket
        - name: AWS_SECRET_ACCESS_KEY
          valueFrom:
            secretKeyRef:
              key: AWS_SECRET_ACCESS_KEY
              name: bucket
        - name: AWS_SESSION_TOKEN
          valueFrom:
            secretKeyRef:
              key: AWS_SESSION_TOKEN
              name: bucket
              optional: true
        - name: AWS_CA_BUNDLE
          value: /etc/posnet-archive-ca/ca.crt
        - name: DD_SERVICE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.labels['tags.datadoghq.com/service']
        - name: DD_VERSION
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.labels['tags.datadoghq.com/version']
        - name: DD_AGENT_HOST
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.hostIP
        - name: POSNET_CONNECTION_DIR
          value: /etc/posnet/reader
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
            cpu: "2"
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /etc/posnet-archive-ca
          name: archive-ca
          readOnly: true
        - mountPath: /etc/posnet/files
          name: files
          readOnly: true
        - mountPath: /etc/posnet/reader
          name: reader
          readOnly: true
      enableServiceLinks: false
      imagePullSecrets:
      - name: registry
      nodeSelector:
        disk: ssd
        kubernetes.io/os: linux
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: writer
      tolerations:
      - key: dedicated
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 20
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 20
      volumes:
      - configMap:
          defaultMode: 292
          items:
          - key: ca.crt
            path: ca.crt
          name: ca
        name: archive-ca
      - configMap:
          defaultMode: 292
          name: web-backup-files
        name: files
      - name: reader
        secret:
          defaultMode: 288
          secretName: web-backup-reader
---
apiVersion: v1
data:
  min-height: "7"
  recovery.json: '{"records":[]}'
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: backup-verify
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/companion: backup-verify
    posnet.dev/network: web
    team: chain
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
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: backup-verify
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: web
    team: chain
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
  egress:
  - ports:
    - port: 53
      protocol: TCP
    - port: 53
      protocol: UDP
  - ports:
    - port: 5353
      protocol: TCP
    - port: 5353
      protocol: UDP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: openshift-dns
  - ports:
    - protocol: TCP
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          team: observability
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: posnet-system
      podSelector:
        matchLabels:
          app.kubernetes.io/component: operator
          app.kubernetes.io/name: posnet
    ports:
    - port: 9464
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: backup-verify
      app.kubernetes.io/instance: web
      app.kubernetes.io/name: posnet
  policyTypes:
  - Ingress
  - Egress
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
    team: chain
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
        team: chain
    spec:
      backoffLimit: 4
      podReplacementPolicy: Failed
      template:
        metadata:
          annotations:
            ad.datadoghq.com/backup-verify.logs: '[{"service":"posnet-backup-verify","source":"posnet","tags":["posnet_network:web"]}]'
          labels:
            app.kubernetes.io/component: backup-verify
            app.kubernetes.io/instance: web
            app.kubernetes.io/managed-by: posnet-operator
            app.kubernetes.io/name: posnet
            posnet.dev/network: web
            tags.datadoghq.com/service: posnet-backup-verify
            tags.datadoghq.com/version: v1
            team: chain
        spec:
          automountServiceAccountToken: false
          containers:
          - args:
            - archive
            - verify
            - s3://books/web
            - --genesis-hash=GENESIS
            - --recovery=/etc/posnet/files/recovery.json
            - --min-height=$(MIN_HEIGHT)
            - --since=latest
            - --identity=/etc/posnet/identity/identity
            command:
            - /usr/local/bin/posnet
            env:
            - name: AWS_ENDPOINT_URL
              value: https://s3.example
            - name: AWS_EC2_METADATA_DISABLED
              value: "true"
            - name: AWS_ACCESS_KEY_ID
              valueFrom:
                secretKeyRef:
                  key: AWS_ACCESS_KEY_ID
                  name: bucket
            - name: AWS_SECRET_ACCESS_KEY
              valueFrom:
                secretKeyRef:
                  key: AWS_SECRET_ACCESS_KEY
                  name: bucket
            - name: AWS_SESSION_TOKEN
              valueFrom:
                secretKeyRef:
                  key: AWS_SESSION_TOKEN
                  name: bucket
                  optional: true
            - name: AWS_CA_BUNDLE
              value: /etc/posnet-archive-ca/ca.crt
            - name: MIN_HEIGHT
              valueFrom:
                configMapKeyRef:
                  key: min-height
                  name: web-backup-verify-files
                  optional: true
            - name: DD_SERVICE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.labels['tags.datadoghq.com/service']
            - name: DD_VERSION
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.labels['tags.datadoghq.com/version']
            - name: DD_AGENT_HOST
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: status.hostIP
            image: posnet:v1
            imagePullPolicy: IfNotPresent
            name: backup-verify
            resources:
              limits:
                cpu: "2"
                memory: 2Gi
              requests:
                cpu: 100m
                memory: 128Mi
            securityContext:
              allowPrivilegeEscalation: false
              capabilities:
                drop:
                - ALL
              readOnlyRootFilesystem: true
            terminationMessagePolicy: FallbackToLogsOnError
            volumeMounts:
            - mountPath: /etc/posnet-archive-ca
              name: archive-ca
              readOnly: true
            - mountPath: /tmp
              name: state
            - mountPath: /etc/posnet/identity
              name: identity
              readOnly: true
            - mountPath: /etc/posnet/files
              name: files
              readOnly: true
          enableServiceLinks: false
          imagePullSecrets:
          - name: registry
          nodeSelector:
            disk: ssd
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
          serviceAccountName: writer
          tolerations:
          - key: dedicated
          - effect: NoExecute
            key: node.kubernetes.io/unreachable
            operator: Exists
            tolerationSeconds: 20
          - effect: NoExecute
            key: node.kubernetes.io/not-ready
            operator: Exists
            tolerationSeconds: 20
          volumes:
          - configMap:
              defaultMode: 292
              items:
              - key: ca.crt
                path: ca.crt
              name: ca
            name: archive-ca
          - emptyDir: {}
            name: state
          - name: identity
            secret:
              defaultMode: 288
              items:
              - key: identity
                path: identity
              secretName: key
          - configMap:
              defaultMode: 292
              name: web-backup-verify-files
            name: files
  schedule: '@daily'
  successfulJobsHistoryLimit: 1
  suspend: false
  timeZone: Etc/UTC
