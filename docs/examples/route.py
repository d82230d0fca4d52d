from fingerpost import Nodes

with Nodes(["http://127.0.0.1:8876"]) as nodes:
    print(nodes.route("DemoPaymentCreated"))
