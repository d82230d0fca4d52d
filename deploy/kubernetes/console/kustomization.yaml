# Apply this through an overlay that names your image, such as ../../kubernetes-example.
# The console works with any name servers, Java or Fingerpost: list them in NAMESRV_ADDR.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: fingerpost-console
    includeSelectors: true
resources:
  - deployment.yaml
  - service.yaml
configMapGenerator:
  - name: fingerpost-console
    literals:
      - NAMESRV_ADDR=fingerpost-0.fingerpost:9876;fingerpost-1.fingerpost:9876;fingerpost-2.fingerpost:9876
      - FINGERPOST_HTTP_LISTEN=0.0.0.0:8876
      # Whoever reaches the port may read. A change needs a token: see docs/console.md.
      - FINGERPOST_AUTH_ANONYMOUS_ROLE=viewer
      - FINGERPOST_LOG_FORMAT=json
images:
  - name: fingerpost
    newTag: dev
