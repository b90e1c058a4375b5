const { GetObjectCommand, PutObjectCommand, S3Client } = require("@aws-sdk/client-s3");
const Redis = require("ioredis");
const { Kafka } = require("kafkajs");
const { reset } = require("meridian-test");

beforeEach(reset);

test("S3", async () => {
  const s3 = new S3Client();
  await s3.send(new PutObjectCommand({ Bucket: "photos", Key: "a", Body: "hello" }));
  const { Body } = await s3.send(new GetObjectCommand({ Bucket: "photos", Key: "a" }));
  expect(await Body.transformToString()).toBe("hello");
  s3.destroy();
});

test("Redis", async () => {
  const redis = new Redis(process.env.REDIS_URL);
  expect(await redis.incr("visits")).toBe(1);
  await redis.quit();
});

test("Kafka", async () => {
  const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(",") });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: "test" })];
  await producer.connect();
  await producer.send({ topic: "orders", messages: [{ value: "hello" }] });
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const message = await new Promise((resolve) => consumer.run({ eachMessage: async (each) => resolve(each.message) }));
  expect(message.value.toString()).toBe("hello");
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
});
