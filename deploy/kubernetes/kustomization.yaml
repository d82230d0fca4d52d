# Three name servers. Apply them through an overlay that names your image, such as ../kubernetes-example.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: fingerpost
resources:
  - serviceaccount.yaml
  - configmap.yaml
  - service.yaml
  - statefulset.yaml
  - disruptionbudget.yaml
  - networkpolicy.yaml
images:
  - name: fingerpost
    newTag: dev
