name: shop
home: eu
survive: region

spaces:
  orders: {read-leases: true, port: 3001}
  events: {sharded: true, split-at: [slot-3], port: 3002}
  carts: {kind: paxos, port: 3003}
topics:
  orders: {partitions: 1, settings: {retention.ms: -1}}
buckets:
  invoices:
databases:
  shop: {backup-every: 15m, retention: 20m}
pipelines:
  copy:
    checkpoint: 10s
    sources:
      orders: {topic: orders, columns: {id: string}}
    sinks:
      copies: {from: orders, key: id, keys: {space: events, prefix: copy/}}
services:
  web: {build: ., command: [/usr/bin/python3, server.py], memory: 128MiB, health: /health, near: none}
jobs:
  report: {build: ., command: [cat, version], schedule: "@every 2m"}
gateway:
  listeners: {shop: {address: "0.0.0.0:8080"}}
  services: {shop-web: {discover: {by: registry, name: shop-web}}}
  routes: [{service: shop-web, cache: true}]
role:
  grants:
    - readwrite registry-key shop/*
    - readwrite znode /shop/*
