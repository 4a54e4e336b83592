# A mesh in Kubernetes (docs/how-to/deploy.md#kubernetes): one seed whose key is a secret, and brokers that keep their identity on a volume.
apiVersion: v1
kind: Service
metadata: { name: mesh1-seed }
spec:
  clusterIP: None
  # The seed must be found before it is ready: it is ready only when it has a neighbour.
  publishNotReadyAddresses: true
  selector: { app: mesh1-seed }
  ports: [{ name: mesh, port: 4711, protocol: UDP }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: mesh1-seed }
spec:
  serviceName: mesh1-seed
  selector: { matchLabels: { app: mesh1-seed } }
  template:
    metadata: { labels: { app: mesh1-seed } }
    spec:
      # What namespaces with the "restricted" standard ask for, here and for the container.
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: node
          image: meshwork:0.7.0
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env:
            - { name: MESH_ID, value: mesh1 }
            - { name: MESH_NODE_TYPE, value: broker }
            - { name: MESH_SECRET_KEY_FILE, value: /secrets/key }
            - { name: MESH_HEALTH, value: "[::]:8080" }
          ports: [{ containerPort: 4711, protocol: UDP }]
          livenessProbe: { httpGet: { path: /livez, port: 8080 } }
          readinessProbe: { httpGet: { path: /readyz, port: 8080 } }
          resources: { requests: { cpu: 50m, memory: 128Mi }, limits: { memory: 256Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: key, mountPath: /secrets, readOnly: true }]
      volumes: [{ name: key, secret: { secretName: mesh1-seed, defaultMode: 0440 } }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 16Mi } } }
---
apiVersion: v1
kind: Service
metadata: { name: mesh1-broker }
spec:
  clusterIP: None
  selector: { app: mesh1-broker }
  ports: [{ name: mesh, port: 4711, protocol: UDP }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: mesh1-broker }
spec:
  serviceName: mesh1-broker
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: mesh1-broker } }
  template:
    metadata: { labels: { app: mesh1-broker } }
    spec:
      # What namespaces with the "restricted" standard ask for, here and for the container.
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: node
          image: meshwork:0.7.0
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env:
            - { name: MESH_ID, value: mesh1 }
            - { name: MESH_NODE_TYPE, value: broker }
            - { name: MESH_HEALTH, value: "[::]:8080" }
            - { name: MESH_SEED_NODES, valueFrom: { configMapKeyRef: { name: mesh1, key: seeds } } }
          ports: [{ containerPort: 4711, protocol: UDP }]
          livenessProbe: { httpGet: { path: /livez, port: 8080 } }
          readinessProbe: { httpGet: { path: /readyz, port: 8080 } }
          resources: { requests: { cpu: 50m, memory: 128Mi }, limits: { memory: 256Mi } }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 16Mi } } }
