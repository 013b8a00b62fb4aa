---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
---
apiVersion: v1
data:
  node.yaml: |
    api-burst: 200
    api-port: 8050
    api-rate: 100
    api-streams: 1000
    api-token-file: /etc/posnet/api-token/token
    await-genesis: true
    ceremony-secret-file: /etc/posnet/ceremony/secret
    cors-origin: https://shop.example,https://wallet.example
    data-dir: /var/lib/posnet/node
    genesis: /etc/posnet/genesis/genesis.json
    ip: 0.0.0.0
    log-format: json
    node-port: 8010
    peers: demo-p2p.default.svc.cluster.local.:8050
    private-ip: 0.0.0.0
    private-port: 9464
    trusted-proxy: 10.0.0.0/8
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo-config-92f709bb
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
---
apiVersion: v1
data:
  archived: "0"
  disk-size: "53687091200"
  log-level: debug
kind: ConfigMap
metadata:
  annotations:
    posnet.dev/exposure: '{"service":{"type":"LoadBalancer","annotations":{"external-dns.alpha.kubernetes.io/hostname":"api.example.org"}},"ingress":{"host":"api.example.org","className":"nginx","tlsSecretName":"api-tls","annotations":{"cert-manager.io/cluster-issuer":"main"}}}'
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo-live
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo-p2p
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
spec:
  clusterIP: None
  ports:
  - name: api
    port: 8050
    protocol: TCP
    targetPort: api
  - name: p2p
    port: 8010
    protocol: TCP
    targetPort: p2p
  - name: p2p-quic
    port: 8010
    protocol: UDP
    targetPort: p2p-quic
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: demo
    app.kubernetes.io/name: posnet
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo-peers
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ports:
  - name: api
    port: 8050
    protocol: TCP
    targetPort: api
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: demo
    app.kubernetes.io/name: posnet
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    external-dns.alpha.kubernetes.io/hostname: api.example.org
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo-api
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ports:
  - name: api
    port: 8050
    protocol: TCP
    targetPort: api
  selector:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: demo
    app.kubernetes.io/name: posnet
  type: LoadBalancer
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: validator
          app.kubernetes.io/instance: demo
          app.kubernetes.io/name: posnet
    ports:
    - port: 8010
      protocol: TCP
    - port: 8010
      protocol: UDP
  - ports:
    - port: 8050
      protocol: TCP
  - from:
    - namespaceSelector:
        matchLabels:
          team: observability
    ports:
    - port: 9464
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: validator
      app.kubernetes.io/instance: demo
      app.kubernetes.io/name: posnet
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  annotations:
    cert-manager.io/cluster-issuer: main
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo-api
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ingressClassName: nginx
  rules:
  - host: api.example.org
    http:
      paths:
      - backend:
          service:
            name: demo-api
            port:
              name: api
        path: /
        pathType: Prefix
  tls:
  - hosts:
    - api.example.org
    secretName: api-tls
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      app.kubernetes.io/instance: demo
      app.kubernetes.io/name: posnet
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    posnet.dev/pod-inputs: 56899905e60f6ce5
  labels:
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: demo
  name: demo
  namespace: default
  ownerReferences:
  - apiVersion: posnet.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: PoSNetwork
    name: demo
    uid: 11111111-2222-3333-4444-555555555555
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 7
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      app.kubernetes.io/component: validator
      app.kubernetes.io/instance: demo
      app.kubernetes.io/name: posnet
  serviceName: demo-p2p
  template:
    metadata:
      annotations:
        ad.datadoghq.com/node.checks: '{"openmetrics":{"init_config":{},"instances":[{"histogram_buckets_as_distributions":true,"metrics":["account_fees_left","block_due","blocks_forged","catchup_lag_blocks","chain_height","consensus_equivocations","consensus_finality_seconds","consensus_round","disk_free_bytes","disk_full_in_seconds","disk_limit_bytes","disk_size_bytes","fault_tolerant","fsync_seconds","http_certificate_remaining_seconds","http_refusals","http_tls_failures","leaving_stake","mempool_max_transactions","mempool_rejected","mempool_transactions","node_stopped","online_stake","owner_online_stake","owner_stake","peers","peers_not_private","proposal_time_offset_seconds","proposals_missed","protocol_upgrade_height","protocol_version","state_bytes","state_records","total_stake","transaction_latency_seconds","transactions_final","validator_active","validator_bonded_stake","validator_jailed","validator_outside","validator_rewards","validator_rewards_due","validator_signing","validator_stake","validators","validators_offline","votes_missed"],"namespace":"posnet","openmetrics_endpoint":"http://%%host%%:9464/metrics","raw_metric_prefix":"posnet_","rename_labels":{"owner":"posnet_owner"},"tag_by_endpoint":false,"tags":["posnet_network:demo","pod_name:%%kube_pod_name%%"]}]}}'
        ad.datadoghq.com/node.logs: '[{"service":"ledger","source":"posnet","tags":["posnet_network:demo"]}]'
        ad.datadoghq.com/tolerate-unready: "true"
        kubectl.kubernetes.io/default-container: node
        note: hello
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/instance: demo
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: demo
        tags.datadoghq.com/env: prod
        tags.datadoghq.com/service: ledger
        tags.datadoghq.com/version: "7"
        team: chain
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: arch
                operator: In
                values:
                - amd64
      automountServiceAccountToken: false
      containers:
      - args:
        - node
        - --config=/etc/posnet/config/node.yaml
        command:
        - /usr/local/bin/posnet
        env:
        - name: POSNET_POD_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        - name: POSNET_NETWORK_UID
          value: 11111111-2222-3333-4444-555555555555
        - name: POD_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIP
        - name: POSNET_PEER_SERVICE
          value: demo-peers.default.svc.cluster.local.:8050
        - name: POSNET_LIVE_DIR
          value: /etc/posnet/live
        - name: POSNET_LOG_LEVEL
          valueFrom:
            configMapKeyRef:
              key: log-level
              name: demo-live
              optional: true
        - name: DD_ENV
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.labels['tags.datadoghq.com/env']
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
        image: registry.example/posnet:v1.2.3
        imagePullPolicy: Always
        lifecycle:
          preStop:
            sleep:
              seconds: 5
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /healthz
            port: private
            scheme: HTTP
          periodSeconds: 10
          successThreshold: 1
          timeoutSeconds: 5
        name: node
        ports:
        - containerPort: 8050
          name: api
          protocol: TCP
        - containerPort: 8010
          name: p2p
          protocol: TCP
        - containerPort: 8010
          name: p2p-quic
          protocol: UDP
        - containerPort: 9464
          name: private
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /readyz
            port: private
            scheme: HTTP
          periodSeconds: 1
          successThreshold: 1
          timeoutSeconds: 5
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: "1"
            memory: 1Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 120
          httpGet:
            path: /healthz
            port: private
            scheme: HTTP
          periodSeconds: 1
          successThreshold: 1
          timeoutSeconds: 5
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /var/lib/posnet
          name: data
        - mountPath: /etc/posnet/config
          name: config
          readOnly: true
        - mountPath: /etc/posnet/genesis
          name: genesis
          readOnly: true
        - mountPath: /etc/posnet/ceremony
          name: ceremony
          readOnly: true
        - mountPath: /etc/posnet/live
          name: live
          readOnly: true
        - mountPath: /etc/posnet/api-token
          name: api-token
          readOnly: true
      enableServiceLinks: false
      imagePullSecrets:
      - name: registry
      nodeSelector:
        disk: ssd
        kubernetes.io/os: linux
      priorityClassName: important
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: demo
      terminationGracePeriodSeconds: 35
      tolerations:
      - effect: NoSchedule
        key: dedicated
        operator: Equal
        value: chain
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: validator
            app.kubernetes.io/instance: demo
            app.kubernetes.io/name: posnet
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
      volumes:
      - configMap:
          defaultMode: 292
          name: demo-config-92f709bb
        name: config
      - configMap:
          defaultMode: 292
          name: demo-live
          optional: true
        name: live
      - configMap:
          defaultMode: 292
          name: demo-genesis
          optional: true
        name: genesis
      - name: ceremony
        secret:
          defaultMode: 288
          secretName: demo-ceremony
      - name: api-token
        secret:
          defaultMode: 288
          items:
          - key: token
            path: token
          secretName: api-tokens
  updateStrategy:
    type: OnDelete
  volumeClaimTemplates:
  - metadata:
      annotations:
        argocd.argoproj.io/compare-options: IgnoreExtraneous
        argocd.argoproj.io/sync-options: Prune=false,Delete=false
        helm.sh/resource-policy: keep
        kustomize.toolkit.fluxcd.io/prune: disabled
        posnet.dev/network-uid: 11111111-2222-3333-4444-555555555555
        posnet.dev/storage: fast/ReadWriteOnce/53687091200
      labels:
        app.kubernetes.io/component: validator
        app.kubernetes.io/managed-by: posnet-operator
        app.kubernetes.io/name: posnet
        posnet.dev/network: demo
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 50Gi
      storageClassName: fast
      volumeMode: Filesystem
