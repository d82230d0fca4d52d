# One Service for each broker pod, slaves included. The VIP node port must be 2 below the main one.
apiVersion: v1
kind: Service
metadata:
  name: broker-a-0-advertised
spec:
  type: NodePort
  selector:
    statefulset.kubernetes.io/pod-name: broker-a-0
  ports:
    - {name: remoting, port: 10911, nodePort: 30911}
    - {name: vip, port: 10909, nodePort: 30909}
---
apiVersion: v1
kind: Service
metadata:
  name: broker-b-0-advertised
spec:
  type: NodePort
  selector:
    statefulset.kubernetes.io/pod-name: broker-b-0
  ports:
    - {name: remoting, port: 10911, nodePort: 30921}
    - {name: vip, port: 10909, nodePort: 30919}
