apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: redisbackups.redis.slotwise.dev
  annotations:
    slotwise.dev/version: 0.2.0
spec:
  group: redis.slotwise.dev
  names:
    kind: RedisBackup
    listKind: RedisBackupList
    plural: redisbackups
    singular: redisbackup
    shortNames:
    - rdb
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
    - name: State
      type: string
      jsonPath: .status.state
    - name: Consistent
      type: boolean
      jsonPath: .status.consistent
    - name: Keys
      type: integer
      jsonPath: .status.keys
    - name: Size
      type: string
      jsonPath: .status.size
    - name: Duration
      type: string
      jsonPath: .status.duration
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema:
      openAPIV3Schema:
        description: One backup of a RedisCluster, written to its spec.backup.store. Create the resource to start the backup. Deleting the resource deletes no files.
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
            description: What to back up.
            type: object
            properties:
              cluster:
                description: The name of the RedisCluster to back up, in this namespace.
                type: string
                minLength: 1
                maxLength: 40
              pinned:
                description: 'Whether the backup is exempt from retention: spec.backup.keep neither counts nor deletes it. You can change this at any time. Once the pin is recorded in the store, deleting the resource does not remove it.'
                type: boolean
                nullable: true
            required:
            - cluster
          status:
            description: The progress and result of the backup.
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
                description: 'The state of the backup: Pending, Running, Completed, Failed, or Expired once Slotwise has deleted the files.'
                type: string
              id:
                description: The backup's id, which is the name of its folder in the store.
                type: string
              takenAt:
                description: The point in time that the backup captures.
                type: string
                format: date-time
              consistent:
                description: Whether all shards were captured at the same point in time. If not, the Ready condition says why.
                type: boolean
              verified:
                description: 'How the backup was verified: Records if every record was read back, or Checksums if Slotwise cannot parse the format.'
                type: string
              keys:
                description: The number of keys in the backup.
                type: integer
                format: int64
              size:
                description: The size in the store, such as 1.5 GiB.
                type: string
              duration:
                description: How long it took to write and verify the backup, such as 12s.
                type: string
            default:
              observedGeneration: -1
        required:
        - spec
