# The overlay to apply: it adds your image and your tokens to the manifests. docs/install.md has the commands.
# Make your changes here. Applying ../kubernetes directly would undo them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  # For clients outside the cluster, list ../kubernetes-nat instead (see docs/nat.md).
  - ../kubernetes
  # The console shows consumer groups and their lag. Remove this line if you do not want it.
  - ../kubernetes/console
images:
  - name: fingerpost
    # Replace this with the image in your registry.
    newName: registry.example.com/fingerpost
    newTag: 0.19.0
secretGenerator:
  - name: fingerpost-tokens
    files: [tokens]
    # With a constant name, a changed file reaches the running pods instead of replacing them.
    options:
      disableNameSuffixHash: true
patches:
  # The first two patches give the tokens file to the name servers.
  - patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: fingerpost
      data:
        FINGERPOST_AUTH_TOKENS_FILE: /etc/fingerpost/tokens
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: fingerpost
      spec:
        template:
          spec:
            volumes:
              - name: tokens
                secret:
                  secretName: fingerpost-tokens
            containers:
              - name: fingerpost
                volumeMounts:
                  - name: tokens
                    mountPath: /etc/fingerpost
                    readOnly: true
  # The console accepts the same tokens. Without a console, this patch does nothing.
  - target: {kind: Deployment, name: fingerpost-console}
    patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: fingerpost-console
      spec:
        template:
          spec:
            volumes:
              - name: tokens
                secret:
                  secretName: fingerpost-tokens
            containers:
              - name: console
                env:
                  - name: FINGERPOST_AUTH_TOKENS_FILE
                    value: /etc/fingerpost/tokens
                volumeMounts:
                  - name: tokens
                    mountPath: /etc/fingerpost
                    readOnly: true
  # The size of each name server's volume. 64Mi is enough, but a pod stays Pending if its claim is below the minimum
  # of the storage class: 20 GiB for Alibaba Cloud's usual disks, and 4 GiB for Google's Hyperdisk Balanced.
  # Remove this patch if your StatefulSet already runs with another size, because Kubernetes refuses to change it.
  - target: {kind: StatefulSet, name: fingerpost}
    patch: |-
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 20Gi
