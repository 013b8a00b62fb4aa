---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: posnetworks.posnet.dev
spec:
  group: posnet.dev
  names:
    categories:
    - all
    kind: PoSNetwork
    listKind: PoSNetworkList
    plural: posnetworks
    shortNames:
    - posnet
    - posnets
    singular: posnetwork
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: Whether the network runs as declared
      jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: Pods that vote, of those wanted
      jsonPath: .status.readyValidators
      name: Validators
      type: string
    - description: Share of stake whose validators are online
      jsonPath: .status.onlineShare
      name: Online Stake
      type: string
    - description: Height of the chain when status was last written
      jsonPath: .status.height
      name: Height
      type: integer
    - description: 'What needs attention or is in progress: a heading of docs/troubleshooting.md'
      jsonPath: .status.reason
      name: Reason
      type: string
    - description: Whether the chain would survive one more failure
      jsonPath: .status.conditions[?(@.type=="FaultTolerant")].status
      name: FaultTolerant
      type: string
    - description: 'When the height was read: empty blocks are counted only every
        five minutes'
      jsonPath: .status.heightTime
      name: Height Age
      type: date
    - description: 'BackedUp, or why the chain is not: a heading of docs/troubleshooting.md'
      jsonPath: .status.conditions[?(@.type=="BackedUp")].reason
      name: Backup
      priority: 1
      type: string
    - description: 'Current, or why an export or a webhook is not: a heading of docs/troubleshooting.md'
      jsonPath: .status.conditions[?(@.type=="BooksCurrent")].reason
      name: Books
      priority: 1
      type: string
    - description: Name of the chain
      jsonPath: .status.chainID
      name: Chain
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - description: 'What is declared beside the chain, and fails or needs a look:
        see docs/troubleshooting.md#warnings'
      jsonPath: .status.warning
      name: Warning
      type: string
    - description: Versions that the nodes report
      jsonPath: .status.nodeVersions
      name: Version
      priority: 1
      type: string
    - description: Image in the nodes' pod template
      jsonPath: .status.image
      name: Image
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: 'PoSNetwork is one proof-of-stake network: a chain, its validators
          and the objects that run them.'
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: spec declares the network.
            properties:
              accountNames:
                description: |-
                  accountNames are the names that this network's explorer shows instead of addresses, to everyone who can open it.
                  They are not stored on the chain. Running nodes apply a change within two minutes, without a restart.
                items:
                  description: AccountName is the name of an account in the explorer.
                  properties:
                    address:
                      description: address of the account, "pos1…". If it has a typing
                        error, the nodes log a warning and ignore this name.
                      maxLength: 62
                      pattern: ^pos1[02-9ac-hj-np-z]{58}$
                      type: string
                    name:
                      description: name has 1 to 48 printable characters, such as
                        "Acme payroll".
                      maxLength: 48
                      pattern: ^[^\p{C}\p{Z}]\P{C}*$
                      type: string
                  required:
                  - address
                  - name
                  type: object
                maxItems: 1000
                type: array
                x-kubernetes-list-map-keys:
                - address
                x-kubernetes-list-type: map
              allocations:
                description: allocations are the opening balances of additional accounts.
                  Immutable.
                items:
                  description: Allocation is an opening balance.
                  properties:
                    address:
                      description: address of the account, "pos1…".
                      maxLength: 62
                      pattern: ^pos1[02-9ac-hj-np-z]{58}$
                      type: string
                    balance:
                      description: balance in POS.
                      maxLength: 20
                      pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: 'allocations are opening balances of the genesis
                          and cannot change: send a transfer instead'
                        rule: double(self) == double(oldSelf)
                      - message: an amount is at least 0
                        rule: double(self) >= 0.0
                  required:
                  - address
                  - balance
                  type: object
                maxItems: 1000
                type: array
                x-kubernetes-list-map-keys:
                - address
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: 'allocations are opening balances of the genesis and cannot
                    change: send a transfer instead'
                  rule: size(self + oldSelf) == size(self)
              api:
                default: {}
                description: api configures access to the HTTP API.
                properties:
                  allowHTTP:
                    description: |-
                      allowHTTP keeps the API available without TLS although tlsSecret is set: while applications move to HTTPS, or for an
                      ingress controller. A change restarts no pod.
                    type: boolean
                  clients:
                    description: |-
                      clients are the applications that use the API. Each gets a Secret "<network>-client-<name>" with the URL, a token,
                      the genesis hash and the certificate authority: see docs/applications.md. Removing one revokes its token. A change
                      restarts no pod. The tokens restrict nothing unless the API requires one.
                    items:
                      description: ClientSpec declares an application that uses the
                        API.
                      properties:
                        name:
                          description: name of the application. Nodes log it with
                            its requests.
                          maxLength: 30
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        overlapSeconds:
                          description: |-
                            overlapSeconds is how long a replaced token stays valid after the Secret has the new one. A pod sees a change of a
                            mounted Secret within about two minutes. Set 0 to revoke a token that has leaked. Default 600.
                          format: int32
                          maximum: 2592000
                          minimum: 0
                          type: integer
                        readOnly:
                          description: readOnly refuses its transactions.
                          type: boolean
                        rotation:
                          description: rotation is any text, such as today's date.
                            Each change replaces the token.
                          maxLength: 63
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  corsOrigins:
                    description: 'corsOrigins are the origins whose web pages may
                      read the API, such as https://shop.example; "*" is all. Default:
                      none.'
                    items:
                      pattern: ^(\*|https?://[^/]+)$
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  ingress:
                    description: 'ingress exposes the API outside the cluster. A change
                      restarts no pod. Default: none.'
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations of the Ingress, for its controller
                          and cert-manager.
                        maxProperties: 32
                        type: object
                      className:
                        description: 'className of the ingress controller. Default:
                          that of the cluster.'
                        maxLength: 253
                        type: string
                      host:
                        description: host is the name under which clients reach it.
                        maxLength: 253
                        minLength: 1
                        pattern: ^(\*\.)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      tlsSecretName:
                        description: 'tlsSecretName is a Secret with the certificate
                          for the host. Default: no TLS.'
                        maxLength: 253
                        type: string
                    required:
                    - host
                    type: object
                  requestsPerSecond:
                    description: requestsPerSecond is the rate limit per client address.
                      Bursts can be twice as large. Default 2000.
                    format: int32
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  requireToken:
                    description: |-
                      requireToken makes the API require a token although the network is not private and has no tokenSecret. The operator
                      then creates the Secret "<name>-api-token".
                    type: boolean
                  streams:
                    description: streams is the maximum number of event streams per
                      node. One client address can use a sixteenth of them. Default
                      256.
                    format: int32
                    maximum: 100000
                    minimum: 16
                    type: integer
                  tlsSecret:
                    description: |-
                      tlsSecret makes the API serve HTTPS. It names a Secret as cert-manager writes it, with "tls.crt", "tls.key" and
                      optionally "ca.crt". The certificate must be valid for "<name>-api.<namespace>.svc". Setting or removing the field
                      replaces the pods. A renewal, or another Secret, restarts none.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  tokenSecret:
                    description: |-
                      tokenSecret names a Secret whose key "token" contains bearer tokens, one per line. The API then requires a token, except on the
                      public endpoints listed in docs/api.md. Changes to the Secret apply within two minutes, without a restart. Use it with TLS.
                      Default: none, or on a private network "<name>-api-token", which the operator creates if it is missing.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: 'it is empty, which would leave the API without tokens:
                        name a Secret, or remove the field'
                      rule: size(self) > 0
                  trustedProxies:
                    description: |-
                      trustedProxies are the CIDR ranges of proxies whose X-Forwarded-For header is trusted. Set it only for an HTTP
                      proxy that writes this header, such as an Ingress: otherwise the proxy's clients share one rate limit. A Service of
                      type LoadBalancer or NodePort writes no header, so trusting it lets clients choose their address. For such a Service,
                      set spec.service.externalTrafficPolicy instead.
                    items:
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                type: object
              backup:
                description: 'backup keeps every block and snapshots of the state
                  in a bucket or a volume: see docs/backup.md. Setting it restarts
                  no validator.'
                properties:
                  caConfigMap:
                    description: caConfigMap is the name of a ConfigMap, in this namespace,
                      whose key "ca.crt" has the endpoint's certificate authority.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  claimName:
                    description: |-
                      claimName is a PersistentVolumeClaim of this namespace that holds the archive instead of a bucket. Its storage should
                      outlive the cluster.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  credentialsSecret:
                    description: |-
                      credentialsSecret is the name of a Secret, in this namespace, with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,
                      and optionally AWS_SESSION_TOKEN.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  endpoint:
                    description: |-
                      endpoint is the address of an S3-compatible server, such as https://minio.example.com:9000, or
                      https://storage.googleapis.com for Google Cloud Storage. Default: Amazon S3.
                    maxLength: 300
                    pattern: ^https?://[^/@\s$]+/?$
                    type: string
                  otherChains:
                    description: |-
                      otherChains is what happens if the location has the archive of another chain, as when a spec is applied again after a
                      disaster. With Refuse, no genesis is made until the location has answered and has no other chain; a chain that exists
                      gets a warning in the status. With Warn, a new chain begins, and gets that warning. Allow is for chains that share a
                      location on purpose. Default Refuse.
                    enum:
                    - Warn
                    - Refuse
                    - Allow
                    type: string
                  podTemplate:
                    description: podTemplate adds to the pods of the writer, of the
                      verification, and of the search for other chains.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations to add, such as those of a service
                          mesh.
                        maxProperties: 32
                        type: object
                      env:
                        description: env are further environment variables, such as
                          HTTPS_PROXY.
                        items:
                          description: EnvVar is an environment variable.
                          properties:
                            name:
                              description: name of the variable. For the pods of nodes,
                                every flag of `posnet node` has one, such as POSNET_CACHE_MIB.
                              maxLength: 253
                              minLength: 1
                              type: string
                            value:
                              description: value of the variable.
                              maxLength: 4096
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 32
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      labels:
                        additionalProperties:
                          type: string
                        description: labels to add.
                        maxProperties: 32
                        type: object
                      resources:
                        description: resources replace the operator's requests and
                          limits. Those that are not named keep their defaults.
                        properties:
                          limits:
                            additionalProperties:
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                              x-kubernetes-preserve-unknown-fields: true
                              not: {enum: [true, false, [], {}]}
                              maxItems: 0
                              maxProperties: 0
                            description: limits of the pod. A limit below the default
                              request lowers that request. "0" means no limit.
                            maxProperties: 16
                            type: object
                          requests:
                            additionalProperties:
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                              x-kubernetes-preserve-unknown-fields: true
                              not: {enum: [true, false, [], {}]}
                              maxItems: 0
                              maxProperties: 0
                            description: requests of the pod. A request above the
                              default limit raises that limit.
                            maxProperties: 16
                            type: object
                        type: object
                    type: object
                  recipients:
                    description: |-
                      recipients are the public keys of age for which each object is encrypted. A private chain and the records of desks
                      need them, or unencrypted. A recipient that is added later cannot read older objects.
                    items:
                      maxLength: 2048
                      pattern: ^age1[a-z0-9]{58,}$
                      type: string
                    maxItems: 16
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  region:
                    description: |-
                      region is the region to try first. If the server names another one for the bucket, that one is used.
                      Default: the region in an endpoint of Amazon, or the one that EKS gives to the pod, or else the server is asked.
                    maxLength: 63
                    pattern: ^[-A-Za-z0-9_]+$
                    type: string
                  serviceAccountName:
                    description: |-
                      serviceAccountName is a ServiceAccount of this namespace whose AWS role may use the bucket, through IRSA or EKS Pod
                      Identity. The workload identities of Google and Azure do not work: Google Cloud Storage needs an HMAC key in
                      credentialsSecret.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  unencrypted:
                    description: |-
                      unencrypted allows a backup without recipients if the chain is private, if it has desks, or if the archive has been
                      encrypted so far.
                    type: boolean
                  url:
                    description: |-
                      url is s3://BUCKET/PREFIX. The bucket must exist, and several chains may share a prefix. With claimName it is a
                      directory directly in the volume. Default there: the volume's root.
                    maxLength: 512
                    pattern: ^(s3://[a-z0-9][-a-z0-9._]+(/[-A-Za-z0-9._=/]*)?|/?[A-Za-z0-9][-A-Za-z0-9._]*/?)$
                    type: string
                  verify:
                    description: |-
                      verify executes the backup regularly, in the CronJob "<name>-backup-verify". Only that finds a damaged object or a
                      wrong recipient. The credentials must also allow reading. Default: never.
                    properties:
                      identitySecret:
                        description: |-
                          identitySecret is the name of a Secret, in this namespace, whose key "identity" has a private key of age that
                          decrypts the backup. Make one for this purpose, and add its public key to the recipients from the start.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      resources:
                        description: |-
                          resources replace the requests and limits of each run. Those that are not named are as in spec.backup.podTemplate,
                          or else keep their defaults.
                        properties:
                          limits:
                            additionalProperties:
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                              x-kubernetes-preserve-unknown-fields: true
                              not: {enum: [true, false, [], {}]}
                              maxItems: 0
                              maxProperties: 0
                            description: limits of the pod. A limit below the default
                              request lowers that request. "0" means no limit.
                            maxProperties: 16
                            type: object
                          requests:
                            additionalProperties:
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                              x-kubernetes-preserve-unknown-fields: true
                              not: {enum: [true, false, [], {}]}
                              maxItems: 0
                              maxProperties: 0
                            description: requests of the pod. A request above the
                              default limit raises that limit.
                            maxProperties: 16
                            type: object
                        type: object
                      schedule:
                        description: schedule in the syntax of cron, in UTC. Default
                          "0 3 * * 0", which is each Sunday.
                        maxLength: 100
                        minLength: 1
                        type: string
                      since:
                        description: |-
                          since begins each run at the newest snapshot before a date (2026-12-24), a time (2026-12-24T18:00:00Z) or a height,
                          or with "latest" at the newest one. Default: it executes every block.
                        maxLength: 40
                        pattern: ^(latest|[1-9][0-9]{0,17}|[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]+(Z|[-+][0-9:]+))?)$
                        type: string
                      storage:
                        description: |-
                          storage gives each run a volume of its own for the chain's state, which is deleted with its pod. Its default size is
                          spec.storage.size, and its default class is that of the cluster. Default: the state is on the disk of the machine.
                        properties:
                          size:
                            description: size of the volume.
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                            x-kubernetes-int-or-string: true
                          storageClassName:
                            description: storageClassName of the volume.
                            maxLength: 253
                            type: string
                        type: object
                    type: object
                type: object
                x-kubernetes-validations:
                - message: recipients and unencrypted exclude each other
                  rule: '!(has(self.recipients) && has(self.unencrypted) && self.unencrypted)'
                - message: an encrypted backup cannot be verified without verify.identitySecret
                  rule: '!has(self.verify) || !has(self.recipients) || has(self.verify.identitySecret)'
                - message: set either a url that begins with s3://, or claimName
                  rule: has(self.claimName) != (has(self.url) && self.url.startsWith('s3://'))
                - message: endpoint, region, credentialsSecret and caConfigMap are
                    for a bucket, and not for claimName
                  rule: '!has(self.claimName) || !(has(self.endpoint) || has(self.region)
                    || has(self.credentialsSecret) || has(self.caConfigMap))'
                - message: a bucket needs credentialsSecret or serviceAccountName
                  rule: has(self.claimName) || has(self.credentialsSecret) || has(self.serviceAccountName)
              chainID:
                description: |-
                  chainID is the name of the chain: 1 to 63 lower-case letters, digits, dots and dashes. Default: that of the stored
                  genesis, or "<name>.<namespace>" of the PoSNetwork for a new chain. Immutable.
                maxLength: 63
                minLength: 1
                pattern: ^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$
                type: string
              desks:
                description: |-
                  desks let people approve payments in a browser: see docs/desk.md. A change restarts no validator. Removing one keeps
                  the volume with its requests, and its tokens.
                items:
                  description: DeskSpec declares an approval desk. Its Deployment,
                    Service, Ingress and volume claim are called "<network>-desk-<name>".
                  properties:
                    accounts:
                      description: accounts for which it collects approvals.
                      items:
                        description: AccountAddress is an account's address in its
                          bech32m form, "pos1" and 58 characters.
                        maxLength: 62
                        pattern: ^pos1[02-9ac-hj-np-z]{58}$
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    addressBookConfigMap:
                      description: |-
                        addressBookConfigMap is a ConfigMap whose key "book.csv" has the address book. A change of its content restarts
                        nothing. Default: none.
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    ingress:
                      description: 'ingress exposes the desk outside the cluster.
                        Browsers need HTTPS to approve. Default: none.'
                      properties:
                        annotations:
                          additionalProperties:
                            type: string
                          description: annotations of the Ingress, for its controller
                            and cert-manager.
                          maxProperties: 32
                          type: object
                        className:
                          description: 'className of the ingress controller. Default:
                            that of the cluster.'
                          maxLength: 253
                          type: string
                        host:
                          description: host is the name under which clients reach
                            it.
                          maxLength: 253
                          minLength: 1
                          pattern: ^(\*\.)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          type: string
                        tlsSecretName:
                          description: 'tlsSecretName is a Secret with the certificate
                            for the host. Default: no TLS.'
                          maxLength: 253
                          type: string
                      required:
                      - host
                      type: object
                    name:
                      description: name of the desk, at most 17 characters.
                      maxLength: 17
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                      x-kubernetes-validations:
                      - message: the name must not end with -nodes or -reader, which
                          the operator adds to the names of its objects
                        rule: '!self.endsWith(''-nodes'') && !self.endsWith(''-reader'')'
                    podTemplate:
                      description: podTemplate adds to its pod.
                      properties:
                        annotations:
                          additionalProperties:
                            type: string
                          description: annotations to add, such as those of a service
                            mesh.
                          maxProperties: 32
                          type: object
                        env:
                          description: env are further environment variables, such
                            as HTTPS_PROXY.
                          items:
                            description: EnvVar is an environment variable.
                            properties:
                              name:
                                description: name of the variable. For the pods of
                                  nodes, every flag of `posnet node` has one, such
                                  as POSNET_CACHE_MIB.
                                maxLength: 253
                                minLength: 1
                                type: string
                              value:
                                description: value of the variable.
                                maxLength: 4096
                                type: string
                            required:
                            - name
                            type: object
                          maxItems: 32
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        labels:
                          additionalProperties:
                            type: string
                          description: labels to add.
                          maxProperties: 32
                          type: object
                        resources:
                          description: resources replace the operator's requests and
                            limits. Those that are not named keep their defaults.
                          properties:
                            limits:
                              additionalProperties:
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                                x-kubernetes-preserve-unknown-fields: true
                                not: {enum: [true, false, [], {}]}
                                maxItems: 0
                                maxProperties: 0
                              description: limits of the pod. A limit below the default
                                request lowers that request. "0" means no limit.
                              maxProperties: 16
                              type: object
                            requests:
                              additionalProperties:
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                                x-kubernetes-preserve-unknown-fields: true
                                not: {enum: [true, false, [], {}]}
                                maxItems: 0
                                maxProperties: 0
                              description: requests of the pod. A request above the
                                default limit raises that limit.
                              maxProperties: 16
                              type: object
                          type: object
                      type: object
                    service:
                      description: service adds to its Service.
                      properties:
                        annotations:
                          additionalProperties:
                            type: string
                          description: annotations of the Service, such as the BackendConfig
                            of GKE's Ingress.
                          maxProperties: 32
                          type: object
                      type: object
                    storage:
                      description: |-
                        storage is the volume claim with its requests. A change applies only to a claim that has no volume yet. Default: 1Gi, of
                        the class in spec.storage.
                      properties:
                        size:
                          description: size of the volume.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        storageClassName:
                          description: storageClassName of the volume.
                          maxLength: 253
                          type: string
                      type: object
                    tokenSecret:
                      description: |-
                        tokenSecret is a Secret whose key "token" has the tokens of the desk's users, one per line. A change of its content
                        restarts nothing. Default: "<network>-desk-<name>", which the operator creates if it is missing.
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    url:
                      description: |-
                        url at which people open the desk, for the status and the links in its chat messages. Set it if your own Gateway or
                        proxy serves the desk. Default: the host of the ingress with https://.
                      maxLength: 256
                      pattern: ^https://[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?(:[0-9]{1,5})?(/[-a-zA-Z0-9._~/]*)?$
                      type: string
                    webhook:
                      description: |-
                        webhook tells a chat when a request waits, is held up, expires or is paid. With an ingress or a url, each message has a link.
                        Default: none.
                      properties:
                        format:
                          description: 'format of the messages: Slack or Teams. Default:
                            Slack.'
                          enum:
                          - Slack
                          - Teams
                          type: string
                        urlSecret:
                          description: |-
                            urlSecret is a Secret whose key "url" has the URL of the chat's incoming webhook. A change of its content
                            restarts nothing.
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          type: string
                      required:
                      - urlSecret
                      type: object
                  required:
                  - accounts
                  - name
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .ingress
                    message: the host must not be a wildcard, because passkeys belong
                      to one name
                    rule: '!has(self.ingress) || !self.ingress.host.startsWith(''*'')'
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              exports:
                description: |-
                  exports keep the entries and balances in PostgreSQL: see docs/export.md. A change restarts no validator, and removing
                  one leaves its database as it is.
                items:
                  description: ExportSpec declares books in PostgreSQL, which the
                    Deployment "<network>-export-<name>" keeps.
                  properties:
                    accounts:
                      description: 'accounts to export. A schema keeps those with
                        which it began. Default: all.'
                      items:
                        description: AccountAddress is an account's address in its
                          bech32m form, "pos1" and 58 characters.
                        maxLength: 62
                        pattern: ^pos1[02-9ac-hj-np-z]{58}$
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    caSecret:
                      description: |-
                        caSecret is a Secret whose key "ca.crt" has the CA of the database's certificate. With it, sslmode defaults
                        to verify-full.
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    databaseKey:
                      description: databaseKey is the key of that URL in the Secret.
                        Default "uri", as CloudNativePG writes it.
                      maxLength: 253
                      pattern: ^[-._a-zA-Z0-9]+$
                      type: string
                    databaseSecret:
                      description: databaseSecret is a Secret with the URL of the
                        database, such as postgres://user:password@host/books.
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    from:
                      description: from is the height of the first block in the books.
                        Default 1.
                      format: int64
                      minimum: 1
                      type: integer
                    name:
                      description: name of the export.
                      maxLength: 30
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                      x-kubernetes-validations:
                      - message: the name must not end with -nodes or -reader, which
                          the operator adds to the names of its objects
                        rule: '!self.endsWith(''-nodes'') && !self.endsWith(''-reader'')'
                    podTemplate:
                      description: podTemplate adds to its pod.
                      properties:
                        annotations:
                          additionalProperties:
                            type: string
                          description: annotations to add, such as those of a service
                            mesh.
                          maxProperties: 32
                          type: object
                        env:
                          description: env are further environment variables, such
                            as HTTPS_PROXY.
                          items:
                            description: EnvVar is an environment variable.
                            properties:
                              name:
                                description: name of the variable. For the pods of
                                  nodes, every flag of `posnet node` has one, such
                                  as POSNET_CACHE_MIB.
                                maxLength: 253
                                minLength: 1
                                type: string
                              value:
                                description: value of the variable.
                                maxLength: 4096
                                type: string
                            required:
                            - name
                            type: object
                          maxItems: 32
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        labels:
                          additionalProperties:
                            type: string
                          description: labels to add.
                          maxProperties: 32
                          type: object
                        resources:
                          description: resources replace the operator's requests and
                            limits. Those that are not named keep their defaults.
                          properties:
                            limits:
                              additionalProperties:
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                                x-kubernetes-preserve-unknown-fields: true
                                not: {enum: [true, false, [], {}]}
                                maxItems: 0
                                maxProperties: 0
                              description: limits of the pod. A limit below the default
                                request lowers that request. "0" means no limit.
                              maxProperties: 16
                              type: object
                            requests:
                              additionalProperties:
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                                x-kubernetes-preserve-unknown-fields: true
                                not: {enum: [true, false, [], {}]}
                                maxItems: 0
                                maxProperties: 0
                              description: requests of the pod. A request above the
                                default limit raises that limit.
                              maxProperties: 16
                              type: object
                          type: object
                      type: object
                    schema:
                      description: schema that holds the books. Default "posnet".
                      maxLength: 63
                      pattern: ^[a-z_][a-z0-9_]*$
                      type: string
                    serviceAccountName:
                      description: 'serviceAccountName is an existing ServiceAccount
                        for its pod. Default: that of the nodes.'
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                  required:
                  - databaseSecret
                  - name
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              faucet:
                default: {}
                description: faucet is an account for handing out tokens on test networks
                  (Secret "<name>-faucet"). Immutable.
                properties:
                  balance:
                    default: "1000000"
                    description: balance of the faucet in POS. Default "1000000".
                    maxLength: 20
                    pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: an amount is at least 0
                      rule: double(self) >= 0.0
                  enabled:
                    default: false
                    description: enabled creates the account. Default false.
                    type: boolean
                type: object
                x-kubernetes-validations:
                - message: 'the faucet is part of the genesis and cannot change: send
                    a transfer instead'
                  rule: '!has(self.enabled) || (self.enabled == oldSelf.enabled &&
                    (!self.enabled || quantity(string(self.balance)).compareTo(quantity(string(oldSelf.balance)))
                    == 0))'
              guests:
                description: |-
                  guests are the peer ids of the newcomers and followers that this network admits to a private chain. The operator
                  adds the network's own pods; together they can be 256. Changing it restarts nothing.
                items:
                  maxLength: 52
                  pattern: ^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$
                  type: string
                maxItems: 255
                type: array
                x-kubernetes-list-type: set
              image:
                default: {}
                description: image is the container image of the nodes.
                properties:
                  pullPolicy:
                    default: IfNotPresent
                    description: 'pullPolicy: Always, IfNotPresent or Never. Default
                      IfNotPresent.'
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  pullSecrets:
                    description: pullSecrets name Secrets of the same namespace for
                      pulling from a private registry, at most 8.
                    items:
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: set
                  repository:
                    description: 'repository of the image, including the registry.
                      Default: the repository in status.defaultImage.'
                    maxLength: 255
                    type: string
                    x-kubernetes-validations:
                    - message: the tag or digest belongs in spec.image.tag
                      rule: self.endsWith('@sha256') || !self.contains('@')
                  tag:
                    description: 'tag of the image, its digest ("sha256:…"), or both
                      ("v1.2.3@sha256:…"). Default: the tag in status.defaultImage.'
                    maxLength: 200
                    pattern: ^([A-Za-z0-9_][A-Za-z0-9_.-]{0,127}(@sha256:[a-f0-9]{64})?|sha256:[a-f0-9]{64})$
                    type: string
                type: object
                x-kubernetes-validations:
                - fieldPath: .tag
                  message: tag must be the digest's 64 digits if repository ends in
                    @sha256
                  rule: '!has(self.repository) || !self.repository.endsWith(''@sha256'')
                    || (has(self.tag) && self.tag.matches(''^[a-f0-9]{64}$''))'
                - fieldPath: .repository
                  message: the tag or digest belongs in spec.image.tag
                  rule: '!has(self.repository) || !self.repository.matches('':[^/]*$'')
                    || (has(self.tag) && self.tag.startsWith(''sha256:''))'
              initialProtocol:
                description: |-
                  initialProtocol has no effect: a new chain begins with the newest version of the protocol that its pods support, and
                  one that exists keeps its version.
                format: int64
                maximum: 3
                minimum: 2
                type: integer
              join:
                description: |-
                  join makes this network one of several owners of a chain. Its genesis comes from an invitation, so params and treasury
                  are ignored. Set it at creation.
                properties:
                  invitation:
                    description: |-
                      invitation is the name of the ConfigMap that `posnet invite` wrote, in this namespace. You can apply it later, and delete it after
                      the join. A newer one changes only the peers and the trusted block.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                required:
                - invitation
                type: object
              logLevel:
                default: info
                description: logLevel of the nodes. Default info. Running nodes apply
                  a change within two minutes.
                enum:
                - debug
                - info
                - warn
                - error
                type: string
              metadata:
                description: metadata is added to every object of the network, such
                  as pods and volume claims. Changing it restarts no validator.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations to add.
                    maxProperties: 32
                    type: object
                  labels:
                    additionalProperties:
                      type: string
                    description: labels to add.
                    maxProperties: 32
                    type: object
                type: object
              networkPolicy:
                default: {}
                description: networkPolicy limits access to the pods, where the cluster's
                  network enforces it.
                properties:
                  apiFrom:
                    description: |-
                      apiFrom lists who may reach the API and the desks. The network's own pods and the operator always reach the API,
                      and an empty list admits only those. Default: everyone.
                    items:
                      description: PolicyPeer selects pods or addresses, as a peer
                        of a NetworkPolicy does.
                      properties:
                        ipBlock:
                          description: |-
                            ipBlock selects addresses, such as those of a load balancer or of clients outside the cluster. "except" is
                            not supported.
                          properties:
                            cidr:
                              description: cidr is the range, such as 203.0.113.0/24.
                              format: cidr
                              maxLength: 49
                              type: string
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          description: 'namespaceSelector selects namespaces. Default:
                            the network''s own.'
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: 'podSelector selects pods in those namespaces.
                            Default: all.'
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                      x-kubernetes-validations:
                      - message: set either ipBlock, or one or both of namespaceSelector
                          and podSelector
                        rule: has(self.ipBlock) != (has(self.namespaceSelector) ||
                          has(self.podSelector))
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  egress:
                    description: |-
                      egress allows the connections that nodes need, and denies all others unless another policy allows them. Set it, at least to {},
                      in a namespace that denies egress. DNS stays open to every address, and peers on all ports.
                      Default: the policy neither allows nor denies egress.
                    properties:
                      peers:
                        description: |-
                          peers are the nodes of other owners, on all TCP and UDP ports. An empty list is refused. Default: every address
                          if spec.join or spec.peering is set, otherwise none.
                        items:
                          description: PolicyPeer selects pods or addresses, as a
                            peer of a NetworkPolicy does.
                          properties:
                            ipBlock:
                              description: |-
                                ipBlock selects addresses, such as those of a load balancer or of clients outside the cluster. "except" is
                                not supported.
                              properties:
                                cidr:
                                  description: cidr is the range, such as 203.0.113.0/24.
                                  format: cidr
                                  maxLength: 49
                                  type: string
                              required:
                              - cidr
                              type: object
                            namespaceSelector:
                              description: 'namespaceSelector selects namespaces.
                                Default: the network''s own.'
                              properties:
                                matchExpressions:
                                  description: matchExpressions is a list of label
                                    selector requirements. The requirements are ANDed.
                                  items:
                                    description: |-
                                      A label selector requirement is a selector that contains values, a key, and an operator that
                                      relates the key and values.
                                    properties:
                                      key:
                                        description: key is the label key that the
                                          selector applies to.
                                        type: string
                                      operator:
                                        description: |-
                                          operator represents a key's relationship to a set of values.
                                          Valid operators are In, NotIn, Exists and DoesNotExist.
                                        type: string
                                      values:
                                        description: |-
                                          values is an array of string values. If the operator is In or NotIn,
                                          the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                          the values array must be empty. This array is replaced during a strategic
                                          merge patch.
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  description: |-
                                    matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                    map is equivalent to an element of matchExpressions, whose key field is "key", the
                                    operator is "In", and the values array contains only "value". The requirements are ANDed.
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            podSelector:
                              description: 'podSelector selects pods in those namespaces.
                                Default: all.'
                              properties:
                                matchExpressions:
                                  description: matchExpressions is a list of label
                                    selector requirements. The requirements are ANDed.
                                  items:
                                    description: |-
                                      A label selector requirement is a selector that contains values, a key, and an operator that
                                      relates the key and values.
                                    properties:
                                      key:
                                        description: key is the label key that the
                                          selector applies to.
                                        type: string
                                      operator:
                                        description: |-
                                          operator represents a key's relationship to a set of values.
                                          Valid operators are In, NotIn, Exists and DoesNotExist.
                                        type: string
                                      values:
                                        description: |-
                                          values is an array of string values. If the operator is In or NotIn,
                                          the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                          the values array must be empty. This array is replaced during a strategic
                                          merge patch.
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  description: |-
                                    matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                    map is equivalent to an element of matchExpressions, whose key field is "key", the
                                    operator is "In", and the values array contains only "value". The requirements are ANDed.
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                          type: object
                          x-kubernetes-validations:
                          - message: set either ipBlock, or one or both of namespaceSelector
                              and podSelector
                            rule: has(self.ipBlock) != (has(self.namespaceSelector)
                              || has(self.podSelector))
                        maxItems: 64
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  enabled:
                    default: true
                    description: |-
                      enabled creates a NetworkPolicy. It opens the peer port to pods of this network, the API as apiFrom says, and the private port (metrics,
                      logs) to the namespaces in metricsFrom. With spec.peering, the peer port also accepts TCP from everyone. Default true.
                    type: boolean
                  metricsFrom:
                    description: 'metricsFrom selects the namespaces whose pods may
                      read metrics. Default: all namespaces of the cluster.'
                    properties:
                      matchExpressions:
                        description: matchExpressions is a list of label selector
                          requirements. The requirements are ANDed.
                        items:
                          description: |-
                            A label selector requirement is a selector that contains values, a key, and an operator that
                            relates the key and values.
                          properties:
                            key:
                              description: key is the label key that the selector
                                applies to.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to a set of values.
                                Valid operators are In, NotIn, Exists and DoesNotExist.
                              type: string
                            values:
                              description: |-
                                values is an array of string values. If the operator is In or NotIn,
                                the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                the values array must be empty. This array is replaced during a strategic
                                merge patch.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - key
                          - operator
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      matchLabels:
                        additionalProperties:
                          type: string
                        description: |-
                          matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                          map is equivalent to an element of matchExpressions, whose key field is "key", the
                          operator is "In", and the values array contains only "value". The requirements are ANDed.
                        type: object
                    type: object
                    x-kubernetes-map-type: atomic
                type: object
              owner:
                description: owner is the name under which other nodes list these
                  validators. It is not verified.
                maxLength: 32
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
              params:
                default: {}
                description: |-
                  params are the initial rules of the chain, stored in its genesis. All of these fields are immutable. To change the rules of a
                  running chain, use `posnet tx decide`; the spec keeps the initial values.
                properties:
                  authority:
                    description: |-
                      authority is the account that can change the rules and bar validators without a vote. Without an authority, such decisions need
                      validators with more than 2/3 of the stake. Default: the treasury, or none if the chain begins with protocol version 1.
                    maxLength: 62
                    pattern: ^pos1[02-9ac-hj-np-z]{58}$
                    type: string
                  blockReward:
                    default: "0"
                    description: |-
                      blockReward is minted for forgers and their stakers: every ten seconds from protocol version 3 on, and with each block before.
                      In versions 1 and 2, leave it at "0": a staker could mint rewards by sending cheap transfers to itself.
                    maxLength: 20
                    pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: blockReward is part of the genesis and cannot change
                      rule: quantity(string(self)).compareTo(quantity(string(oldSelf)))
                        == 0
                    - message: an amount is at least 0
                      rule: double(self) >= 0.0
                  clockDrift:
                    default: 5s
                    description: clockDrift is the maximum difference between the
                      time of a proposed block and a voter's clock. Default 5s.
                    maxLength: 32
                    pattern: ^(0|([0-9]+(\.[0-9]+)?(ms|s|m|h))+)$
                    type: string
                    x-kubernetes-validations:
                    - message: clockDrift is part of the genesis and cannot change
                      rule: duration(self) == duration(oldSelf)
                  evidenceMaxAge:
                    description: |-
                      evidenceMaxAge is the minimum number of blocks for which double signing remains punishable and unbonding stake stays locked. The
                      minimum in time is set by `staking.unbonding`. Default: 1000, or 100000 in protocol version 1.
                    format: int64
                    maximum: 1099511627776
                    minimum: 1
                    type: integer
                  maxBytes:
                    default: 1048576
                    description: maxBytes is the maximum size of a block. Default
                      1048576.
                    format: int64
                    maximum: 8388608
                    minimum: 65536
                    type: integer
                    x-kubernetes-validations:
                    - message: maxBytes is part of the genesis and cannot change
                      rule: self == oldSelf
                  maxIdle:
                    default: 10s
                    description: maxIdle is the time after which a block is forged
                      even without transactions. Default 10s.
                    maxLength: 32
                    pattern: ^(0|([0-9]+(\.[0-9]+)?(ms|s|m|h))+)$
                    type: string
                    x-kubernetes-validations:
                    - message: maxIdle is part of the genesis and cannot change
                      rule: duration(self) == duration(oldSelf)
                  maxTxs:
                    default: 5000
                    description: maxTxs is the maximum number of transactions in a
                      block. Default 5000.
                    format: int64
                    maximum: 32768
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: maxTxs is part of the genesis and cannot change
                      rule: self == oldSelf
                  minFee:
                    default: "0.001"
                    description: minFee is the lowest fee of a transaction, in POS.
                      The forger and its stakers earn it. Default "0.001".
                    maxLength: 20
                    pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: minFee is part of the genesis and cannot change
                      rule: quantity(string(self)).compareTo(quantity(string(oldSelf)))
                        == 0
                    - message: an amount is at least 0
                      rule: double(self) >= 0.0
                  minTxs:
                    default: 1
                    description: minTxs is the number of pending transactions that
                      triggers a block. Default 1.
                    format: int64
                    maximum: 32768
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: minTxs is part of the genesis and cannot change
                      rule: self == oldSelf
                  setDelay:
                    default: 8
                    description: |-
                      setDelay is the number of blocks until a change of stake takes effect. The delay prevents moving stake to win a known lottery draw.
                      Default 8.
                    format: int64
                    maximum: 1000
                    minimum: 2
                    type: integer
                    x-kubernetes-validations:
                    - message: setDelay is part of the genesis and cannot change
                      rule: self == oldSelf
                  slashPermille:
                    default: 50
                    description: slashPermille is how much of its stake a validator
                      loses for signing conflicting messages, in thousandths. Default
                      50.
                    format: int64
                    maximum: 1000
                    minimum: 0
                    type: integer
                    x-kubernetes-validations:
                    - message: slashPermille is part of the genesis and cannot change
                      rule: self == oldSelf
                  staking:
                    description: |-
                      staking contains the rules for validators and stakers, and requires protocol version 2. If it is omitted, the defaults below apply,
                      and minStake is lowered if necessary to admit every declared validator.
                    properties:
                      absentLimit:
                        default: 1000
                        description: |-
                          absentLimit is the number of consecutive turns to forge that a validator can miss before it is removed from the validator set. It
                          can enter again only while the chain makes blocks. 0 disables the limit. Without this field, a new chain gets 100000, although
                          the API server shows 1000 here. To get 1000, write it and use `kubectl apply` or server-side apply: after `kubectl create` or Helm 3,
                          the operator cannot tell it from the API server's value.
                        format: int64
                        maximum: 4294967296
                        minimum: 0
                        type: integer
                        x-kubernetes-validations:
                        - message: absentLimit is part of the genesis and cannot change
                          rule: self == oldSelf
                      closed:
                        default: false
                        description: 'closed: new validators need to be admitted by
                          a vote or the authority. Default false.'
                        type: boolean
                        x-kubernetes-validations:
                        - message: closed is part of the genesis and cannot change
                          rule: self == oldSelf
                      commissionPermille:
                        default: 100
                        description: commissionPermille is the forger's part of what
                          a block earns, in thousandths. Its stakers share the rest.
                          Default 100.
                        format: int64
                        maximum: 1000
                        minimum: 0
                        type: integer
                        x-kubernetes-validations:
                        - message: commissionPermille is part of the genesis and cannot
                            change
                          rule: self == oldSelf
                      minStake:
                        default: "1"
                        description: minStake is the total stake that a validator
                          needs to enter the validator set. Default "1".
                        maxLength: 20
                        pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: minStake is part of the genesis and cannot change
                          rule: quantity(string(self)).compareTo(quantity(string(oldSelf)))
                            == 0
                        - message: an amount is at least 0
                          rule: double(self) >= 0.0
                      unbonding:
                        default: 168h
                        description: |-
                          unbonding is the minimum time between unstaking and the payout, which can take up to twice as long. The stake can still be slashed
                          meanwhile.
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        type: string
                        x-kubernetes-validations:
                        - message: unbonding is part of the genesis and cannot change
                          rule: duration(self) == duration(oldSelf)
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .minStake
                      message: staking.minStake is more than 0
                      rule: '!has(self.minStake) || double(self.minStake) > 0.0'
                    - fieldPath: .unbonding
                      message: staking.unbonding is from 1ms to 2160h, which is 90
                        days
                      rule: '!has(self.unbonding) || (duration(self.unbonding) >=
                        duration(''1ms'') && duration(self.unbonding) <= duration(''2160h''))'
                  timeouts:
                    default: {}
                    description: timeouts of the voting rounds. They matter when a
                      validator is offline; a healthy chain never waits for them.
                    properties:
                      precommit:
                        default: 250ms
                        description: 'precommit: how long to wait for agreement once
                          more than 2/3 precommitted. Default 250ms.'
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        type: string
                        x-kubernetes-validations:
                        - message: precommit is part of the genesis and cannot change
                          rule: duration(self) == duration(oldSelf)
                      precommitStep:
                        default: 125ms
                        description: precommitStep is added for each further round.
                          Default 125ms.
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        type: string
                        x-kubernetes-validations:
                        - message: precommitStep is part of the genesis and cannot
                            change
                          rule: duration(self) == duration(oldSelf)
                      prevote:
                        default: 250ms
                        description: 'prevote: how long to wait for agreement once
                          more than 2/3 prevoted. Default 250ms.'
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        type: string
                        x-kubernetes-validations:
                        - message: prevote is part of the genesis and cannot change
                          rule: duration(self) == duration(oldSelf)
                      prevoteStep:
                        default: 125ms
                        description: prevoteStep is added for each further round.
                          Default 125ms.
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        type: string
                        x-kubernetes-validations:
                        - message: prevoteStep is part of the genesis and cannot change
                          rule: duration(self) == duration(oldSelf)
                      propose:
                        default: 500ms
                        description: 'propose: how long to wait for the winner''s
                          proposal. Default 500ms.'
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        type: string
                        x-kubernetes-validations:
                        - message: propose is part of the genesis and cannot change
                          rule: duration(self) == duration(oldSelf)
                      proposeStep:
                        default: 250ms
                        description: proposeStep is added for each further round.
                          Default 250ms.
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        type: string
                        x-kubernetes-validations:
                        - message: proposeStep is part of the genesis and cannot change
                          rule: duration(self) == duration(oldSelf)
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .propose
                      message: timeouts.propose is from 10ms to 24h
                      rule: '!has(self.propose) || (duration(self.propose) >= duration(''10ms'')
                        && duration(self.propose) <= duration(''24h''))'
                    - fieldPath: .proposeStep
                      message: timeouts.proposeStep is from 1ms to 24h
                      rule: '!has(self.proposeStep) || (duration(self.proposeStep)
                        >= duration(''1ms'') && duration(self.proposeStep) <= duration(''24h''))'
                    - fieldPath: .prevote
                      message: timeouts.prevote is from 10ms to 24h
                      rule: '!has(self.prevote) || (duration(self.prevote) >= duration(''10ms'')
                        && duration(self.prevote) <= duration(''24h''))'
                    - fieldPath: .prevoteStep
                      message: timeouts.prevoteStep is from 1ms to 24h
                      rule: '!has(self.prevoteStep) || (duration(self.prevoteStep)
                        >= duration(''1ms'') && duration(self.prevoteStep) <= duration(''24h''))'
                    - fieldPath: .precommit
                      message: timeouts.precommit is from 10ms to 24h
                      rule: '!has(self.precommit) || (duration(self.precommit) >=
                        duration(''10ms'') && duration(self.precommit) <= duration(''24h''))'
                    - fieldPath: .precommitStep
                      message: timeouts.precommitStep is from 1ms to 24h
                      rule: '!has(self.precommitStep) || (duration(self.precommitStep)
                        >= duration(''1ms'') && duration(self.precommitStep) <= duration(''24h''))'
                type: object
                x-kubernetes-validations:
                - fieldPath: .evidenceMaxAge
                  message: evidenceMaxAge is part of the genesis and cannot change
                  rule: 'has(self.evidenceMaxAge) && has(oldSelf.evidenceMaxAge) ?
                    self.evidenceMaxAge == oldSelf.evidenceMaxAge : [self, oldSelf].all(p,
                    !has(p.evidenceMaxAge) || p.evidenceMaxAge in [1000, 100000])'
                - fieldPath: .authority
                  message: 'authority is part of the genesis and cannot change: where
                    the network was created without it, leave it out'
                  rule: has(self.authority) == has(oldSelf.authority) && (!has(self.authority)
                    || self.authority == oldSelf.authority)
                - fieldPath: .staking
                  message: 'staking is part of the genesis and cannot change: only
                    its defaults may be added or left out'
                  rule: has(self.staking) == has(oldSelf.staking) || [self, oldSelf].all(p,
                    !has(p.staking) || (double(p.staking.minStake) == 1.0 && p.staking.commissionPermille
                    == 100 && p.staking.absentLimit == 1000 && !p.staking.closed &&
                    duration(p.staking.unbonding) == duration('168h')))
                - message: 'maxTxs must be at least minTxs: no block could hold enough
                    transactions'
                  rule: '!has(self.minTxs) || !has(self.maxTxs) || self.maxTxs >=
                    self.minTxs'
                - fieldPath: .maxIdle
                  message: maxIdle is at most 24h; 0s disables empty blocks
                  rule: '!has(self.maxIdle) || duration(self.maxIdle) <= duration(''24h'')'
                - fieldPath: .clockDrift
                  message: clockDrift is from 100ms to 24h
                  rule: '!has(self.clockDrift) || (duration(self.clockDrift) >= duration(''100ms'')
                    && duration(self.clockDrift) <= duration(''24h''))'
              paused:
                description: |-
                  paused suspends reconciliation, for manual repairs. The chain continues. The operator only updates the status, and
                  records that the chain has begun and, with validators.keysSecretRef, where each validator votes.
                type: boolean
              peering:
                description: |-
                  peering lets other owners reach some pods, through Services "<name>-peer-<ordinal>" (TCP). A network that only joins needs none.
                  Changing it restarts nothing.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations of the Services. Values can contain "{ordinal}".
                    maxProperties: 32
                    type: object
                  externalTrafficPolicy:
                    description: |-
                      externalTrafficPolicy of the Services. Local keeps the addresses of peers, which nodes use to limit connections. With
                      Local and NodePort, host must lead to the machine that runs the pod. Default: Cluster.
                    enum:
                    - Cluster
                    - Local
                    type: string
                  host:
                    description: |-
                      host is the name or IP address that others dial, without a port. "{ordinal}" stands for the pod's ordinal. Default: the address of
                      the load balancer.
                    maxLength: 253
                    pattern: ^(([a-z0-9]|\{ordinal\})+([-.]+([a-z0-9]|\{ordinal\})+)*|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]+)$
                    type: string
                  loadBalancerClass:
                    description: |-
                      loadBalancerClass selects the controller that provides the load balancer. Default: that of the cloud. As in a Service, it can
                      change only together with the type.
                    maxLength: 317
                    minLength: 1
                    type: string
                  loadBalancerSourceRanges:
                    description: 'loadBalancerSourceRanges are the CIDR ranges from
                      which the load balancer accepts connections, if it supports
                      this. Default: all.'
                    items:
                      format: cidr
                      maxLength: 49
                      type: string
                    maxItems: 64
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  pods:
                    default: 2
                    description: pods is how many pods get a Service, from ordinal
                      0. Default 2.
                    format: int32
                    maximum: 200
                    minimum: 1
                    type: integer
                  services:
                    description: 'services fixes the addresses of the Services: the
                      first entry is for pod 0, the second for pod 1, and so on.'
                    items:
                      description: PeeringServiceSpec fixes the address at which other
                        owners reach one pod.
                      properties:
                        annotations:
                          additionalProperties:
                            type: string
                          description: annotations of this Service only. They replace
                            those of spec.peering.annotations with the same key.
                          maxProperties: 32
                          type: object
                        loadBalancerIP:
                          description: |-
                            loadBalancerIP is an address that you have reserved for the load balancer. Some clouds take it only as an annotation. It has no
                            effect with NodePort.
                          maxLength: 45
                          pattern: ^([0-9]{1,3}(\.[0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]+)$
                          type: string
                        port:
                          description: |-
                            port that others dial: the node port with NodePort, else the port of the load balancer. Default: 8010 on a load balancer.
                            Kubernetes chooses a node port, and the operator asks for the same one whenever it creates the Service again.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  type:
                    description: type of the Services. Required.
                    enum:
                    - LoadBalancer
                    - NodePort
                    type: string
                required:
                - type
                type: object
                x-kubernetes-validations:
                - fieldPath: .host
                  message: host is required with NodePort
                  rule: self.type != 'NodePort' || has(self.host)
                - fieldPath: .host
                  message: host needs {ordinal} with several load balancers
                  rule: self.type != 'LoadBalancer' || !has(self.host) || self.pods
                    == 1 || self.host.contains('{ordinal}')
                - fieldPath: .externalTrafficPolicy
                  message: externalTrafficPolicy Local needs {ordinal} in host with
                    several node ports
                  rule: '!has(self.externalTrafficPolicy) || self.externalTrafficPolicy
                    != ''Local'' || self.type != ''NodePort'' || self.pods == 1 ||
                    !has(self.host) || self.host.contains(''{ordinal}'')'
                - fieldPath: .type
                  message: loadBalancerClass and loadBalancerSourceRanges need type
                    LoadBalancer
                  rule: self.type == 'LoadBalancer' || !(has(self.loadBalancerClass)
                    || has(self.loadBalancerSourceRanges))
                - fieldPath: .loadBalancerClass
                  message: 'Kubernetes cannot change the class of a load balancer:
                    remove spec.peering first'
                  rule: 'self.type != ''LoadBalancer'' || oldSelf.type != ''LoadBalancer''
                    || (has(self.loadBalancerClass) ? has(oldSelf.loadBalancerClass)
                    && self.loadBalancerClass == oldSelf.loadBalancerClass : !has(oldSelf.loadBalancerClass))'
              podTemplate:
                default: {}
                description: |-
                  podTemplate sets labels, annotations, environment variables, the ServiceAccount and the shutdown delay of the node pods.
                  Changing it restarts them, one by one.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations to add.
                    maxProperties: 32
                    type: object
                  env:
                    description: env are further environment variables of the node
                      container.
                    items:
                      description: EnvVar is an environment variable.
                      properties:
                        name:
                          description: name of the variable. For the pods of nodes,
                            every flag of `posnet node` has one, such as POSNET_CACHE_MIB.
                          maxLength: 253
                          minLength: 1
                          type: string
                        value:
                          description: value of the variable.
                          maxLength: 4096
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  labels:
                    additionalProperties:
                      type: string
                    description: labels to add.
                    maxProperties: 32
                    type: object
                  serviceAccountName:
                    description: |-
                      serviceAccountName is an existing ServiceAccount for all pods of the network that name no other. Its token for the
                      Kubernetes API is not mounted. Default: one with the network's name, which the operator creates.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  shutdownDelaySeconds:
                    description: |-
                      shutdownDelaySeconds is how long a deleted pod continues to answer, so that load balancers can stop sending requests to it.
                      The grace period grows by the same time. Default 5.
                    format: int32
                    maximum: 300
                    minimum: 0
                    type: integer
                type: object
              private:
                description: |-
                  private makes the nodes serve the chain only to its validators and their guests, and makes the API require a token.
                  Changing it restarts the pods, one by one. Default: true for a chain that the operator begins. A chain that exists,
                  also in an invitation, an archive or on old volumes, stays as it is, so only false opens a private network.
                type: boolean
              recovery:
                description: |-
                  recovery continues a chain that has lost its quorum permanently: see docs/recovery.md. Setting it restarts nothing.
                  Removing it undoes nothing: the pods keep a record that they have adopted, and new pods get it too.
                properties:
                  configMap:
                    description: |-
                      configMap is the name of the ConfigMap, in this namespace, with the record under the key "recovery.json".
                      `kubectl posnet recovery plan` and `import` create it. You can delete it when the recovery has finished.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  fingerprint:
                    description: |-
                      fingerprint of the record, all 64 hexadecimal digits. Compare it with the other owners first. The pods get the
                      record only if it has this fingerprint.
                    maxLength: 64
                    pattern: ^[0-9a-f]{64}$
                    type: string
                required:
                - configMap
                - fingerprint
                type: object
              resources:
                description: resources of the node container. There is no default
                  CPU limit, because a throttled validator misses votes.
                properties:
                  limits:
                    additionalProperties:
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                      x-kubernetes-preserve-unknown-fields: true
                      not: {enum: [true, false, [], {}]}
                      maxItems: 0
                      maxProperties: 0
                    description: |-
                      limits of each pod. The node uses an eighth of its memory limit as a cache, so raise the limit for chains with many accounts.
                      Default: 512Mi memory, or the memory request if that is higher. "0" means no limit.
                    maxProperties: 16
                    type: object
                  requests:
                    additionalProperties:
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                      x-kubernetes-preserve-unknown-fields: true
                      not: {enum: [true, false, [], {}]}
                      maxItems: 0
                      maxProperties: 0
                    description: 'requests of each pod. Default, if spec.resources
                      is omitted: 100m CPU and 128Mi memory.'
                    maxProperties: 16
                    type: object
                type: object
              restore:
                description: |-
                  restore fills empty volumes from a backup, instead of beginning a new chain: see docs/backup.md#restore. The chain
                  then continues with a recovery. It acts once, and may stay in the spec afterwards.
                properties:
                  before:
                    description: |-
                      before makes the pods end with the last block before a date (2026-12-24, in UTC), a time (2026-12-24T18:00:00Z) or a
                      height. The recovery then gives up all later blocks. Default: they end with the last block of the archive.
                    maxLength: 40
                    pattern: ^([1-9][0-9]{0,17}|[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]+(Z|[-+][0-9:]+))?)$
                    type: string
                  caConfigMap:
                    description: caConfigMap is the name of a ConfigMap, in this namespace,
                      whose key "ca.crt" has the endpoint's certificate authority.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  claimName:
                    description: |-
                      claimName is a PersistentVolumeClaim of this namespace that holds the archive instead of a bucket. Its storage should
                      outlive the cluster.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  credentialsSecret:
                    description: |-
                      credentialsSecret is the name of a Secret, in this namespace, with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,
                      and optionally AWS_SESSION_TOKEN.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  endpoint:
                    description: |-
                      endpoint is the address of an S3-compatible server, such as https://minio.example.com:9000, or
                      https://storage.googleapis.com for Google Cloud Storage. Default: Amazon S3.
                    maxLength: 300
                    pattern: ^https?://[^/@\s$]+/?$
                    type: string
                  genesisHash:
                    description: genesisHash of the chain, 64 hexadecimal digits.
                      Take it from your own records, and not from the bucket.
                    maxLength: 64
                    pattern: ^[0-9a-f]{64}$
                    type: string
                  identitySecret:
                    description: |-
                      identitySecret is the name of a Secret, in this namespace, whose key "identity" has the private keys of age that
                      decrypt the archive.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  podTemplate:
                    description: |-
                      podTemplate has what the pods need to reach the archive, such as a proxy. They have it only while they restore.
                      Default, except in a rehearsal: that of spec.backup when the restore begins, if both have the same endpoint.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations to add.
                        maxProperties: 32
                        type: object
                      env:
                        description: env are further environment variables of the
                          init container, such as HTTPS_PROXY.
                        items:
                          description: EnvVar is an environment variable.
                          properties:
                            name:
                              description: name of the variable. For the pods of nodes,
                                every flag of `posnet node` has one, such as POSNET_CACHE_MIB.
                              maxLength: 253
                              minLength: 1
                              type: string
                            value:
                              description: value of the variable.
                              maxLength: 4096
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 32
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      labels:
                        additionalProperties:
                          type: string
                        description: labels to add.
                        maxProperties: 32
                        type: object
                    type: object
                  region:
                    description: |-
                      region is the region to try first. If the server names another one for the bucket, that one is used.
                      Default: the region in an endpoint of Amazon, or the one that EKS gives to the pod, or else the server is asked.
                    maxLength: 63
                    pattern: ^[-A-Za-z0-9_]+$
                    type: string
                  rehearsal:
                    description: |-
                      rehearsal makes a new network a copy for practice, which may run beside the original. It contacts no outside peer,
                      runs no backup, export or webhook, posts to no chat, is not monitored, and has no Ingress, load balancer or node
                      port. Set it at creation: it is permanent. A payment that is signed in a rehearsal is valid on the real chain.
                    type: boolean
                  resources:
                    description: |-
                      resources replace the requests and limits of the init container that fills a volume. Those that are not named are
                      as in spec.resources.
                    properties:
                      limits:
                        additionalProperties:
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                          x-kubernetes-preserve-unknown-fields: true
                          not: {enum: [true, false, [], {}]}
                          maxItems: 0
                          maxProperties: 0
                        description: limits of the pod. A limit below the default
                          request lowers that request. "0" means no limit.
                        maxProperties: 16
                        type: object
                      requests:
                        additionalProperties:
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                          x-kubernetes-preserve-unknown-fields: true
                          not: {enum: [true, false, [], {}]}
                          maxItems: 0
                          maxProperties: 0
                        description: requests of the pod. A request above the default
                          limit raises that limit.
                        maxProperties: 16
                        type: object
                    type: object
                  serviceAccountName:
                    description: |-
                      serviceAccountName is a ServiceAccount of this namespace whose AWS role may use the bucket, through IRSA or EKS Pod
                      Identity. The workload identities of Google and Azure do not work: Google Cloud Storage needs an HMAC key in
                      credentialsSecret.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  since:
                    description: |-
                      since makes the pods begin at the newest snapshot before a date (2026-12-24), a time (2026-12-24T18:00:00Z) or a
                      height. "latest" is the fastest. Default: they execute every block of the archive.
                    maxLength: 40
                    pattern: ^(latest|[1-9][0-9]{0,17}|[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]+(Z|[-+][0-9:]+))?)$
                    type: string
                  trustHash:
                    description: trustHash is the hash of a block that the pods must
                      restore. Only a snapshot without a proof needs it.
                    maxLength: 64
                    pattern: ^[0-9a-f]{64}$
                    type: string
                  url:
                    description: |-
                      url is s3://BUCKET/PREFIX. The bucket must exist, and several chains may share a prefix. With claimName it is a
                      directory directly in the volume. Default there: the volume's root.
                    maxLength: 512
                    pattern: ^(s3://[a-z0-9][-a-z0-9._]+(/[-A-Za-z0-9._=/]*)?|/?[A-Za-z0-9][-A-Za-z0-9._]*/?)$
                    type: string
                required:
                - genesisHash
                type: object
                x-kubernetes-validations:
                - message: set either a url that begins with s3://, or claimName
                  rule: has(self.claimName) != (has(self.url) && self.url.startsWith('s3://'))
                - message: endpoint, region, credentialsSecret and caConfigMap are
                    for a bucket, and not for claimName
                  rule: '!has(self.claimName) || !(has(self.endpoint) || has(self.region)
                    || has(self.credentialsSecret) || has(self.caConfigMap))'
                - message: a bucket needs credentialsSecret or serviceAccountName
                  rule: has(self.claimName) || has(self.credentialsSecret) || has(self.serviceAccountName)
              scheduling:
                default: {}
                description: scheduling is where pods may run.
                properties:
                  affinity:
                    description: 'affinity as in a pod''s spec.affinity; unknown fields
                      are refused. Default: validators prefer different machines.'
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: 'nodeSelector: labels a machine must have.'
                    maxProperties: 32
                    type: object
                  priorityClassName:
                    description: 'priorityClassName of the pods. Default: none.'
                    maxLength: 253
                    type: string
                  runtimeClassName:
                    description: 'runtimeClassName of the pods, such as a sandbox.
                      Default: none.'
                    maxLength: 253
                    type: string
                  schedulerName:
                    description: 'schedulerName of the scheduler that places the pods.
                      Default: the cluster''s own.'
                    maxLength: 253
                    type: string
                  tolerations:
                    description: tolerations let pods onto tainted machines.
                    items:
                      description: Toleration tolerates a taint; the fields are those
                        of a pod's toleration.
                      properties:
                        effect:
                          description: 'effect: NoSchedule, PreferNoSchedule or NoExecute;
                            empty tolerates all.'
                          enum:
                          - ""
                          - NoSchedule
                          - PreferNoSchedule
                          - NoExecute
                          type: string
                        key:
                          description: key of the taint; empty tolerates every key.
                          type: string
                        operator:
                          description: 'operator: Equal or Exists. Default Equal.'
                          enum:
                          - Equal
                          - Exists
                          type: string
                        tolerationSeconds:
                          description: 'tolerationSeconds: how long NoExecute is tolerated.
                            Default: without limit.'
                          format: int64
                          type: integer
                        value:
                          description: value of the taint, with Equal.
                          type: string
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  topologySpread:
                    description: 'topologySpread spreads the pods over the values
                      of a machine label. Default: over zones, where the scheduler
                      can.'
                    items:
                      description: TopologySpread keeps the number of pods per value
                        of a machine label even.
                      properties:
                        maxSkew:
                          default: 1
                          description: maxSkew is the maximum difference in the number
                            of pods between two topology domains, such as zones. Default
                            1.
                          format: int32
                          minimum: 1
                          type: integer
                        topologyKey:
                          description: topologyKey is the machine label, such as "topology.kubernetes.io/zone".
                          maxLength: 317
                          minLength: 1
                          type: string
                        whenUnsatisfiable:
                          default: ScheduleAnyway
                          description: 'whenUnsatisfiable: DoNotSchedule or ScheduleAnyway.
                            Default ScheduleAnyway.'
                          enum:
                          - DoNotSchedule
                          - ScheduleAnyway
                          type: string
                      required:
                      - topologyKey
                      type: object
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              service:
                default: {}
                description: 'service is how the API is exposed: Service "<name>-api",
                  port 8050, ready pods only.'
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations of the Service, for load balancers and
                      external DNS.
                    maxProperties: 32
                    type: object
                  externalTrafficPolicy:
                    description: |-
                      externalTrafficPolicy of the Service. Local keeps the addresses of clients, so that each has its own rate limit, but
                      only machines with a ready pod accept connections. Default: Cluster, with which a node sees a machine's address.
                    enum:
                    - Cluster
                    - Local
                    type: string
                  loadBalancerClass:
                    description: |-
                      loadBalancerClass selects the controller that provides the load balancer. Default: that of the cloud. As in a Service, it can
                      change only together with the type.
                    maxLength: 317
                    minLength: 1
                    type: string
                  loadBalancerSourceRanges:
                    description: 'loadBalancerSourceRanges are the CIDR ranges from
                      which the load balancer accepts connections, if it supports
                      this. Default: all.'
                    items:
                      format: cidr
                      maxLength: 49
                      type: string
                    maxItems: 64
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  type:
                    default: ClusterIP
                    description: 'type of the Service: ClusterIP, NodePort or LoadBalancer.
                      Default ClusterIP.'
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                type: object
                x-kubernetes-validations:
                - fieldPath: .externalTrafficPolicy
                  message: externalTrafficPolicy needs type NodePort or LoadBalancer
                  rule: '!has(self.externalTrafficPolicy) || self.type != ''ClusterIP'''
                - fieldPath: .type
                  message: loadBalancerClass and loadBalancerSourceRanges need type
                    LoadBalancer
                  rule: self.type == 'LoadBalancer' || !(has(self.loadBalancerClass)
                    || has(self.loadBalancerSourceRanges))
                - fieldPath: .loadBalancerClass
                  message: 'Kubernetes cannot change the class of a load balancer:
                    set type to ClusterIP first'
                  rule: 'self.type != ''LoadBalancer'' || oldSelf.type != ''LoadBalancer''
                    || (has(self.loadBalancerClass) ? has(oldSelf.loadBalancerClass)
                    && self.loadBalancerClass == oldSelf.loadBalancerClass : !has(oldSelf.loadBalancerClass))'
              stopped:
                description: stopped deletes all pods and keeps their data, for example
                  overnight. When you unset it, the pods start and the chain resumes.
                type: boolean
              storage:
                default: {}
                description: storage configures the volume of each node.
                properties:
                  accessMode:
                    default: ReadWriteOncePod
                    description: |-
                      accessMode of the volumes. ReadWriteOncePod prevents two pods from using the same keys. Use ReadWriteOnce only if the storage
                      requires it. Default ReadWriteOncePod. A change applies only to new volumes.
                    enum:
                    - ReadWriteOncePod
                    - ReadWriteOnce
                    type: string
                  archives:
                    description: |-
                      archives is how many validators, from ordinal 0 on, keep all blocks. Their volumes grow with the chain. Default 0. Changing
                      it restarts nothing. The Service "<name>-archive" leads to these archive pods. Use at least 2, so that one can refill the other.
                    format: int32
                    maximum: 200
                    minimum: 0
                    type: integer
                  keepBlocks:
                    description: |-
                      keepBlocks is the number of recent blocks that each node always keeps. A node prunes older blocks when its volume is 70 % full.
                      With spec.backup, it prunes only those that the backup has. Without one, it deletes their only copy. Default: 100 with
                      spec.backup, and otherwise all blocks stay. Changing it restarts nothing.
                    format: int64
                    minimum: 100
                    type: integer
                  maxSize:
                    description: |-
                      maxSize enables automatic expansion up to this size. All volumes grow by 50 % when one is more than 80 % full or will be full within
                      a day.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  retention:
                    default: Retain
                    description: |-
                      retention decides whether volumes, genesis, treasury and faucet are kept when the PoSNetwork is deleted. With Retain, the
                      PersistentVolumes also outlive their claims and the namespace, until you delete them. Default Retain. After a change, wait
                      for the condition StorageSynced before you delete the network.
                    enum:
                    - Retain
                    - Delete
                    type: string
                  size:
                    default: 10Gi
                    description: |-
                      size of each node's volume. Default 10Gi. A larger size expands existing volumes if the storage class allows it. Volumes never
                      shrink: a smaller size sets the condition StorageSynced to False.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  storageClassName:
                    description: 'storageClassName of the volumes. Default: the cluster''s
                      default class. A change applies only to new volumes.'
                    maxLength: 253
                    type: string
                type: object
                x-kubernetes-validations:
                - fieldPath: .maxSize
                  message: storage.maxSize must be at least storage.size
                  rule: '!has(self.maxSize) || !has(self.size) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size)))
                    >= 0'
                - fieldPath: .size
                  message: storage.size is more than 0
                  rule: '!has(self.size) || quantity(string(self.size)).isGreaterThan(quantity(''0''))'
              telemetry:
                default: {}
                description: telemetry adds annotations for monitoring systems.
                properties:
                  datadog:
                    default: {}
                    description: datadog adds autodiscovery annotations, unified service
                      tags and DD_* environment to the pods.
                    properties:
                      enabled:
                        default: true
                        description: enabled adds them. Default true.
                        type: boolean
                      env:
                        description: 'env is the unified service tag "env". Default:
                          that of the agent.'
                        maxLength: 63
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$
                        type: string
                      extraMetrics:
                        description: |-
                          extraMetrics are sent in addition to those that the dashboard and monitors use. Name them as /metrics does, such as
                          posnet_http_requests_total, and histograms without _bucket. Datadog bills them as custom metrics.
                        items:
                          maxLength: 128
                          pattern: ^[a-z][a-z0-9_]*$
                          type: string
                        maxItems: 128
                        type: array
                        x-kubernetes-list-type: set
                      service:
                        default: posnet
                        description: service is the unified service tag "service".
                          Default "posnet".
                        maxLength: 63
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$
                        type: string
                      version:
                        description: 'version is the unified service tag "version".
                          Default: the tag of the image.'
                        maxLength: 63
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$
                        type: string
                    type: object
                type: object
              treasury:
                default: {}
                description: treasury is the operator's account (Secret "<name>-treasury"),
                  which stakes to the validators. Immutable.
                properties:
                  balance:
                    default: "1000000"
                    description: balance of the treasury in addition to what it has
                      bonded to the validators, in POS. Default "1000000".
                    maxLength: 20
                    pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: the treasury's balance is part of the genesis and cannot
                        change
                      rule: quantity(string(self)).compareTo(quantity(string(oldSelf)))
                        == 0
                    - message: an amount is at least 0
                      rule: double(self) >= 0.0
                type: object
              upgrade:
                description: upgrade moves the chain to a newer version of the protocol
                  while it runs.
                properties:
                  height:
                    description: |-
                      height of the first block with that version. Default: about a minute ahead, and at least 50 blocks. If the chain has validators
                      outside this PoSNetwork, set the same height everywhere. It must then be ahead of the chain, unless that has halted.
                    format: int64
                    minimum: 1
                    type: integer
                  version:
                    description: |-
                      version of the protocol. The nodes switch to it at one height, without a restart; it cannot be undone.
                      A running chain cannot skip a version: one of version 2 must reach version 3 before version 4.
                    format: int64
                    maximum: 4
                    minimum: 2
                    type: integer
                required:
                - version
                type: object
              validators:
                default: {}
                description: validators declares the validator pods and their stake.
                properties:
                  keysSecretRef:
                    description: |-
                      keysSecretRef names a Secret with existing keys; by default each pod generates its own. For each ordinal N, the Secret contains
                      "N.account.pem", "N.consensus.pem", "N.vrf.pem" and "N.node.pem" (PKCS#8). A validator that has signed before also needs
                      "N.sign-state". Each node sees only its own keys. Immutable.
                    properties:
                      name:
                        description: name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  overrides:
                    description: overrides set a different stake for individual validators.
                    items:
                      description: StakeOverride is the stake of one validator.
                      properties:
                        ordinal:
                          description: ordinal of the validator's pod, from 0.
                          format: int32
                          maximum: 199
                          minimum: 0
                          type: integer
                        stake:
                          description: stake in POS; "0" for none.
                          maxLength: 20
                          pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                          - message: an amount is at least 0
                            rule: double(self) >= 0.0
                      required:
                      - ordinal
                      - stake
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-map-keys:
                    - ordinal
                    x-kubernetes-list-type: map
                  replaceLostAfter:
                    description: |-
                      replaceLostAfter is how long the machine with a validator's volume must be gone before the operator deletes the
                      pod and its volume claim, such as "15m". The new pod gets new keys, and the stake moves to them. The operator
                      replaces at most one validator in an hour, and only while the others have a quorum and the treasury can pay.
                      Validators with keysSecretRef are never replaced, and with stakePolicy Report the field has no effect.
                      Default: no validator is replaced.
                    maxLength: 32
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                    type: string
                    x-kubernetes-validations:
                    - message: 'replaceLostAfter is more than 0: remove it to replace
                        no validator'
                      rule: duration(self) > duration('0s')
                  replicas:
                    default: 4
                    description: |-
                      replicas is the number of validator pods. Added pods catch up and receive the declared stake. Removed pods leave the validator set
                      first. If they keep stake that the operator does not unbond, scaling down is refused unless more than 2/3 of all
                      stake stays online. A network needs at least 4 validators to survive the failure of one.
                    format: int32
                    maximum: 200
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: 'a network has at least one validator: to end all pods
                        and keep the chain, set spec.stopped'
                      rule: self > 0
                  stake:
                    default: "1000"
                    description: |-
                      stake of each validator in POS, bonded by the treasury. With join or peering, set "0" to withdraw from the chain.
                      Default "1000".
                    maxLength: 20
                    pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: an amount is at least 0
                      rule: double(self) >= 0.0
                  stakePolicy:
                    description: |-
                      stakePolicy applies when the treasury's stake on the chain differs from this spec. With Enforce, the operator corrects the stake of
                      each pod and unstakes from all other validators. On a chain with other owners, it unstakes only from validators that this
                      network once ran. It does not replace slashed stake. With Report, it only sets the condition StakeSynced.
                      Enforce requires protocol version 2 or later. Default: Report if the chain began with version 1, otherwise Enforce.
                    enum:
                    - Enforce
                    - Report
                    type: string
                type: object
              watchedAccounts:
                description: |-
                  watchedAccounts are the accounts whose POS the nodes report as metrics, so that an alert fires before they cannot pay
                  fees. Running nodes apply a change within two minutes, without a restart. They log and ignore an address with a typing error.
                items:
                  description: AccountAddress is an account's address in its bech32m
                    form, "pos1" and 58 characters.
                  maxLength: 62
                  pattern: ^pos1[02-9ac-hj-np-z]{58}$
                  type: string
                maxItems: 100
                type: array
                x-kubernetes-list-type: set
              webhooks:
                description: |-
                  webhooks post each entry to an application: see docs/webhooks.md. A change restarts no validator. Removing one keeps the
                  volume with its position, so it continues there if you declare it again.
                items:
                  description: WebhookSpec declares a receiver to which the Deployment
                    "<network>-webhook-<name>" posts each entry.
                  properties:
                    accounts:
                      description: 'accounts whose entries are posted. Default: all.'
                      items:
                        description: AccountAddress is an account's address in its
                          bech32m form, "pos1" and 58 characters.
                        maxLength: 62
                        pattern: ^pos1[02-9ac-hj-np-z]{58}$
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    assets:
                      description: |-
                        assets whose entries are posted: IDs such as EURB.812.3, or "*" for all. A new webhook does not start
                        without them. One that has run without them posts POS.
                      items:
                        maxLength: 64
                        pattern: ^(\*|POS|[A-Z0-9]+\.[0-9]+\.[0-9]+)$
                        type: string
                      maxItems: 32
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    caSecret:
                      description: 'caSecret is a Secret whose key "ca.crt" has the
                        CA of the receiver''s certificate. Default: those of the image.'
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    from:
                      description: |-
                        from is the height of the first block to post. It has no effect once the webhook has a position. Default: the block
                        after status.height when the webhook is declared. That is block 1 if you declare it with the network, or during a restore.
                        `kubectl posnet restore` sets it to the block at which the saved webhook began.
                      format: int64
                      minimum: 1
                      type: integer
                    name:
                      description: name of the webhook.
                      maxLength: 30
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                      x-kubernetes-validations:
                      - message: the name must not end with -nodes or -reader, which
                          the operator adds to the names of its objects
                        rule: '!self.endsWith(''-nodes'') && !self.endsWith(''-reader'')'
                    onLoss:
                      description: |-
                        onLoss is what happens if a recovery has undone entries that the receiver may hold. With Stop, the webhook fails until
                        you set undone. With Notify, it posts the notice entries.undone and continues; the receiver must handle that, as
                        docs/webhooks.md#after-a-loss describes. Default Stop.
                      enum:
                      - Stop
                      - Notify
                      type: string
                    podTemplate:
                      description: podTemplate adds to its pod.
                      properties:
                        annotations:
                          additionalProperties:
                            type: string
                          description: annotations to add, such as those of a service
                            mesh.
                          maxProperties: 32
                          type: object
                        env:
                          description: env are further environment variables, such
                            as HTTPS_PROXY.
                          items:
                            description: EnvVar is an environment variable.
                            properties:
                              name:
                                description: name of the variable. For the pods of
                                  nodes, every flag of `posnet node` has one, such
                                  as POSNET_CACHE_MIB.
                                maxLength: 253
                                minLength: 1
                                type: string
                              value:
                                description: value of the variable.
                                maxLength: 4096
                                type: string
                            required:
                            - name
                            type: object
                          maxItems: 32
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        labels:
                          additionalProperties:
                            type: string
                          description: labels to add.
                          maxProperties: 32
                          type: object
                        resources:
                          description: resources replace the operator's requests and
                            limits. Those that are not named keep their defaults.
                          properties:
                            limits:
                              additionalProperties:
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                                x-kubernetes-preserve-unknown-fields: true
                                not: {enum: [true, false, [], {}]}
                                maxItems: 0
                                maxProperties: 0
                              description: limits of the pod. A limit below the default
                                request lowers that request. "0" means no limit.
                              maxProperties: 16
                              type: object
                            requests:
                              additionalProperties:
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                                x-kubernetes-preserve-unknown-fields: true
                                not: {enum: [true, false, [], {}]}
                                maxItems: 0
                                maxProperties: 0
                              description: requests of the pod. A request above the
                                default limit raises that limit.
                              maxProperties: 16
                              type: object
                          type: object
                      type: object
                    serviceAccountName:
                      description: 'serviceAccountName is an existing ServiceAccount
                        for its pod. Default: that of the nodes.'
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    signingSecret:
                      description: |-
                        signingSecret is a Secret whose key "secret" signs the requests: "whsec_" and base64, one per line. Default:
                        "<network>-webhook-<name>", which the operator creates if it is missing.
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    skip:
                      description: |-
                        skip lists the ids of entries that are not posted, because the receiver always refuses them. The status shows the id
                        of the entry at which delivery is stuck.
                      items:
                        maxLength: 80
                        pattern: ^[0-9][-0-9a-z]*$
                        type: string
                      maxItems: 100
                      type: array
                      x-kubernetes-list-type: set
                    storage:
                      description: |-
                        storage is the volume claim with its position. A change applies only to a claim that has no volume yet. Default: 1Gi, of
                        the class in spec.storage.
                      properties:
                        size:
                          description: size of the volume.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE][-+]?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        storageClassName:
                          description: storageClassName of the volume.
                          maxLength: 253
                          type: string
                      type: object
                    undone:
                      description: |-
                        undone is the first lost height of one loss whose entries the receiver has undone, or never had. The webhook then
                        continues there. The status names that height.
                      format: int64
                      minimum: 1
                      type: integer
                    url:
                      description: url of the receiver, without a user and password.
                      maxLength: 2048
                      pattern: ^https?://[^/@\s?#]+([/?][^\s]*)?$
                      type: string
                  required:
                  - name
                  - url
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
            x-kubernetes-validations:
            - fieldPath: .allocations
              message: 'allocations are opening balances of the genesis and cannot
                change: send a transfer instead'
              rule: '(has(self.allocations) ? size(self.allocations) : 0) == (has(oldSelf.allocations)
                ? size(oldSelf.allocations) : 0)'
            - fieldPath: .validators
              message: 'keysSecretRef cannot change after creation: the genesis holds
                the keys it brought'
              rule: has(self.validators.keysSecretRef) == has(oldSelf.validators.keysSecretRef)
                && (!has(self.validators.keysSecretRef) || self.validators.keysSecretRef
                == oldSelf.validators.keysSecretRef)
            - fieldPath: .validators
              message: 'at least one validator needs stake: otherwise no validator
                can forge the first block'
              rule: has(self.join) || has(self.peering) || double(self.validators.stake)
                > 0.0 || (has(self.validators.overrides) && self.validators.overrides.exists(o,
                double(o.stake) > 0.0))
            - fieldPath: .join
              message: 'join cannot change after creation: delete the PoSNetwork and
                create it again'
              rule: has(self.join) == has(oldSelf.join)
            - fieldPath: .join
              message: 'join excludes chainID, allocations and faucet: the genesis
                comes from the invitation'
              rule: '!has(self.join) || !(has(self.chainID) || self.faucet.enabled
                || (has(self.allocations) && size(self.allocations) > 0))'
          status:
            default:
              observedGeneration: -1
            description: status is the state that the operator last observed. For
              live figures, use the metrics.
            properties:
              backup:
                description: backup is how far the archive of spec.backup reaches,
                  about half a minute ago at most.
                properties:
                  firstHeight:
                    description: firstHeight is the block from which the archive has
                      every one.
                    format: int64
                    type: integer
                  height:
                    description: height of its last block.
                    format: int64
                    type: integer
                  id:
                    description: id changes with the location and with each recovery.
                      The operator compares only heights of the same id.
                    type: string
                  otherChains:
                    description: otherChains are the genesis hashes of the other chains
                      at the location, unless spec.backup.otherChains is Allow.
                    items:
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  previous:
                    description: previous is how far the archive has reached before.
                      It is set only while the archive lacks some of these blocks.
                    properties:
                      firstHeight:
                        description: firstHeight is that of its first block.
                        format: int64
                        type: integer
                      height:
                        description: height is that of its last block.
                        format: int64
                        type: integer
                    required:
                    - firstHeight
                    - height
                    type: object
                  snapshotHeight:
                    description: snapshotHeight is the height of its newest snapshot.
                    format: int64
                    type: integer
                  time:
                    description: time of that block.
                    format: date-time
                    type: string
                  verifiedTime:
                    description: verifiedTime is when a run of spec.backup.verify
                      last succeeded.
                    format: date-time
                    type: string
                  warnings:
                    description: warnings are what the writer has found although it
                      stores blocks, such as a second writer.
                    items:
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              chainID:
                description: chainID of the chain.
                type: string
              clients:
                description: clients are those of spec.api.clients.
                items:
                  description: ClientStatus is the state of an entry of spec.api.clients.
                  properties:
                    name:
                      description: name of the client.
                      type: string
                    oldTokenValidUntil:
                      description: oldTokenValidUntil is set while nodes still accept
                        a replaced token.
                      format: date-time
                      type: string
                    rotation:
                      description: rotation is the value in the spec for which the
                        token in the Secret was made.
                      type: string
                    secret:
                      description: secret is the name of its Secret, once that exists.
                      type: string
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              conditions:
                description: |-
                  conditions: Ready, Available, Progressing, Degraded, FaultTolerant, GenesisReady, StakeSynced, SpareStake, StorageSynced,
                  BackedUp, Reconciling, Stalled; ClientsReady with spec.api.clients; BooksCurrent with spec.exports or spec.webhooks;
                  DesksReady with spec.desks; CertificatesReady with spec.api.tlsSecret; DrainsProtected, StorageSufficient,
                  LedgerProtected and ProtocolCurrent while they are False.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              defaultImage:
                description: defaultImage is the image that the operator ran when
                  the network was created. Operator upgrades do not change it.
                type: string
              desks:
                description: desks are those of spec.desks.
                items:
                  description: DeskStatus is whether a desk serves, and where.
                  properties:
                    awaitsRecords:
                      description: awaitsRecords means that a restore has yet to bring
                        its records back. Keep the backup's key in the cluster until
                        then.
                      type: boolean
                    message:
                      description: message is why the state is not Serving, or how
                        the desk waits for a switch of the protocol.
                      maxLength: 1024
                      type: string
                    name:
                      description: name in the spec.
                      type: string
                    state:
                      description: state is Serving, Starting, Failing, Stopped or
                        Held.
                      type: string
                    unreadySince:
                      description: unreadySince is the time from which it should have
                        served, and has not.
                      format: date-time
                      type: string
                    url:
                      description: url is that of the spec, or the host of its Ingress
                        with https://, or else the address of its Service.
                      type: string
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              exports:
                description: exports are those of spec.exports.
                items:
                  description: DeliveryStatus is how far an export or a webhook has
                    come.
                  properties:
                    behindSince:
                      description: behindSince is the time from which entries may
                        be missing. It is not set while the state is Current.
                      format: date-time
                      type: string
                    entry:
                      description: entry is the id of the entry that the receiver
                        of a webhook does not accept.
                      type: string
                    from:
                      description: from is the block at which a webhook begins whose
                        spec names none.
                      format: int64
                      type: integer
                    height:
                      description: height of the last block whose entries have all
                        been delivered. Empty blocks are counted only every five minutes.
                      format: int64
                      type: integer
                    lagSeconds:
                      description: |-
                        lagSeconds is for how long a final entry may have been waiting. It is 0 while the state is Current, and does not
                        grow while it is Stopped or Held.
                      format: int64
                      type: integer
                    message:
                      description: message is why the state is not Current.
                      maxLength: 1024
                      type: string
                    name:
                      description: name in the spec.
                      type: string
                    state:
                      description: state is Current, Starting, Behind, Failing, Stopped
                        or Held.
                      type: string
                  required:
                  - lagSeconds
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              fingerprint:
                description: fingerprint of the invitation in use. Compare it with
                  the one that the inviter sees.
                type: string
              genesisHash:
                description: genesisHash identifies the chain, 64 hexadecimal digits.
                  Once set it never changes.
                type: string
              height:
                description: |-
                  height of the chain. With the default poll interval, it is refreshed within 30 seconds of a transaction. While blocks
                  are empty, it is refreshed every 5 minutes, and whenever another status field changes. It falls if the chain is lost.
                format: int64
                type: integer
              heightTime:
                description: heightTime is when height was read.
                format: date-time
                type: string
              highestBlock:
                description: |-
                  highestBlock is the highest final block that the operator has recorded. It is refreshed with height, and falls only
                  with a recovery that accepts a loss. If the pods lose it, the network reports ChainLost.
                properties:
                  hash:
                    description: hash of the block, if it is known.
                    type: string
                  height:
                    description: height of the block.
                    format: int64
                    type: integer
                  replaced:
                    description: replaced means that the pods have another block at
                      this height.
                    type: boolean
                required:
                - height
                type: object
              image:
                description: image in the pod template of the StatefulSet. It differs
                  from the spec after a failed rollout or a manual change.
                type: string
              nodeVersions:
                description: nodeVersions lists the versions that the nodes last reported,
                  such as "v1.2.0,v1.3.0" during an upgrade.
                type: string
              observedGeneration:
                description: observedGeneration is the metadata.generation that this
                  status describes, or -1 before the first reconcile.
                format: int64
                type: integer
              onlineShare:
                description: onlineShare is onlineStake as a percentage of totalStake,
                  rounded down.
                type: string
              onlineStake:
                description: onlineStake is the stake of the validators that are online.
                maxLength: 20
                pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: an amount is at least 0
                  rule: double(self) >= 0.0
              operatorVersion:
                description: operatorVersion is the version of the operator that wrote
                  this status.
                type: string
              owners:
                description: owners of the chain's validators, if any node has an
                  owner's name.
                items:
                  description: OwnerStatus is one owner of validators.
                  properties:
                    name:
                      description: name that its nodes claim; empty for validators
                        without one.
                      type: string
                    online:
                      description: online is how many of them are online.
                      format: int32
                      type: integer
                    share:
                      description: share of all stake in percent.
                      type: string
                    validators:
                      description: validators that it has in the set.
                      format: int32
                      type: integer
                  required:
                  - online
                  - share
                  - validators
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              progress:
                description: progress is set while the operator waits for something
                  that has a deadline.
                properties:
                  digest:
                    description: digest identifies the state that was reached then.
                      Its format may change.
                    type: string
                  time:
                    description: time of the last progress, accurate to a minute.
                      Five minutes later, the network is Degraded.
                    format: date-time
                    type: string
                required:
                - digest
                - time
                type: object
              protocol:
                description: protocol is the version of the chain's rules, and whether
                  a newer one is available. It is refreshed with height.
                properties:
                  message:
                    description: message explains how to upgrade, if the pods support
                      a newer version.
                    maxLength: 512
                    type: string
                  version:
                    description: version that the chain has.
                    format: int64
                    type: integer
                required:
                - version
                type: object
              readyValidators:
                description: readyValidators is the number of pods that vote, and
                  of desired pods, such as "3/4". A pod outside of the validator set
                  has no vote.
                type: string
              reason:
                description: |-
                  reason summarises the conditions. It names a problem or a change in progress, and is Stable if there is neither.
                  Then every validator to which the operator stakes is in the validator set and votes. Rehearsal and Held take the place
                  of Stable: see restore.
                type: string
              recovery:
                description: recovery is the newest record of spec.recovery that the
                  pods were given.
                properties:
                  fingerprint:
                    description: fingerprint of the record.
                    type: string
                  height:
                    description: height of the block that contains the record.
                    format: int64
                    type: integer
                  pending:
                    description: pending means that this block is not final yet.
                    type: boolean
                  waitingFor:
                    description: waitingFor has the addresses of the members that
                      the pods have not heard under the record, while it is pending.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - fingerprint
                - height
                type: object
              replicas:
                description: replicas is the number of validators, even while the
                  network is stopped. It differs from the spec while scaling is refused.
                format: int32
                type: integer
              restore:
                description: restore is set for a rehearsal, and while clients, desks,
                  exports or webhooks wait after a restore.
                properties:
                  fingerprint:
                    description: fingerprint of the recovery, while hold is UntilOpened.
                      The annotation posnet.dev/open with this value opens the network.
                    type: string
                  height:
                    description: height of the last restored block, during a hold.
                    format: int64
                    type: integer
                  hold:
                    description: |-
                      hold is UntilRecovered while clients, desks, exports and webhooks wait for the chain, and UntilOpened while clients and
                      desks wait for `kubectl posnet open`. It is not set once the network is open.
                    type: string
                  message:
                    description: message says what waits, and what to do next.
                    maxLength: 1024
                    type: string
                  rehearsal:
                    description: rehearsal means that the network was created with
                      spec.restore.rehearsal. It stays when that field is removed.
                    type: boolean
                type: object
              selector:
                description: selector of the validator pods, for the scale subresource.
                type: string
              totalStake:
                description: totalStake of the chain in POS.
                maxLength: 20
                pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: an amount is at least 0
                  rule: double(self) >= 0.0
              treasury:
                description: treasury is the address of the operator's account. It
                  stays the same when the account's keys are replaced.
                type: string
              validators:
                description: validators are the node pods by ordinal.
                items:
                  description: ValidatorStatus is one node pod.
                  properties:
                    address:
                      description: address of the node's account.
                      type: string
                    firstHeight:
                      description: |-
                        firstHeight is the height from which the pod has every block: 1, or more after pruning or a join by snapshot. While the pod
                        is down, it is the last known value.
                      format: int64
                      type: integer
                    lostAddress:
                      description: |-
                        lostAddress is the address that the pod had before it lost its volume. It is shown until the successor votes and that
                        address has no stake.
                      type: string
                    message:
                      description: message is why the pod does not run or does not
                        vote, if known.
                      maxLength: 512
                      type: string
                    ordinal:
                      description: ordinal of the pod.
                      format: int32
                      type: integer
                    peerID:
                      description: peerID of the node, which another owner lists to
                        admit it. It is set only on a private network.
                      type: string
                    share:
                      description: share of all stake in percent, with two decimals.
                      type: string
                    stake:
                      description: stake with which the validator votes.
                      maxLength: 20
                      pattern: ^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: an amount is at least 0
                        rule: double(self) >= 0.0
                    state:
                      description: 'state: Pending (no running pod), Unreachable,
                        or what the node reports: AwaitingGenesis, Starting, CatchingUp,
                        Running, Stopped.'
                      type: string
                    version:
                      description: version of the node's program.
                      type: string
                  required:
                  - ordinal
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - ordinal
                x-kubernetes-list-type: map
              warning:
                description: |-
                  warning names everything that the spec declares beside the chain, and that fails or needs a look, such as
                  "BackupFailing,DeskFailing". It is empty if there is nothing. See docs/troubleshooting.md#warnings.
                type: string
              webhooks:
                description: webhooks are those of spec.webhooks.
                items:
                  description: DeliveryStatus is how far an export or a webhook has
                    come.
                  properties:
                    behindSince:
                      description: behindSince is the time from which entries may
                        be missing. It is not set while the state is Current.
                      format: date-time
                      type: string
                    entry:
                      description: entry is the id of the entry that the receiver
                        of a webhook does not accept.
                      type: string
                    from:
                      description: from is the block at which a webhook begins whose
                        spec names none.
                      format: int64
                      type: integer
                    height:
                      description: height of the last block whose entries have all
                        been delivered. Empty blocks are counted only every five minutes.
                      format: int64
                      type: integer
                    lagSeconds:
                      description: |-
                        lagSeconds is for how long a final entry may have been waiting. It is 0 while the state is Current, and does not
                        grow while it is Stopped or Held.
                      format: int64
                      type: integer
                    message:
                      description: message is why the state is not Current.
                      maxLength: 1024
                      type: string
                    name:
                      description: name in the spec.
                      type: string
                    state:
                      description: state is Current, Starting, Behind, Failing, Stopped
                        or Held.
                      type: string
                  required:
                  - lagSeconds
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'the name of a PoSNetwork has at most 40 characters: the names
            of its pods and services are made from it and may not exceed 63'
          rule: size(self.metadata.name) <= 40
        - message: 'the name of a PoSNetwork is made of lower-case letters, digits
            and dashes, and starts with a letter: services are named after it'
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - fieldPath: .spec.chainID
          message: 'chainID is part of the genesis and cannot change: make a new PoSNetwork
            for a new chain'
          rule: '!has(self.spec.chainID) || (has(oldSelf.spec.chainID) ? self.spec.chainID
            == oldSelf.spec.chainID : has(oldSelf.status.chainID) && self.spec.chainID
            == oldSelf.status.chainID)'
        - fieldPath: .spec.chainID
          message: 'chainID is part of the genesis and cannot change: make a new PoSNetwork
            for a new chain'
          rule: has(self.spec.chainID) || !has(oldSelf.spec.chainID) || oldSelf.spec.chainID.startsWith(self.metadata.name
            + '.')
        - fieldPath: .spec.join.invitation
          message: 'this ConfigMap is the operator''s own: give the invitation another
            name'
          rule: '!has(self.spec.join) || self.spec.join.invitation != self.metadata.name
            + ''-genesis'''
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.validators.replicas
        statusReplicasPath: .status.replicas
      status: {}
