# A private network with TLS, a backup, books in PostgreSQL, a webhook and a desk, and a Job that pays once.
# Create its four Secrets as docs/applications.md#one-apply shows, and fill in what is in capitals.
apiVersion: posnet.dev/v1alpha1
kind: PoSNetwork
metadata:
  name: company
spec:
  private: true
  params: {minFee: "0.000001"} # 10 POS pay for 5 million transfers of an asset
  watchedAccounts: [ACCOUNT]
  allocations: [{address: PAYER, balance: "100"}] # in the genesis; the treasury can send more
  storage: {archives: 2, maxSize: 100Gi} # volumes grow from 10Gi, if their storage class allows it
  resources: {requests: {cpu: 50m}} # fits a laptop; for production, see docs/performance.md#size-a-network
  api:
    tlsSecret: company-tls
    clients: [{name: payroll}]
  backup:
    url: s3://BUCKET/company
    region: REGION
    credentialsSecret: company-bucket
    recipients: [PUBLIC-KEY]
  exports:
  - name: books
    databaseSecret: company-database
  webhooks:
  - name: erp
    url: https://RECEIVER/posnet
    assets: [POS] # the entries of other assets are not delivered
  desks:
  - name: finance
    accounts: [ACCOUNT]
    storage: {size: 1Gi} # some storage classes need more, also for a webhook
---
apiVersion: batch/v1
kind: Job
metadata: {name: invoice-1}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - name: pay
        image: localhost/posnet:dev # the operator's image
        args: [tx, transfer, PAYEE, "10", --asset=POS, --once=invoice-1, --memo=invoice-1, --wait,
          --key-file=/key/account.pem, --outbox=/outbox]
        env: [{name: POSNET_CONNECTION_DIR, value: /connection}]
        resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 128Mi}}
        volumeMounts:
        - {name: connection, mountPath: /connection}
        - {name: key, mountPath: /key}
        - {name: outbox, mountPath: /outbox}
        securityContext:
          runAsNonRoot: true
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
          seccompProfile: {type: RuntimeDefault}
      volumes: # the pod starts when the operator has created the client's Secret
      - {name: connection, secret: {secretName: company-client-payroll}}
      - {name: key, secret: {secretName: company-payer}}
      - {name: outbox, emptyDir: {}}
