"""Prints the messages of the topic QuickStartTopic, as a consumer of the group quick-start-group."""

import os
import sys
import time

from rocketmq import ClientConfiguration, Credentials, FilterExpression, SimpleConsumer

PROXY: str = os.environ.get("ROCKETMQ_PROXY", "127.0.0.1:8081")

configuration = ClientConfiguration(PROXY, Credentials(), request_timeout=10)
subscriptions = {"QuickStartTopic": FilterExpression("*")}
consumer = SimpleConsumer(configuration, "quick-start-group", subscriptions, await_duration=5)
consumer.startup()
try:
    while True:
        try:
            for message in consumer.receive(max_message_num=16, invisible_duration=30):
                print("received", message.message_id, message.body.decode(), flush=True)
                consumer.ack(message)
        except Exception as error:
            print("retrying after:", error, file=sys.stderr)
            time.sleep(1)
except KeyboardInterrupt:
    consumer.shutdown()
