# Clients outside the cluster: namesrvAddr=mq.example.com:30877
# Brokers do not register on this port, so one address may lead to any ready name server.
apiVersion: v1
kind: Service
metadata:
  name: fingerpost-advertised
  labels:
    app.kubernetes.io/name: fingerpost
spec:
  type: NodePort
  selector:
    app.kubernetes.io/name: fingerpost
  ports:
    - {name: advertised, port: 9877, targetPort: advertised, nodePort: 30877}
