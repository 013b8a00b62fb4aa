---
ca.crt: AUTHORITY
server-name: web-api.shop.svc
---
metadata:
  annotations:
    posnet.dev/inputs: 6b5c5ceb2bae6deb
  labels:
    app.kubernetes.io/component: export-books
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: web
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - export
    - --genesis-hash=GENESIS
    - --from=7
    - --schema=shop
    - --accounts=pos132yw8ht5p8cetl2jmvknewjawt9xwzdlrk2pyxlnwjyqrdq0dawqz2t6gu,pos132r4llc7kwz9z4m6e4d0aeq9g4jk3htu38sfpp36q4tmc7h5nutsw77840
    - --node=https://web-0.web-p2p.shop.svc.cluster.local.:8050,https://web-1.web-p2p.shop.svc.cluster.local.:8050
    - --metrics-address=:9464
    - --log-format=json
    command:
    - /usr/local/bin/posnet
    env:
    - name: POSNET_EXPORT_TO_FILE
      value: /etc/posnet/secrets/database/uri
    - name: PGSSLROOTCERT
      value: /etc/posnet/secrets/ca/ca.crt
    - name: PGSSLMODE
      value: verify-full
    - name: POSNET_CONNECTION_DIR
      value: /etc/posnet/reader
    image: posnet:v1
    imagePullPolicy: IfNotPresent
    livenessProbe:
      failureThreshold: 3
      httpGet:
        path: /healthz
        port: export-metrics
        scheme: HTTP
      periodSeconds: 20
      successThreshold: 1
      timeoutSeconds: 5
    name: export-books
    ports:
    - containerPort: 9464
      name: export-metrics
      protocol: TCP
    readinessProbe:
      failureThreshold: 3
      httpGet:
        path: /readyz
        port: export-metrics
        scheme: HTTP
      periodSeconds: 2
      successThreshold: 1
      timeoutSeconds: 5
    resources:
      limits:
        memory: 256Mi
      requests:
        cpu: 50m
        memory: 64Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /etc/posnet/secrets/database
      name: database
      readOnly: true
    - mountPath: /etc/posnet/secrets/ca
      name: ca
      readOnly: true
    - mountPath: /etc/posnet/reader
      name: reader
      readOnly: true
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
  serviceAccountName: books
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
  - name: database
    secret:
      defaultMode: 288
      items:
      - key: uri
        path: uri
      secretName: db-app
  - name: ca
    secret:
      defaultMode: 288
      items:
      - key: ca.crt
        path: ca.crt
      secretName: db-ca
  - name: reader
    secret:
      defaultMode: 288
      secretName: web-export-books-reader
---
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    posnet.dev/from: "1"
    posnet.dev/genesis-hash: GENESIS
    posnet.dev/network-uid: "1"
    posnet.dev/storage: fast/ReadWriteOncePod/1073741824
  labels:
    app.kubernetes.io/component: webhook-erp
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: web
  name: web-webhook-erp
  namespace: shop
spec:
  accessModes:
  - ReadWriteOncePod
  resources:
    requests:
      storage: 1Gi
  storageClassName: fast
  volumeMode: Filesystem
status: {}
---
ca.crt: AUTHORITY
server-name: web-api.shop.svc
---
metadata:
  annotations:
    posnet.dev/inputs: 7d30376da68d525f
    sidecar.istio.io/inject: "false"
  labels:
    app.kubernetes.io/component: webhook-erp
    app.kubernetes.io/instance: web
    app.kubernetes.io/managed-by: posnet-operator
    app.kubernetes.io/name: posnet
    posnet.dev/network: web
    team: erp
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - follow
    - --genesis-hash=GENESIS
    - --from=1
    - --post=https://erp.example/posnet?key=$$(HOME)$$$$
    - --asset=POS,EURB.812.3
    - --skip=1-0-0-c1571854,2-0-0-c1571854
    - --cursor-file=/var/lib/posnet/cursor
    - --secret-file=/etc/posnet/secrets/signing/secret
    - --post-ca-file=/etc/posnet/secrets/ca/ca.crt
    - --node=https://web-0.web-p2p.shop.svc.cluster.local.:8050,https://web-1.web-p2p.shop.svc.cluster.local.:8050
    - --metrics-address=:9464
    - --log-format=json
    command:
    - /usr/local/bin/posnet
    env:
    - name: POSNET_CONNECTION_DIR
      value: /etc/posnet/reader
    - name: HTTPS_PROXY
      value: http://user:$$(HOME)@proxy
    - name: NO_PROXY
      value: .internal,.web-p2p.shop.svc.cluster.local.
    image: posnet:v1
    imagePullPolicy: IfNotPresent
    livenessProbe:
      failureThreshold: 3
      httpGet:
        path: /healthz
        port: webhook-metrics
        scheme: HTTP
      periodSeconds: 20
      successThreshold: 1
      timeoutSeconds: 5
    name: webhook-erp
    ports:
    - containerPort: 9464
      name: webhook-metrics
      protocol: TCP
    readinessProbe:
      failureThreshold: 3
      httpGet:
        path: /readyz
        port: webhook-metrics
        scheme: HTTP
      periodSeconds: 2
      successThreshold: 1
      timeoutSeconds: 5
    resources:
      limits:
        memory: 128Mi
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /var/lib/posnet
      name: position
    - mountPath: /etc/posnet/secrets/signing
      name: signing
      readOnly: true
    - mountPath: /etc/posnet/secrets/ca
      name: ca
      readOnly: true
    - mountPath: /etc/posnet/reader
      name: reader
      readOnly: true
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
  - name: position
    persistentVolumeClaim:
      claimName: web-webhook-erp
  - name: signing
    secret:
      defaultMode: 288
      items:
      - key: secret
        path: secret
      secretName: web-webhook-erp
  - name: ca
    secret:
      defaultMode: 288
      items:
      - key: ca.crt
        path: ca.crt
      secretName: erp-ca
  - name: reader
    secret:
      defaultMode: 288
      secretName: web-webhook-erp-reader
