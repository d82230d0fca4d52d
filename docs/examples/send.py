"""Sends one message to the topic QuickStartTopic through a RocketMQ proxy."""

import os

from rocketmq import ClientConfiguration, Credentials, Message, Producer

PROXY: str = os.environ.get("ROCKETMQ_PROXY", "127.0.0.1:8081")

producer = Producer(ClientConfiguration(PROXY, Credentials(), request_timeout=10), ["QuickStartTopic"])
producer.startup()
try:
    message = Message()
    message.topic = "QuickStartTopic"
    message.body = b"hello from Python"
    receipt = producer.send(message)
    print("sent", receipt.message_id)
finally:
    producer.shutdown()
