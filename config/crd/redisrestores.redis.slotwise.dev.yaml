apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: redisrestores.redis.slotwise.dev
  annotations:
    slotwise.dev/version: 0.2.0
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
        description: A one-time restore into a running RedisCluster. In Exact mode, or if the source is not from this cluster, the restore waits until you set the annotation slotwise.dev/approve-restore to the value of status.approval.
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
            description: What to restore. Changing any field outside from.job aborts a running restore and requests a new one.
            type: object
            properties:
              cluster:
                description: The name of the RedisCluster to restore into, in this namespace.
                type: string
                minLength: 1
                maxLength: 40
              from:
                description: The source of the restore. Set one of backup, id, time and files.
                type: object
                properties:
                  backup:
                    description: The name of the RedisBackup to restore, in this namespace.
                    type: string
                    minLength: 1
                    maxLength: 253
                    nullable: true
                  store:
                    description: The backup store that id, time or files refers to. Defaults to the cluster's spec.backup.store.
                    type: object
                    properties:
                      volume:
                        description: A PVC. Deleting its namespace deletes the PVC, and may delete the backups.
                        type: object
                        properties:
                          claimName:
                            description: A PVC in the cluster's namespace.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                        - claimName
                        nullable: true
                      s3:
                        description: A bucket in S3 or an S3-compatible store.
                        type: object
                        properties:
                          bucket:
                            description: The name of an existing bucket.
                            type: string
                            minLength: 1
                            maxLength: 63
                          endpoint:
                            description: The URL of a store other than Amazon's, such as https://minio.example.com:9000.
                            type: string
                            minLength: 1
                            maxLength: 253
                            nullable: true
                          region:
                            description: The bucket's region. Defaults to that of the pod's identity, or else us-east-1.
                            type: string
                            minLength: 1
                            maxLength: 63
                            nullable: true
                          pathStyle:
                            description: Whether to use path-style URLs, not the bucket's hostname. Defaults to true if endpoint is set.
                            type: boolean
                            nullable: true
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
                                description: The Secret key for the access key ID. Defaults to AWS_ACCESS_KEY_ID.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                              secretAccessKeyKey:
                                description: The Secret key for the secret access key. Defaults to AWS_SECRET_ACCESS_KEY.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                              sessionTokenKey:
                                description: The Secret key for a session token. Defaults to AWS_SESSION_TOKEN, if present.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                            required:
                            - name
                            nullable: true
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
                            nullable: true
                          serverSideEncryption:
                            description: "The server-side encryption of new files: AES256, aws:kms or aws:kms:dsse. Defaults to aws:kms if kmsKeyId is set, or else to the bucket's default."
                            type: string
                            minLength: 1
                            maxLength: 63
                            nullable: true
                          kmsKeyId:
                            description: The id, ARN or alias of the KMS key with which the bucket encrypts new files.
                            type: string
                            minLength: 1
                            maxLength: 300
                            nullable: true
                        required:
                        - bucket
                        nullable: true
                      azure:
                        description: A container of Azure Blob Storage.
                        type: object
                        properties:
                          container:
                            description: The name of an existing container.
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
                                description: The Secret key for the connection string. Defaults to AZURE_STORAGE_CONNECTION_STRING.
                                type: string
                                minLength: 1
                                maxLength: 63
                                nullable: true
                            required:
                            - name
                            nullable: true
                          endpoint:
                            description: The account's URL, such as https://ACCOUNT.blob.core.windows.net. The Job then uses the workload identity of job.serviceAccountName.
                            type: string
                            minLength: 1
                            maxLength: 253
                            nullable: true
                        required:
                        - container
                        nullable: true
                      prefix:
                        description: The folder in the volume, bucket or container. Clusters may share one.
                        type: string
                        minLength: 0
                        maxLength: 200
                        nullable: true
                      encryptionSecret:
                        description: 'The Secret with the encryption key. Keep a copy elsewhere: no backup can be read without its key.'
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
                        nullable: true
                        x-kubernetes-map-type: atomic
                    nullable: true
                  encryptionSecret:
                    description: The source's encryption key, if it differs from the one that its store or RedisBackup specifies.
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
                    nullable: true
                    x-kubernetes-map-type: atomic
                  id:
                    description: The id of a backup in the store, as slotwise backup list shows it. Also accepts latest, and before-loss for the last backup or archived second before the cluster lost a shard's keys. Both skip data that an earlier restore has rolled back.
                    type: string
                    minLength: 1
                    maxLength: 100
                    nullable: true
                  time:
                    description: 'The point in time to restore, to the second and with a time zone, such as 2027-01-12T09:41:07Z. Also accepts latest: the newest archived second, or the latest backup if that is newer.'
                    type: string
                    minLength: 1
                    maxLength: 40
                    nullable: true
                  cluster:
                    description: The cluster whose latest backup or point in time is restored. In the target cluster's own store, defaults to the target cluster.
                    type: string
                    minLength: 1
                    maxLength: 63
                    nullable: true
                  files:
                    description: 'The files to restore from the store: RDB files, append-only files, data folders, or archives of those.'
                    type: array
                    items:
                      type: string
                    maxItems: 500
                    x-kubernetes-list-type: atomic
                    nullable: true
                  database:
                    description: The number of the source database to restore. Its keys are written to database 0.
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 2147483647
                    nullable: true
                  job:
                    description: Settings for the restore Job's pod. Defaults to the cluster's spec.backup.job.
                    type: object
                    properties:
                      image:
                        description: An image of the operator's version. Defaults to the operator's own.
                        type: string
                        minLength: 1
                        maxLength: 1024
                        nullable: true
                      serviceAccountName:
                        description: The service account whose identity is used to access the store. It needs no RBAC permissions.
                        type: string
                        minLength: 1
                        maxLength: 253
                        nullable: true
                      resources:
                        description: CPU and memory of the pod. By default, it requests 100m, and its memory request and limit are 128Mi plus 12Mi for each shard beyond three.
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
                              pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                              nullable: true
                            nullable: true
                          requests:
                            description: 'Amounts that the scheduler sets aside, such as cpu: 100m.'
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              minimum: 0
                              maximum: 9007199254740991
                              maxLength: 64
                              pattern: '(a quantity such as 500m or 512Mi: write 2Gi, not 2GB){0}^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$'
                              maxItems: 0
                              maxProperties: 0
                              not:
                                enum:
                                - true
                                - false
                                - []
                                - {}
                              nullable: true
                            nullable: true
                        nullable: true
                      scratch:
                        description: Scratch space for a restore's replay. By default, the pod requests as much ephemeral storage as a server's memory limit, up to 4Gi.
                        type: object
                        properties:
                          size:
                            description: The amount of scratch space, requested as ephemeral storage unless claimName is set. With more space, more shards share one download of the history.
                            x-kubernetes-int-or-string: true
                            anyOf:
                            - type: integer
                            - type: string
                            maximum: 9007199254740991
                            minimum: 0
                          claimName:
                            description: A PVC in this namespace to use instead of ephemeral storage. It must not be a store's PVC.
                            type: string
                            minLength: 1
                            maxLength: 253
                            nullable: true
                        required:
                        - size
                        nullable: true
                      podLabels:
                        description: Additional labels of the Job and its pod.
                        type: object
                        additionalProperties:
                          type: string
                          nullable: true
                        maxProperties: 64
                        nullable: true
                      podAnnotations:
                        description: Annotations of the pod, such as those of a service mesh.
                        type: object
                        additionalProperties:
                          type: string
                          nullable: true
                        maxProperties: 64
                        nullable: true
                      env:
                        description: Additional environment variables, such as HTTPS_PROXY.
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
                              description: The value. Kubernetes expands $(NAME) references to earlier variables.
                              type: string
                              minLength: 0
                              maxLength: 8192
                              nullable: true
                            valueFrom:
                              description: The source of the value. Set secretKeyRef or configMapKeyRef.
                              type: object
                              properties:
                                secretKeyRef:
                                  description: A key of a Secret.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                      nullable: true
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                      nullable: true
                                  required:
                                  - key
                                  nullable: true
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
                                  type: object
                                  properties:
                                    name:
                                      description: The object's name.
                                      type: string
                                      nullable: true
                                    key:
                                      description: The key in its data.
                                      type: string
                                    optional:
                                      description: Whether the pod starts without the key.
                                      type: boolean
                                      nullable: true
                                  required:
                                  - key
                                  nullable: true
                              nullable: true
                          required:
                          - name
                        maxItems: 64
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                        - name
                        nullable: true
                      scheduling:
                        description: Where the pod may run.
                        type: object
                        properties:
                          nodeSelector:
                            description: Labels that the node must have. Defaults to those of spec.scheduling; {} allows any node.
                            type: object
                            additionalProperties:
                              type: string
                              nullable: true
                            maxProperties: 64
                            nullable: true
                          tolerations:
                            description: Tolerations, in addition to those of spec.scheduling.
                            type: array
                            items:
                              description: A taint of hosts that a pod tolerates.
                              type: object
                              properties:
                                key:
                                  description: The key of the taint; absent means every key and needs the operator Exists.
                                  type: string
                                  nullable: true
                                operator:
                                  description: Exists or Equal; Equal is the default.
                                  type: string
                                  nullable: true
                                value:
                                  description: The value of the taint, for Equal.
                                  type: string
                                  nullable: true
                                effect:
                                  description: NoSchedule, PreferNoSchedule or NoExecute; absent means each of them.
                                  type: string
                                  nullable: true
                                tolerationSeconds:
                                  description: How long a NoExecute taint is tolerated before the pod is evicted, in seconds; absent means for ever.
                                  type: integer
                                  format: int64
                                  nullable: true
                            maxItems: 64
                            nullable: true
                          nodeRequirements:
                            description: Requirements on node labels, like the matchExpressions of a required node affinity.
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
                                  nullable: true
                              required:
                              - key
                              - operator
                            maxItems: 16
                            nullable: true
                          priorityClassName:
                            description: The pod's priority class. Defaults to that of spec.scheduling for a follower, and to none for a Job.
                            type: string
                            minLength: 0
                            maxLength: 253
                            nullable: true
                        nullable: true
                    nullable: true
              keys:
                description: Patterns of the keys to restore, such as cart:*. If neither keys nor slots is set, all keys are restored.
                type: array
                items:
                  type: string
                maxItems: 64
                x-kubernetes-list-type: atomic
                nullable: true
              slots:
                description: The hash slots whose keys are restored, such as 0-5460,6000.
                type: string
                minLength: 1
                maxLength: 65536
                nullable: true
              except:
                description: Patterns of the keys to leave unchanged, such as session:*.
                type: array
                items:
                  type: string
                maxItems: 64
                x-kubernetes-list-type: atomic
                nullable: true
              mode:
                description: How existing keys are treated. Missing only adds keys, while clients keep working. Exact makes the selected keys match the source, overwriting and deleting as needed, and refuses clients meanwhile.
                type: string
                enum:
                - Missing
                - Exact
                default: Missing
              dryRun:
                description: Whether to only check the source and count the keys that would change.
                type: boolean
                nullable: true
            required:
            - cluster
            - from
          status:
            description: The progress and result of the restore.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status reflects.
                type: integer
                format: int64
              conditions:
                description: The conditions Ready, Reconciling and Stalled, which follow the kstatus conventions.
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
                description: 'The state of the restore: Pending, Checking, AwaitingApproval, Running, Completed or Failed.'
                type: string
              source:
                description: 'The resolved source: the id of the backup or archived second, or a checksum of the files.'
                type: string
              except:
                description: A copy of spec.except, which confirms that this version of the operator supports that field.
                type: array
                items:
                  type: string
                x-kubernetes-list-type: atomic
              added:
                description: The number of keys that were missing from the cluster during the Checking state. After a restore in Missing mode, the number that it has added.
                type: integer
                format: int64
              changed:
                description: The number of keys whose value or expiry differed from the source during the Checking state. Always 0 in Missing mode.
                type: integer
                format: int64
              deleted:
                description: The number of selected keys that were in the cluster but not in the source during the Checking state. Always 0 in Missing mode.
                type: integer
                format: int64
              kept:
                description: The number of the source's keys that needed no change during the Checking state. After a restore in Missing mode, the number that it has left as they were.
                type: integer
                format: int64
              approval:
                description: The value to set in the annotation slotwise.dev/approve-restore. Present while the restore awaits approval.
                type: string
              undoBackup:
                description: The id of the pinned backup that an Exact restore takes before it changes any key. Restore that backup to undo the restore.
                type: string
            default:
              observedGeneration: -1
        required:
        - spec
