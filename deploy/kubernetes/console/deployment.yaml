apiVersion: apps/v1
kind: Deployment
metadata:
  name: fingerpost-console
spec:
  # A second console would double the requests to brokers and the series in Prometheus.
  replicas: 1
  strategy:
    type: Recreate
  template:
    metadata:
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8876"
        # Put http.basePath before this path. With HTTPS, add prometheus.io/scheme: https.
        prometheus.io/path: /metrics/brokers
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: console
          image: fingerpost
          args: [console]
          envFrom:
            - configMapRef:
                name: fingerpost-console
          ports:
            - name: http
              containerPort: 8876
          livenessProbe:
            exec:
              command: [/fingerpost, health, --live]
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          # Not /readyz: the console must be reachable while the name servers are down.
          readinessProbe:
            exec:
              command: [/fingerpost, health, --live]
            periodSeconds: 3
            timeoutSeconds: 3
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
      volumes:
        # The admin token, sessions and past incidents, which a new pod starts without.
        - name: data
          emptyDir: {}
