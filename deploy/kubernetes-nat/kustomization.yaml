# In ../kubernetes-example/kustomization.yaml, list this folder instead of ../kubernetes.
# Name servers for clients inside and outside the cluster (see docs/nat.md). Replace mq.example.com
# with an address of your nodes, and adapt the rules and brokers.yaml to your brokers. Each Service
# there needs one rule. Select its broker by name and id, because pod addresses change.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
  - service.yaml
  - brokers.yaml
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: fingerpost
      data:
        FINGERPOST_ADVERTISE_LISTEN: 0.0.0.0:9877
        FINGERPOST_ADVERTISE_ADDRESSES: broker-a/0=mq.example.com:30911,broker-b/0=mq.example.com:30921
  - target: {kind: StatefulSet, name: fingerpost}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: advertised, containerPort: 9877}
  - target: {kind: NetworkPolicy, name: fingerpost}
    patch: |
      - op: add
        path: /spec/ingress/-
        value:
          ports: [{port: advertised, protocol: TCP}]
