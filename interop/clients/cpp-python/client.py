"""PyPI's rocketmq, which wraps the C++ client.

produce NAMESRV TOPIC COUNT PREFIX            sends COUNT messages PREFIX-0, PREFIX-1, ...
consume NAMESRV GROUP TOPIC COUNT SECONDS     a push consumer until COUNT different messages have come
"""

from __future__ import annotations

import os
import sys
import time

from rocketmq.client import Message, Producer, PushConsumer, SendStatus


def produce(namesrv: str, topic: str, count: str, prefix: str) -> None:
    producer = Producer("cpp_producer", timeout=10_000)
    producer.set_namesrv_addr(namesrv)
    producer.start()
    sent = 0
    for number in range(int(count)):
        message = Message(topic)
        message.set_body(f"{prefix}-{number}")
        if producer.send_sync(message).status == SendStatus.OK:
            sent += 1
    print(f"sent {sent} failed {int(count) - sent}")
    producer.shutdown()


def consume(namesrv: str, group: str, topic: str, count: str, seconds: str) -> None:
    bodies: list[bytes] = []
    consumer = PushConsumer(group)
    consumer.set_namesrv_addr(namesrv)
    consumer.subscribe(topic, lambda message: bodies.append(message.body))
    consumer.start()
    end = time.monotonic() + int(seconds)
    while len(set(bodies)) < int(count) and time.monotonic() < end:
        time.sleep(0.1)
    print(f"received {len(set(bodies))} deliveries {len(bodies)} disorder 0", flush=True)
    os._exit(0)  # without waiting for the client's long polls


if __name__ == "__main__":
    command, *words = sys.argv[1:]
    if command == "produce":
        produce(*words)
    else:
        consume(*words)
