apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: redisrestores.redis.slotwise.dev
  annotations:
    slotwise.dev/version: 0.1.0
spec:
  group: redis.slotwise.dev
  names:
    kind: RedisRestore
    listKind: RedisRestoreList
    plural: redisrestores
    singular: redisrestore
    shortNames:
    - rdr
    categories:
    - all
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Cluster
      type: string
      jsonPath: .spec.cluster
    - name: Mode
      type: string
      jsonPath: .spec.mode
    - name: State
      type: string
      jsonPath: .status.state
    - name: Added
      type: integer
      jsonPath: .status.added
    - name: Changed
      type: integer
      jsonPath: .status.changed
    - name: Deleted
      type: integer
      jsonPath: .status.deleted
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema:
      openAPIV3Schema:
        description: Brings a backup into a running RedisCluster, once. In the mode Exact, or with a source that the cluster has not made, it waits for the annotation slotwise.dev/approve-restore with the value of status.approval.
        type: object
        properties:
          apiVersion:
            description: The version of the schema that the object is written in.
            type: string
          kind:
            description: The kind of the object.
            type: string
          metadata:
            type: object
          spec:
            description: What to restore. A change outside from.job ends a running restore, and asks for a new one.
            type: object
            properties:
              cluster:
                description: A RedisCluster in this namespace.
                type: string
                minLength: 1
                maxLength: 40
              from:
                description: Where the keys come from. Set one of backup, id, time and files.
                type: object
                properties:
                  backup:
                    description: A RedisBackup in this namespace.
                    type: string
                    minLength: 1
                    maxLength: 253
                  store:
                    description: Where the id, the time or the files lie. By default, the cluster's spec.backup.store.
                    type: object
                    properties:
                      volume:
                        description: A PersistentVolumeClaim. It goes with its namespace, and its backups may go with it.
                        type: object
                        properties:
                          claimName:
                            description: A PVC in the cluster's namespace.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - claimName
                      s3:
                        description: A bucket of S3, or of a store that is compatible with it.
                        type: object
                        properties:
                          bucket:
                            description: The bucket's name. The bucket has to exist.
                            type: string
                            minLength: 1
                            maxLength: 63
                          endpoint:
                            description: The URL of a store other than Amazon's, such as https://minio.example.com:9000.
                            type: string
                            minLength: 1
                            maxLength: 253
                          region:
                            description: The bucket's region. By default, that of the pod's identity, or else us-east-1.
                            type: string
                            minLength: 1
                            maxLength: 63
                          pathStyle:
                            description: Whether the bucket is in the path, and not in the hostname. By default true with an endpoint.
                            type: boolean
                          credentialsSecret:
                            description: A Secret with an access key. Without it, the Job uses the identity of job.serviceAccountName.
                            type: object
                            properties:
                              name:
                                description: The Secret's name.
                                type: string
                                minLength: 1
                                maxLength: 253
                              accessKeyIdKey:
                                description: The key that has the access key's id. By default AWS_ACCESS_KEY_ID.
                                type: string
                                minLength: 1
                                maxLength: 63
                              secretAccessKeyKey:
                                description: The key that has the secret access key. By default AWS_SECRET_ACCESS_KEY.
                                type: string
                                minLength: 1
                                maxLength: 63
                              sessionTokenKey:
                                description: The key that has a session token. By default AWS_SESSION_TOKEN, if the Secret has that.
                                type: string
                                minLength: 1
                                maxLength: 63
                            required:
                            - name
                          caSecret:
                            description: 'A Secret with the key ca.crt: the CA certificates to trust instead of the public ones.'
                            type: object
                            properties:
                              name:
                                description: The Secret's name.
                                type: string
                                minLength: 1
                                maxLength: 253
                            required:
                            - name
                          serverSideEncryption:
                            description: "How the bucket encrypts new files: AES256, aws:kms or aws:kms:dsse. By default aws:kms with kmsKeyId, and else the bucket's own default."
                            type: string
                            minLength: 1
                            maxLength: 63
                          kmsKeyId:
                            description: The id, ARN or alias of the KMS key with which the bucket encrypts new files.
                            type: string
                            minLength: 1
                            maxLength: 300
                        required:
                        - bucket
                      azure:
                        description: A container of Azure Blob Storage.
                        type: object
                        properties:
                          container:
                            description: The container's name. The container has to exist.
                            type: string
                            minLength: 1
                            maxLength: 63
                          credentialsSecret:
                            description: A Secret with a connection string, which has an account key or a SAS. Set this or endpoint.
                            type: object
                            properties:
                              name:
                                description: The Secret's name.
                                type: string
                                minLength: 1
                                maxLength: 253
                              connectionStringKey:
                                description: The key that has the connection string. By default AZURE_STORAGE_CONNECTION_STRING.
                                type: string
                                minLength: 1
                                maxLength: 63
                            required:
                            - name
                          endpoint:
                            description: The account's URL, such as https://ACCOUNT.blob.core.windows.net. The Job then uses the workload identity of job.serviceAccountName.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - container
                      prefix:
                        description: The folder in the volume, bucket or container. Clusters may share one.
                        type: string
                        minLength: 0
                        maxLength: 200
                      encryptionSecret:
                        description: 'The key that encrypts the files. Keep a copy elsewhere: no backup can be read without its key.'
                        type: object
                        properties:
                          name:
                            description: The Secret's name.
                            type: string
                            minLength: 1
                            maxLength: 253
                          key:
                            description: The key in the Secret's data.
                            type: string
                            minLength: 1
                            maxLength: 253
                            default: password
                        required:
                        - name
                  encryptionSecret:
                    description: The source's encryption key, if it is not the one that its store or its RedisBackup names.
                    type: object
                    properties:
                      name:
                        description: The Secret's name.
                        type: string
                        minLength: 1
                        maxLength: 253
                      key:
                        description: The key in the Secret's data.
                        type: string
                        minLength: 1
                        maxLength: 253
                        default: password
                    required:
                    - name
                  id:
                    description: A backup in the store, as slotwise backup list shows it. Or latest, or before-loss for the last backup or archived second from before the cluster lost a shard's keys. These two skip what restores have replaced.
                    type: string
                    minLength: 1
                    maxLength: 100
                  time:
                    description: A second of the history in the store, with its zone, such as 2027-01-12T09:41:07Z. Or latest for the newest second, or the latest backup if that is newer.
                    type: string
                    minLength: 1
                    maxLength: 40
                  cluster:
                    description: Whose latest backup or time is meant. In the cluster's own store, by default its own.
                    type: string
                    minLength: 1
                    maxLength: 63
                  files:
                    description: RDB files, append-only files and data folders in the store, or archives of those.
                    type: array
                    items:
                      type: string
                    maxItems: 500
                    x-kubernetes-list-type: atomic
                  database:
                    description: The database that is restored. It arrives as database 0.
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 2147483647
                  job:
                    description: The pod that restores. By default, as the cluster's spec.backup.job.
                    type: object
                    properties:
                      image:
                        description: An image of Slotwise. By default, the operator's own.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      serviceAccountName:
                        description: The service account whose identity reaches the store. It needs no RBAC permissions.
                        type: string
                        minLength: 1
                        maxLength: 253
                      resources:
                        description: By default, the pod requests 100m, and has 128Mi and 12Mi for each shard beyond three.
                        type: object
                        properties:
                          limits:
                            description: 'Amounts that the container must not exceed, such as memory: 1Gi.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                          requests:
                            description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: ^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                      scratch:
                        description: The disk on which a restore replays. By default, its pod requests as much of the node's disk as a server has memory, up to 4Gi.
                        type: object
                        properties:
                          size:
                            description: The pod requests so much ephemeral storage, unless it has a PVC. The more there is, the more shards share one download of the history.
                            x-kubernetes-int-or-string: true
                            anyOf:
                            - type: integer
                            - type: string
                            maximum: 9007199254740991
                            minimum: 0
                          claimName:
                            description: A PVC in this namespace, in place of the node's disk. It must not be that of a store.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - size
                      podLabels:
                        description: Further labels of the Job and its pod.
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 64
                      podAnnotations:
                        description: Annotations of the pod, such as those of a service mesh.
                        type: object
                        additionalProperties:
                          type: string
                        maxProperties: 64
                      env:
                        description: Further environment variables, such as HTTPS_PROXY.
                        type: array
                        items:
                          description: An environment variable. Set value or valueFrom.
                          type: object
                          properties:
                            name:
                              description: The variable's name.
                              type: string
                              minLength: 1
                              maxLength: 253
                            value:
                              description: Its value. Kubernetes expands $(NAME) of earlier variables.
                              type: string
                              minLength: 0
                              maxLength: 8192
                            valueFrom:
                              description: Where its value is. Set secretKeyRef or configMapKeyRef.
                              type: object
                              properties:
                                secretKeyRef:
                                  description: A key of a Secret.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                  required:
                                  - key
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                  required:
                                  - key
                          required:
                          - name
                        maxItems: 64
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                        - name
                      scheduling:
                        description: Where the pod may run.
                        type: object
                        properties:
                          nodeSelector:
                            description: Labels that the node must carry. By default those of spec.scheduling; {} allows any node.
                            type: object
                            additionalProperties:
                              type: string
                            maxProperties: 64
                          tolerations:
                            description: Taints that the pod tolerates, beside those of spec.scheduling.
                            type: array
                            items:
                              description: A taint of hosts that a pod tolerates.
                              type: object
                              properties:
                                key:
                                  description: The key of the taint; absent means every key and needs the operator Exists.
                                  type: string
                                operator:
                                  description: Exists or Equal; Equal is the default.
                                  type: string
                                value:
                                  description: The value of the taint, for Equal.
                                  type: string
                                effect:
                                  description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                                  type: string
                                tolerationSeconds:
                                  description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                                  type: integer
                                  format: int64
                            maxItems: 64
                          nodeRequirements:
                            description: What the node's labels must fit, as the matchExpressions of a required node affinity.
                            type: array
                            items:
                              description: A requirement on one label or field.
                              type: object
                              properties:
                                key:
                                  description: The label or field.
                                  type: string
                                operator:
                                  description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                  type: string
                                values:
                                  description: The values for In and NotIn, none for Exists and DoesNotExist, one integer for Gt and Lt.
                                  type: array
                                  items:
                                    type: string
                              required:
                              - key
                              - operator
                            maxItems: 16
                          priorityClassName:
                            description: The pod's priority class. By default a follower has that of spec.scheduling, and a Job none.
                            type: string
                            minLength: 0
                            maxLength: 253
              keys:
                description: Only keys that match one of these patterns, such as cart:*. Without keys and slots, all keys.
                type: array
                items:
                  type: string
                maxItems: 64
                x-kubernetes-list-type: atomic
              slots:
                description: Only the keys of these slots, such as 0-5460,6000.
                type: string
                minLength: 1
                maxLength: 65536
              except:
                description: Keys that match one of these patterns stay as they are, such as session:*.
                type: array
                items:
                  type: string
                maxItems: 64
                x-kubernetes-list-type: atomic
              mode:
                description: What happens to the chosen keys that the cluster has.
                type: string
                enum:
                - Missing
                - Exact
                default: Missing
              dryRun:
                description: Whether it only checks the source, and counts what would change.
                type: boolean
            required:
            - cluster
            - from
          status:
            description: How the restore goes.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status is about.
                type: integer
                format: int64
              conditions:
                description: Ready, Reconciling and Stalled, as kstatus has them.
                type: array
                items:
                  description: A condition as kstatus and kubectl wait read it.
                  type: object
                  properties:
                    type:
                      description: What the condition is about, such as Ready.
                      type: string
                    status:
                      description: True, False or Unknown.
                      type: string
                    observedGeneration:
                      description: The metadata.generation that the condition is about.
                      type: integer
                      format: int64
                    lastTransitionTime:
                      description: When status changed last.
                      type: string
                      format: date-time
                    reason:
                      description: Why, in one CamelCase word for programs.
                      type: string
                    message:
                      description: Why, in a sentence for people.
                      type: string
                  required:
                  - type
                  - status
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
              state:
                description: Pending, Checking, AwaitingApproval, Running, Completed or Failed.
                type: string
              source:
                description: The id of the backup or second that is read, or a checksum of the files.
                type: string
              except:
                description: The patterns of spec.except, if the operator knows that field.
                type: array
                items:
                  type: string
                x-kubernetes-list-type: atomic
              added:
                description: The keys that the cluster lacked at the check.
                type: integer
                format: int64
              changed:
                description: The keys that had another value or expiry at the check. 0 in the mode Missing.
                type: integer
                format: int64
              deleted:
                description: The chosen keys that only the cluster had at the check. 0 in the mode Missing.
                type: integer
                format: int64
              kept:
                description: The keys of the source that needed no change at the check.
                type: integer
                format: int64
              approval:
                description: The value for the annotation slotwise.dev/approve-restore, while the restore waits for it.
                type: string
              undoBackup:
                description: The id of the pinned backup that has the keys from before the restore.
                type: string
            default:
              observedGeneration: -1
        required:
        - spec
