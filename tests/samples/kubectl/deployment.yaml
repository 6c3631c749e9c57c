apiVersion: apps/v1
kind: Deployment
metadata:
  creationTimestamp: "2026-12-31T12:32:40Z"
  generation: 1
  name: desk
  namespace: harbour
  resourceVersion: "211"
  uid: 8bae1632-1115-4389-ab4c-f311c7eeedcf
spec:
  progressDeadlineSeconds: 600
  replicas: 3
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      app: desk
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
    type: RollingUpdate
  template:
    metadata:
      labels:
        app: desk
    spec:
      containers:
      - env:
        - name: DB_PASSWORD
          value: tide-table-4471
        image: registry.example/desk:2.4.0
        imagePullPolicy: IfNotPresent
        name: app
        resources: {}
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      terminationGracePeriodSeconds: 30
status:
  conditions:
  - lastTransitionTime: "2026-04-07T08:10:00Z"
    lastUpdateTime: null
    message: Deployment does not have minimum availability.
    reason: MinimumReplicasUnavailable
    status: "False"
    type: Available
  - lastTransitionTime: "2026-04-07T08:10:00Z"
    lastUpdateTime: null
    message: ReplicaSet "desk-6d5f7c9b84" has timed out progressing.
    reason: ProgressDeadlineExceeded
    status: "False"
    type: Progressing
  observedGeneration: 1
  replicas: 3
  unavailableReplicas: 3
  updatedReplicas: 3
