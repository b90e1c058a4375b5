import os

import boto3
import kafka
import redis


def test_s3():
    s3 = boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
    s3.put_object(Bucket="photos", Key="a", Body=b"hello")
    assert s3.get_object(Bucket="photos", Key="a")["Body"].read() == b"hello"


def test_redis():
    assert redis.from_url(os.environ["REDIS_URL"]).incr("visits") == 1


def test_kafka():
    servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
    kafka.KafkaProducer(bootstrap_servers=servers).send("orders", b"hello").get()
    consumer = kafka.KafkaConsumer("orders", bootstrap_servers=servers, group_id="test", auto_offset_reset="earliest")
    assert next(consumer).value == b"hello"
