name: shop
home: local
survive: zone

spaces:
  orders: {sharded: true, port: 3001}
  carts: {kind: paxos, port: 3002}
topics:
  orders:
buckets:
  invoices:
databases:
  shop:
pipelines:
  copy:
    checkpoint: 2s
    sources:
      orders: {topic: orders, columns: {id: string}}
    sinks:
      copies: {from: orders, key: id, keys: {space: orders, prefix: copy/}}
scale:
  web:
    min: 1
    max: 1
    process:
      command: [/usr/bin/python3, -m, http.server, --bind, $(HOST), $(PORT)]
      directory: /usr/share
gateway:
  listeners: {shop: {address: "127.0.0.1:8080"}}
  services: {web: {discover: {by: registry, name: web}}}
  routes: [{service: web}]
role:
  grants:
    - admin database shop
    - readwrite cache shop:*
    - readwrite subject shop.*
    - readwrite registry-key shop/*
    - readwrite znode /shop/*
