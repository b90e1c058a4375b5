// The ordinary client of each protocol, configured from the variables of `meridian env`.
import { readFileSync } from "node:fs";
import https from "node:https";
import { S3 } from "@aws-sdk/client-s3";
import Consul from "consul";
import { Etcd3 } from "etcd3";
import Redis from "ioredis";
import kafkajs from "kafkajs";
import * as nats from "nats";
import pg from "pg";

const env = process.env;
const TIMEOUT_MS = 5000;

// All ports have the same authority. A client certificate is only needed where they require one.
const read = (file) => file && readFileSync(file, "utf8");
const tls = env.ETCDCTL_CACERT && { ca: read(env.ETCDCTL_CACERT), cert: read(env.SHOP_CERT), key: read(env.SHOP_KEY) };
const logError = (client) => (error) => console.error(`${client}: ${error.message}`);

/** An etcd client for one space. The header that selects it is the only thing here that is specific to Meridian. */
export function space(name) {
  const [rootCertificate, certChain, privateKey] = [tls?.ca, tls?.cert, tls?.key].map((pem) => pem && Buffer.from(pem));
  return new Etcd3({
    hosts: env.ETCDCTL_ENDPOINTS.split(","),
    credentials: tls && { rootCertificate, certChain, privateKey },
    defaultCallOptions: () => ({ deadline: Date.now() + TIMEOUT_MS }),
    grpcOptions: {
      // Node.js refuses an IP address as the name of a TLS server, and grpc-js would send that of a local cluster.
      ...(tls && env.ETCDCTL_ENDPOINTS.includes("//127.0.0.1:") && { "grpc.ssl_target_name_override": "localhost" }),
      callInvocationTransformer(call) {
        call.metadata.set("meridian-space", name);
        if (env.MERIDIAN_TOKEN) call.metadata.set("token", env.MERIDIAN_TOKEN);
        return call;
      },
    },
  });
}

export function kafka() {
  return new kafkajs.Kafka({
    brokers: env.KAFKA_BOOTSTRAP_SERVERS.split(","),
    ssl: tls,
    sasl: env.KAFKA_SASL_USERNAME && {
      mechanism: "plain",
      username: env.KAFKA_SASL_USERNAME,
      password: env.KAFKA_SASL_PASSWORD,
    },
    connectionTimeout: TIMEOUT_MS,
    logLevel: kafkajs.logLevel.ERROR,
  });
}

export function redis() {
  return new Redis(env.REDIS_URL, { tls, commandTimeout: 1000 }).on("error", logError("Redis"));
}

export function s3() {
  return new S3({
    forcePathStyle: true,
    requestHandler: { requestTimeout: TIMEOUT_MS, httpsAgent: new https.Agent({ keepAlive: true, ...tls }) },
  });
}

/** The port after the primary's leads to the nearest standby. */
export function postgres({ readOnly = false } = {}) {
  return new pg.Pool({
    database: "shop",
    port: Number(env.PGPORT) + (readOnly ? 1 : 0),
    ssl: tls && { host: env.PGHOST, ...tls },
    connectionTimeoutMillis: 2 * TIMEOUT_MS,
    query_timeout: TIMEOUT_MS,
  }).on("error", logError("PostgreSQL"));
}

export function messaging() {
  return nats.connect({
    servers: env.NATS_URL,
    token: env.NATS_TOKEN,
    tls,
    maxReconnectAttempts: -1,
  });
}

export function registry() {
  const { protocol, hostname, port } = new URL(env.CONSUL_HTTP_ADDR);
  return new Consul({
    host: hostname,
    port,
    secure: protocol === "https:",
    ...tls,
    defaults: { token: env.CONSUL_HTTP_TOKEN, timeout: TIMEOUT_MS },
  });
}
