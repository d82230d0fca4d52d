# Allows only these ports. Restrict the sources with from: in an overlay. Without a network
# plug-in that enforces policies it has no effect.
# Outgoing connections are not restricted. A policy of yours must let these pods reach DNS, each
# other, and the listenPort of the brokers, which they probe.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: fingerpost
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: fingerpost
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: remoting
          protocol: TCP
        - port: http
          protocol: TCP
        - port: nsaddr
          protocol: TCP
