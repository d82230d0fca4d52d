apiVersion: v1
kind: Service
metadata:
  name: fingerpost-console
spec:
  ports:
    - name: http
      port: 8876
      targetPort: http
