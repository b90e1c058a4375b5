package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import meridian.access.AccessConfig;
import meridian.access.AccessKey;
import meridian.access.AuditConfig;
import meridian.autoscale.AutoscaleConfig;
import meridian.backup.BackupConfig;
import meridian.base.Address;
import meridian.base.Limit;
import meridian.base.Network;
import meridian.base.NodeId;
import meridian.cache.CacheConfig;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Persistence;
import meridian.cache.region.Regions;
import meridian.component.Component;
import meridian.component.ReplicaVerifier;
import meridian.component.Startup;
import meridian.console.ConsoleConfig;
import meridian.coordination.CoordinationConfig;
import meridian.deploy.DeployConfig;
import meridian.edge.ApplicationHosts;
import meridian.edge.GatewayComponent;
import meridian.edge.StoredLimits;
import meridian.etcd.EtcdConfig;
import meridian.etcd.EtcdLimits;
import meridian.etcd.EtcdTimes;
import meridian.etcd.http.HttpLimits;
import meridian.files.FilesConfig;
import meridian.flow.FlowConfig;
import meridian.kafka.KafkaComponentConfig;
import meridian.messaging.route.MessagingConfig;
import meridian.net.LinkLimits;
import meridian.node.ConfiguredComponent;
import meridian.node.ConfiguredMember;
import meridian.node.LogLevel;
import meridian.node.NodeConfig;
import meridian.postgres.catalog.PostgresConfig;
import meridian.query.QueryConfig;
import meridian.raft.RaftConfig;
import meridian.registry.RegistryConfig;
import meridian.registry.check.CheckConfig;
import meridian.registry.dns.DnsConfig;
import meridian.registry.http.HttpConfig;
import meridian.run.local.ProcessConfig;
import meridian.s3.StorageLocation;
import meridian.server.HttpEndpoint;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.InvalidConfigException;
import meridian.server.encryption.MasterKeys;
import meridian.server.sandbox.SandboxConfig;
import meridian.server.trace.TracingConfig;
import meridian.spaces.SpacesConfig;
import meridian.sso.SsoConfig;
import meridian.store.StoreConfig;
import meridian.store.rocks.StorageConfig;
import meridian.telemetry.spec.TelemetryConfig;
import meridian.time.TimeComponent;
import meridian.time.TimeConfig;
import meridian.time.ptp.PtpSettings;
import meridian.zookeeper.ZooKeeperConfig;
import org.junit.jupiter.api.Test;

class NodeConfigTest {
    private static final Path FOLDER = Path.of("/etc/meridian");

    @Test
    void an_empty_file_is_a_single_node_on_loopback() {
        NodeConfig config = NodeConfig.read("", FOLDER, Components.ALL);

        assertThat(config.node())
                .isEqualTo(new NodeConfig.Self(
                        new NodeId("n1"),
                        "local",
                        "local",
                        FOLDER.resolve("data/n1"),
                        Duration.ofSeconds(10),
                        0,
                        2L << 30,
                        false,
                        SandboxConfig.DEFAULT));
        assertThat(config.cluster())
                .isEqualTo(new NodeConfig.Cluster(
                        "meridian", List.of(), Optional.empty(), Duration.ofSeconds(10), Duration.ofDays(7)));
        assertThat(config.peer().port()).isEqualTo(plain("127.0.0.1:2380"));
        assertThat(config.client()).isEqualTo(plain("127.0.0.1:2379"));
        assertThat(config.metrics()).isEqualTo(plain("127.0.0.1:2381"));
        assertThat(config.links()).isEqualTo(new NodeConfig.Links(false, Map.of()));
        assertThat(config.log()).isEqualTo(new NodeConfig.Log(LogLevel.INFO, 16 << 20, 4));
    }

    @Test
    void every_key_maps_to_its_setting() {
        String yaml = """
                node: {id: n2, region: eu, zone: a, data: /var/lib/meridian, stop-timeout: 20s, event-loops: 3, disk-reserve: 5GiB, allow-insecure: true, sandbox: required, child-memory-max: 7GiB}
                cluster:
                  name: orders
                  dead-after: 17s
                  keep-deleted: 3d
                  self: {id: n2, peer: "10.0.0.2:2380", client: "https://10.0.0.2:2379", metrics: "https://10.0.0.2:2381"}
                  members:
                    - {id: n2, peer: "10.0.0.2:2380", client: "https://10.0.0.2:2379", metrics: "https://10.0.0.2:2381"}
                    - {id: n3, peer: "10.0.0.3:2380", client: "https://10.0.0.3:2379", metrics: "https://10.0.0.3:2381"}
                peer: {listen: "10.0.0.2:2380", secret-file: s.txt, tls: {certificate: a.pem, key: b.pem, authorities: /c.pem}}
                client:
                  listen: 10.0.0.2:2379
                  tls: {certificate: d.pem, key: e.pem, authorities: f.pem}
                  allow-insecure: true
                  request-bytes-max: 1MiB
                  answer-bytes-max: 2MiB
                  unfinished-bytes-max: 3MiB
                  connections-max: 17
                  calls-per-connection-max: 11
                  streams-max: 12
                  watches-per-stream-max: 13
                  watch-batch-bytes-max: 1KiB
                  keep-alives-per-stream-max: 14
                  snapshots-max: 15
                  blocking-threads: 16
                  request-time-max: 8s
                  ping-interval-min: 1s
                  progress-interval: 2s
                  leader-check-interval: 3s
                  no-leader-timeout: 4s
                  snapshot-stall-max: 5s
                  shutdown-timeout: 6s
                  http-waiting-max: 17
                  http-idle-max: 7s
                metrics: {listen: "127.0.0.1:9000"}
                time:
                  servers: [10.0.0.8, "10.0.0.9:1123 key 7", "10.0.0.10 nts", "pool pool 3"]
                  key-file: time.keys
                  nts-authorities: authorities.pem
                  sources-min: 2
                  poll-min: 2s
                  poll-max: 16s
                  timeout: 300ms
                  ptp-interface: eth1
                  ptp-domain: 24
                  ptp-accuracy: 250us
                  ptp-transmit: true
                  ptp-priority1: 62
                  ptp-priority2: 63
                  ptp-utc-offset: 38
                  ptp-masters: [10.0.0.11]
                  ptp-allowed: [10.0.1.0/24]
                  bound-max: 50ms
                  peers-apart-max: 70ms
                  listen: 127.0.0.1:11123
                  allowed: ["10.0.0.0/8"]
                  answers-per-second: 61
                store:
                  quota-bytes: 8GiB
                  compaction-retention: 1h
                  write-buffer-bytes: 32MiB
                  block-cache-bytes: 16MiB
                  recent-rows-bytes: 8MiB
                  background-jobs: 4
                  requests:
                    operations-max: 21
                    operations-total-max: 57
                    bytes-max: 3MiB
                    outstanding-max: 22
                    timeout: 1s
                    delete-timeout: 11m
                    backoff-min: 2ms
                    backoff-max: 3ms
                  reads: {threads: 23, waiting-max: 24}
                  leases: {time-to-live-min: 3s, tick: 100ms, expiries-per-tick: 25, questions-max: 26}
                  watches:
                    watchers-max: 27
                    queue-events-max: 28
                    queue-bytes-max: 2KiB
                    queued-bytes-max: 3KiB
                    backlog-events-max: 29
                    backlog-bytes-max: 4KiB
                coordination:
                  {waiters-max: 51, line-bytes-max: 52KiB, threads: 53, attempts-max: 55, retry-pause: 54ms, lag-max: 56ms}
                raft:
                  election-timeout-min: 2s
                  election-timeout-max: 3s
                  request-timeout: 4s
                  leader-timeout: 6s
                  staging-timeout: 7s
                  linger-max: 8ms
                  company-delay: 57ms
                  news-delay: 9ms
                  appends-in-flight: 31
                  commands-waiting-max: 32
                  bytes-waiting-max: 33
                  entry-commands-max: 34
                  entry-bytes-max: 35
                  entries-in-flight-max: 36
                  unpersisted-bytes-max: 37
                  log-entries-kept: 38
                access:
                  token-time-to-live: 1m
                  tokens-remembered-max: 51
                  hashing-threads: 52
                  hashing-waiting-max: 53
                  failures-remembered-max: 54
                  lockout-max: 2m
                audit: {writes: true, file-max: 1KiB, files-kept: 55, waiting-max: 56}
                edge: {config: edge.yaml, default-listener: "0.0.0.0:80"}
                telemetry:
                  {startup: always, listen: "10.0.0.2:4317", tls: {certificate: g.pem, key: h.pem, authorities: i.pem}, connections-max: 1,
                   request-max: 2, buffer-memory: 3, spool-size: 4, flush-interval: 5s, retention: 6s, quota: 7, size-max: 8, series-max: 9,
                   gateway-spans-max: 10, worker-memory: 11, cache-size: 12, alert-interval: 13s,
                   receivers: {pager: {url: "http://a", format: alertmanager}}, forward: {url: "http://b", headers-file: /headers}}
                deploy: {secrets-key: s.key, directory: /srv, build-max: 2MiB, build-retention: 2h, run-lease: 9s}
                sso: {users-max: 1, sessions-max: 2, sessions-per-user-max: 3, logins-per-minute: 4, timeout: 5s, keys-refresh-min: 6s}
                kafka:
                  startup: always
                  public-group-names: true
                  rebalance-rate: 7MiB
                  tiered-storage: {url: "https://s3.example.org/old", region: eu, credentials: o, authorities: p.pem}
                  memory: 3GiB
                  listen: 10.0.0.2:9092
                  tls: {certificate: g.pem, key: h.pem, authorities: i.pem}
                  advertised-host: kafka.example.org
                  settings: {num.io.threads: 8}
                cache:
                  startup: always
                  listen: 10.0.0.2:6380
                  advertised-host: cache.example.org
                  tls: {certificate: j.pem, key: k.pem, authorities: l.pem}
                  memory: 1GiB
                  eviction: volatile-ttl
                  request-bytes-max: 3MiB
                  client-memory: 50MiB
                  mode: cluster
                  shards: 7
                  copies: 2
                  regions: home
                  home: eu
                  durable: ["lock:"]
                  warm-start: 0s
                  persistence: none
                  aof-rewrite-min-size: 5MiB
                files:
                  startup: always
                  listen: 10.0.0.2:9001
                  master-key: q.key
                  extra-keys: ["id:secret"]
                  tls: {certificate: m.pem, key: n.pem}
                  domain: s3.example.org
                  requests-max: 9
                  memory: 1GiB
                  user-quota: 3MiB
                  upkeep: 7s
                  garbage-grace: 0s
                  extra-folders: [disk2]
                registry:
                  startup: always
                  listen: 10.0.0.2:8501
                  tls: {certificate: r.pem, key: s.pem, authorities: t.pem}
                  dns-listen: 10.0.0.2:53
                  memory: 5MiB
                  own-endpoints: true
                  connections-max: 61
                  blocking-queries-max: 62
                  buffers: 6MiB
                  checks: {scripts: true, authorities: u.pem, concurrent-max: 63, read: [/opt/checks]}
                  dns:
                    domain: corp
                    ttl: 5s
                    only-passing: true
                    user: resolver
                    clients: 10.0.0.0/8
                    responses-per-second: 64
                    recursors: 10.0.0.9:53
                    geo:
                      names: [{name: www.example.org, service: web, ttl: 6s, healthy-min: 2, weights: {ap: 50}}]
                      nameservers: ns1.example.org
                      networks: networks.csv
                      database: countries.mmdb
                      countries: {IS: us}
                      continents: {EU: eu}
                flow:
                  startup: always
                  listen: 127.0.0.1:8701
                  workers: flink
                  workers-max: 65
                  worker-memory: 7MiB
                  transaction-timeout: 2h
                  authorities: v.pem
                  public-names: true
                  clusters: {big: {address: "flink:8081", settings: {a: b}}}
                query: {workers-max: 66, memory: 8MiB, timeout: 3h, idle-timeout: 4h, cache-size: 9MiB, scratch-size: 11MiB}
                messaging:
                  {startup: always, listen: "10.0.0.2:4222", tls: {certificate: g.pem, key: h.pem, authorities: i.pem},
                   advertised-host: nats.test, websocket-origins: ["https://shop.test"], udp: {clients: [10.0.0.0/8]}, memory: 1MiB,
                   connections-max: 2, subscriptions-max: 3, payload-max: 4KiB, pending-max: 5KiB,
                   write-deadline: 6s, ping-interval: 7s, lame-duck: 8s}
                postgres:
                  {startup: never, listen: "10.0.0.2:5432", tls: {certificate: g.pem, key: h.pem, authorities: i.pem},
                   binaries: [/opt/pg], user: pg, databases-max: 1, connections-max: 2, lag-max: 3s, failover-timeout: 4s,
                   failback-after: 5s, replace-after: 6s, restart-timeout: 7s, outbound-ports: [8], extensions: [timescaledb], create-on-connect: true,
                   verify-every: 9s, restore-test-every: 10s}
                zookeeper:
                  {startup: always, listen: "10.0.0.2:2181", tls: {certificate: g.pem, key: h.pem, authorities: i.pem},
                   memory: 1MiB, connections-max: 2, replace-after: 3s}
                autoscale:
                  targets-max: 7
                  process: {enabled: true, instances-max: 8, first-port: 2000, last-port: 3000, user: apps, log-max: 1MiB, memory-max: 2GiB, cpus-max: 3, container-runtime: docker, container-options: [--init]}
                  endpoints: {cloud: {url: "https://cloud.test", token-file: t, authorities: u.pem}}
                net:
                  message-bytes-max: 41MiB
                  queued-bytes-max: 42MiB
                  requests-in-flight-max: 43
                  peers-max: 44
                  handshakes-max: 45
                  connect-timeout: 1s
                  handshake-timeout: 2s
                  reconnect-pause-min: 10ms
                  reconnect-pause-max: 20ms
                  ping-interval: 1s
                  silence-max: 5s
                links: {shaping-allowed: true}
                spaces: {max: 3, refresh: 100ms, paxos-requests-max: 5, paxos-tombstones: 9s, replace-after: 5h, replicas-max: 9, split-size: 7MiB, split-requests: 77, merge-after: 3h, history: 4h, verify-every: 7m, verify-rate: 3MiB}
                tracing: {endpoint: "http://10.0.0.7:4318", sample-ratio: 0.5}
                backup: {to: {url: /mnt/backups}, every: 1h, keep: 3, full-every: 168h, verify-every: 48h, rate: 1MiB}
                console: {enabled: false, history-step: 20s, places: {lab: "52.5, -13.4"}}
                log: {level: debug, file-max: 1MiB, files-kept: 2}
                """;
        NodeConfig config = NodeConfig.read(yaml, FOLDER, Components.ALL);

        assertThat(config)
                .isEqualTo(new NodeConfig(
                        new NodeConfig.Self(
                                new NodeId("n2"),
                                "eu",
                                "a",
                                Path.of("/var/lib/meridian"),
                                Duration.ofSeconds(20),
                                3,
                                5L << 30,
                                true,
                                new SandboxConfig(SandboxConfig.Mode.REQUIRED, 7L << 30)),
                        Optional.empty(),
                        new NodeConfig.Cluster(
                                "orders",
                                List.of(member(2), member(3)),
                                Optional.of(member(2)),
                                Duration.ofSeconds(17),
                                Duration.ofDays(3)),
                        new NodeConfig.Peer(
                                new PortConfig(Address.parse("10.0.0.2:2380"), tls("a.pem", "b.pem", "/c.pem")),
                                Optional.of(FOLDER.resolve("s.txt")),
                                new LinkLimits(
                                        41 << 20,
                                        42 << 20,
                                        43,
                                        44,
                                        45,
                                        Duration.ofSeconds(1),
                                        Duration.ofSeconds(2),
                                        Duration.ofMillis(10),
                                        Duration.ofMillis(20),
                                        Duration.ofSeconds(1),
                                        Duration.ofSeconds(5))),
                        new PortConfig(Address.parse("127.0.0.1:9000"), tls("d.pem", "e.pem", "f.pem")),
                        components(
                                new TimeComponent.Config(
                                        new TimeConfig(
                                                List.of(
                                                        TimeConfig.Server.of(new Address("10.0.0.8", 123)),
                                                        new TimeConfig.Server(
                                                                new Address("10.0.0.9", 1123),
                                                                Optional.of(7),
                                                                false,
                                                                OptionalInt.empty()),
                                                        new TimeConfig.Server(
                                                                new Address("10.0.0.10", 4460),
                                                                Optional.empty(),
                                                                true,
                                                                OptionalInt.empty()),
                                                        new TimeConfig.Server(
                                                                new Address("pool", 123),
                                                                Optional.empty(),
                                                                false,
                                                                OptionalInt.of(3))),
                                                2,
                                                new TimeConfig.Polling(
                                                        Duration.ofSeconds(2),
                                                        Duration.ofSeconds(16),
                                                        Duration.ofMillis(300)),
                                                Optional.of(new TimeConfig.Ptp(
                                                        "eth1",
                                                        new PtpSettings(
                                                                24,
                                                                true,
                                                                62,
                                                                63,
                                                                38,
                                                                List.of(Network.parse("10.0.0.11")
                                                                        .first()),
                                                                List.of(Network.parse("10.0.1.0/24"))),
                                                        Optional.of(Duration.ofNanos(250_000)))),
                                                Duration.ofMillis(50),
                                                Duration.ofMillis(70),
                                                new TimeConfig.Serving(
                                                        Optional.of(Address.parse("127.0.0.1:11123")),
                                                        List.of(Network.parse("10.0.0.0/8")),
                                                        61)),
                                        Optional.of(FOLDER.resolve("time.keys")),
                                        Optional.of(FOLDER.resolve("authorities.pem"))),
                                new CoordinationConfig(
                                        51, 52 << 10, 53, 55, Duration.ofMillis(54), Duration.ofMillis(56)),
                                new TracingConfig(Optional.of(URI.create("http://10.0.0.7:4318")), 0.5),
                                new SpacesConfig(
                                        3,
                                        Duration.ofMillis(100),
                                        5,
                                        Duration.ofSeconds(9),
                                        Duration.ofHours(5),
                                        9,
                                        7 << 20,
                                        77,
                                        Duration.ofHours(3),
                                        Duration.ofHours(4),
                                        new ReplicaVerifier.Schedule(Duration.ofMinutes(7), 3 << 20)),
                                new EtcdConfig(
                                        new PortConfig(Address.parse("10.0.0.2:2379"), tls("d.pem", "e.pem", "f.pem")),
                                        true,
                                        new EtcdLimits(1 << 20, 2 << 20, 3 << 20, 17, 11, 12, 13, 1 << 10, 14, 15, 16),
                                        new EtcdTimes(
                                                Duration.ofSeconds(8),
                                                Duration.ofSeconds(1),
                                                Duration.ofSeconds(2),
                                                Duration.ofSeconds(3),
                                                Duration.ofSeconds(4),
                                                Duration.ofSeconds(5),
                                                Duration.ofSeconds(6)),
                                        new HttpLimits(17, Duration.ofSeconds(7))),
                                new SsoConfig(1, 2, 3, 4, Duration.ofSeconds(5), Duration.ofSeconds(6)),
                                new KafkaComponentConfig(
                                        Startup.ALWAYS,
                                        3L << 30,
                                        new PortConfig(Address.parse("10.0.0.2:9092"), tls("g.pem", "h.pem", "i.pem")),
                                        true,
                                        Optional.of("kafka.example.org"),
                                        Optional.of(new StorageLocation(
                                                "https://s3.example.org/old",
                                                "eu",
                                                Optional.of(FOLDER.resolve("o")),
                                                Optional.of(FOLDER.resolve("p.pem")))),
                                        true,
                                        7 << 20,
                                        Map.of("num.io.threads", "8")),
                                new CacheConfig(
                                        Startup.ALWAYS,
                                        new PortConfig(Address.parse("10.0.0.2:6380"), tls("j.pem", "k.pem", "l.pem")),
                                        Optional.of("cache.example.org"),
                                        1 << 30,
                                        Eviction.VOLATILE_TTL,
                                        3 << 20,
                                        50 << 20,
                                        CacheCluster.Mode.CLUSTER,
                                        7,
                                        2,
                                        new Regions(Regions.Mode.HOME, "eu"),
                                        List.of("lock:"),
                                        Duration.ZERO,
                                        Persistence.Mode.NONE,
                                        5 << 20),
                                new FilesConfig(
                                        Startup.ALWAYS,
                                        new PortConfig(
                                                Address.parse("10.0.0.2:9001"),
                                                Optional.of(new TlsFiles(
                                                        FOLDER.resolve("m.pem"),
                                                        FOLDER.resolve("n.pem"),
                                                        Optional.empty()))),
                                        "s3.example.org",
                                        Optional.of(FOLDER.resolve("q.key")),
                                        List.of(new AccessKey("id", "secret")),
                                        9,
                                        1 << 30,
                                        3 << 20,
                                        Duration.ofSeconds(7),
                                        Duration.ZERO,
                                        List.of(FOLDER.resolve("disk2"))),
                                registry(),
                                new FlowConfig(
                                        Startup.ALWAYS,
                                        new PortConfig(Address.parse("127.0.0.1:8701"), Optional.empty()),
                                        Optional.of(FOLDER.resolve("flink")),
                                        65,
                                        7 << 20,
                                        Duration.ofHours(2),
                                        Optional.of(FOLDER.resolve("v.pem")),
                                        true,
                                        Map.of("big", Map.of("rest.address", "flink", "rest.port", "8081", "a", "b"))),
                                new QueryConfig(
                                        66, 8 << 20, Duration.ofHours(3), Duration.ofHours(4), 9 << 20, 11 << 20),
                                new MessagingConfig(
                                        Startup.ALWAYS,
                                        new PortConfig(Address.parse("10.0.0.2:4222"), tls("g.pem", "h.pem", "i.pem")),
                                        Optional.of("nats.test"),
                                        List.of("https://shop.test"),
                                        Optional.of(new MessagingConfig.Udp(List.of(Network.parse("10.0.0.0/8")))),
                                        1 << 20,
                                        2,
                                        3,
                                        4 << 10,
                                        5 << 10,
                                        Duration.ofSeconds(6),
                                        Duration.ofSeconds(7),
                                        Duration.ofSeconds(8)),
                                new PostgresConfig(
                                        false,
                                        new PortConfig(Address.parse("10.0.0.2:5432"), tls("g.pem", "h.pem", "i.pem")),
                                        List.of(Path.of("/opt/pg")),
                                        "pg",
                                        1,
                                        2,
                                        Duration.ofSeconds(3),
                                        Duration.ofSeconds(4),
                                        Duration.ofSeconds(5),
                                        Duration.ofSeconds(6),
                                        Duration.ofSeconds(7),
                                        Duration.ofSeconds(9),
                                        Duration.ofSeconds(10),
                                        List.of(8),
                                        List.of("timescaledb"),
                                        true),
                                new ZooKeeperConfig(
                                        Startup.ALWAYS,
                                        new PortConfig(Address.parse("10.0.0.2:2181"), tls("g.pem", "h.pem", "i.pem")),
                                        1 << 20,
                                        2,
                                        Duration.ofSeconds(3)),
                                new TelemetryConfig(
                                        Startup.ALWAYS,
                                        new PortConfig(Address.parse("10.0.0.2:4317"), tls("g.pem", "h.pem", "i.pem")),
                                        1,
                                        2,
                                        3,
                                        4,
                                        Duration.ofSeconds(5),
                                        Duration.ofSeconds(6),
                                        7,
                                        8,
                                        9,
                                        10,
                                        11,
                                        12,
                                        Duration.ofSeconds(13),
                                        Map.of(
                                                "pager",
                                                new TelemetryConfig.Receiver(
                                                        new HttpEndpoint(
                                                                URI.create("http://a"),
                                                                Optional.empty(),
                                                                Optional.empty()),
                                                        TelemetryConfig.Format.ALERTMANAGER)),
                                        Optional.of(new TelemetryConfig.Forward(
                                                new HttpEndpoint(
                                                        URI.create("http://b"), Optional.empty(), Optional.empty()),
                                                Optional.of(Path.of("/headers"))))),
                                new GatewayComponent.Config(
                                        Optional.of(FOLDER.resolve("edge.yaml")),
                                        Optional.empty(),
                                        new ApplicationHosts(
                                                new Address("0.0.0.0", 80), Optional.empty(), Optional.empty()),
                                        new StoredLimits(List.of(), List.of())),
                                new AutoscaleConfig(
                                        7,
                                        new ProcessConfig(
                                                true,
                                                8,
                                                2000,
                                                3000,
                                                Optional.of("apps"),
                                                1 << 20,
                                                2L << 30,
                                                3,
                                                ProcessConfig.Isolation.AUTO,
                                                "docker",
                                                List.of("--init")),
                                        Map.of(
                                                "cloud",
                                                new HttpEndpoint(
                                                        URI.create("https://cloud.test"),
                                                        Optional.of(FOLDER.resolve("t")),
                                                        Optional.of(FOLDER.resolve("u.pem"))))),
                                new DeployConfig(
                                        new MasterKeys(Optional.of(FOLDER.resolve("s.key")), Optional.empty()),
                                        Path.of("/srv"),
                                        2 << 20,
                                        Duration.ofHours(2),
                                        Duration.ofSeconds(9)),
                                new BackupConfig(
                                        Optional.of(new StorageLocation(
                                                "/mnt/backups", "us-east-1", Optional.empty(), Optional.empty())),
                                        Map.of(),
                                        Duration.ofHours(1),
                                        3,
                                        Duration.ofDays(7),
                                        Duration.ofDays(2),
                                        1 << 20),
                                new ConsoleConfig(
                                        false,
                                        Duration.ofSeconds(20),
                                        Map.of("lab", new ConsoleConfig.Place(52.5, -13.4)),
                                        Optional.empty(),
                                        Duration.ofMinutes(1))),
                        new NodeConfig.Store(
                                new StorageConfig(32 << 20, 16 << 20, 8 << 20, 4),
                                new StoreConfig(
                                        new StoreConfig.Requests(
                                                21,
                                                57,
                                                3 << 20,
                                                22,
                                                Duration.ofSeconds(1),
                                                Duration.ofMinutes(11),
                                                Duration.ofMillis(2),
                                                Duration.ofMillis(3)),
                                        new StoreConfig.Reads(23, 24),
                                        new StoreConfig.Leases(Duration.ofSeconds(3), Duration.ofMillis(100), 25, 26),
                                        new StoreConfig.Watches(27, 28, 2 << 10, 3 << 10, 29, 4 << 10),
                                        Duration.ofHours(1),
                                        8L << 30)),
                        new AccessConfig(Duration.ofMinutes(1), 51, 52, 53, 54, Duration.ofMinutes(2)),
                        Optional.empty(),
                        new AuditConfig(true, 1 << 10, 55, 56),
                        new NodeConfig.Raft(
                                new RaftConfig.Timeouts(
                                        Duration.ofSeconds(2),
                                        Duration.ofSeconds(3),
                                        Duration.ofSeconds(4),
                                        Duration.ofSeconds(6),
                                        Duration.ofSeconds(7),
                                        Duration.ofMillis(8),
                                        Duration.ofMillis(57),
                                        Duration.ofMillis(9)),
                                new RaftConfig.Limits(
                                        new Limit("raft.commands-waiting-max", 32),
                                        new Limit("raft.bytes-waiting-max", 33),
                                        new Limit("raft.entry-commands-max", 34),
                                        new Limit("raft.entry-bytes-max", 35),
                                        new Limit("raft.entries-in-flight-max", 36),
                                        new Limit("raft.unpersisted-bytes-max", 37),
                                        new Limit("raft.log-entries-kept", 38)),
                                31),
                        new NodeConfig.Links(true, Map.of()),
                        new NodeConfig.Log(LogLevel.DEBUG, 1 << 20, 2),
                        yaml));
    }

    private static RegistryConfig registry() {
        DnsConfig.Geo geo = new DnsConfig.Geo(
                List.of(new DnsConfig.PublicName("www.example.org", "web", Duration.ofSeconds(6), 2, Map.of("ap", 50))),
                List.of("ns1.example.org"),
                Optional.of(FOLDER.resolve("networks.csv")),
                Optional.of(FOLDER.resolve("countries.mmdb")),
                Map.of("IS", "us"),
                Map.of("EU", "eu"));
        return new RegistryConfig(
                Startup.ALWAYS,
                new PortConfig(Address.parse("10.0.0.2:8501"), tls("r.pem", "s.pem", "t.pem")),
                Address.parse("10.0.0.2:53"),
                5 << 20,
                true,
                new HttpConfig(61, 62, 6 << 20),
                new CheckConfig(true, Optional.of(FOLDER.resolve("u.pem")), 63, List.of(Path.of("/opt/checks"))),
                new DnsConfig(
                        "corp",
                        Duration.ofSeconds(5),
                        true,
                        "resolver",
                        List.of(Network.parse("10.0.0.0/8")),
                        64,
                        List.of(Address.parse("10.0.0.9:53")),
                        geo));
    }

    @Test
    void all_errors_are_reported_at_once() {
        assertThat(problems("""
                        node: {id: "a b", regoin: eu}
                        client: {listen: "0.0.0.0:2379"}
                        log: {level: loud, file-max: 3 parsecs}
                        raft: {election-timeout-min: 5s}
                        clutser: {name: x}
                        """))
                .containsExactly(
                        "line 1: node.id: 'a b' is not a node id: 1 to 63 letters, digits, dots, dashes and underscores,"
                                + " such as n1",
                        "line 1: node.regoin: no such key; did you mean region?",
                        "line 2: client.listen: '0.0.0.0:2379' can be reached from other machines, which requires TLS and"
                                + " a login: set client.tls.certificate, .key and .authorities, whose certificates"
                                + " are then asked for, or listen on 127.0.0.1",
                        "line 3: log.level: 'loud' is not one of error, warn, info, debug",
                        "line 3: log.file-max: '3 parsecs' is not an amount such as 512KiB or 64MiB",
                        "line 4: raft.election-timeout-min 5000 ms must be positive and less than"
                                + " raft.election-timeout-max 1250 ms",
                        "line 5: clutser: no such key; did you mean cluster?");
    }

    @Test
    void client_ports_are_exposed_only_explicitly_and_are_then_listed() {
        String open = """
                peer: {listen: "127.0.0.1:1"}
                client: {listen: "0.0.0.0:2", allow-insecure: true}
                metrics: {listen: "10.0.0.1:3"}
                """;
        assertThat(NodeConfig.read(open, FOLDER, Components.ALL).openPorts())
                .containsExactly("client.listen 0.0.0.0:2", "metrics.listen 10.0.0.1:3");
        assertThat(problems(open.replace("true", "false")))
                .singleElement()
                .asString()
                .startsWith("line 2: client.listen");
        assertThat(problems("metrics: {listen: \"10.0.0.1:3\"}"))
                .singleElement()
                .asString()
                .contains("metrics.listen");
        assertThat(NodeConfig.read("client: {allow-insecure: true}", FOLDER, Components.ALL)
                        .openPorts())
                .isEmpty();
        assertThat(problems(open.replace("127.0.0.1:1", "0.0.0.0:1")))
                .as("the port for other nodes")
                .singleElement()
                .asString()
                .contains("peer.listen", "peer.tls");
    }

    @Test
    void a_member_list_without_this_node_is_refused() {
        assertThat(problems("""
                        node: {id: n4}
                        cluster:
                          members:
                            - {id: n1, peer: "127.0.0.1:1", client: "http://127.0.0.1:2", metrics: "http://127.0.0.1:3"}
                        """))
                .containsExactly(
                        "line 3: cluster.members: it lists [n1], but not node.id 'n4': add this node or correct node.id");
    }

    @Test
    void members_are_checked_one_by_one_and_against_each_other() {
        assertThat(problems("""
                        cluster:
                          members:
                            - {id: n1, peer: "127.0.0.1:1", client: "http://127.0.0.1:2", metrics: "http://127.0.0.1:3"}
                            - {id: n1, peer: "127.0.0.1:4", client: "http://127.0.0.1:5", metrics: "http://127.0.0.1:6"}
                            - {id: n3, pear: "127.0.0.1:7"}
                        """))
                .containsExactly(
                        "line 5: cluster.members.peer: is missing; expected an address such as 127.0.0.1:8080",
                        "line 5: cluster.members.client: is missing; expected a text",
                        "line 5: cluster.members.metrics: is missing; expected a text",
                        "line 5: cluster.members.pear: no such key; did you mean peer?");
        assertThat(problems("""
                        cluster:
                          members:
                            - {id: n1, peer: "127.0.0.1:1", client: "http://127.0.0.1:2", metrics: "http://127.0.0.1:3"}
                            - {id: n1, peer: "127.0.0.1:4", client: "http://127.0.0.1:5", metrics: "http://127.0.0.1:6"}
                        """))
                .containsExactly("line 2: cluster.members: two members have the id 'n1': give each its own");
    }

    @Test
    void incomplete_tls_files_are_rejected() {
        assertThat(problems("peer: {tls: {key: k.pem}}"))
                .containsExactly(
                        "line 1: peer.tls.authorities: is missing; expected a path; a relative one starts at this file's"
                                + " folder",
                        "line 1: peer.tls.certificate: is missing; expected a path; a relative one starts at this file's"
                                + " folder");
        assertThat(problems("client: {tls: {certificate: c.pem}}"))
                .singleElement()
                .asString()
                .startsWith("line 1: client.tls.key: is missing");
    }

    @Test
    void clients_need_no_certificate_without_a_client_ca() {
        NodeConfig config = NodeConfig.read(
                "client: {listen: \"0.0.0.0:2379\", tls: {certificate: c.pem, key: k.pem}}", FOLDER, Components.ALL);
        assertThat(config.client().tls())
                .contains(new TlsFiles(FOLDER.resolve("c.pem"), FOLDER.resolve("k.pem"), Optional.empty()));
        assertThat(config.openPorts()).isEmpty();
        assertThat(problems("peer: {listen: \"0.0.0.0:2380\", tls: {certificate: c.pem, key: k.pem}}"))
                .singleElement()
                .asString()
                .contains("peer.tls.authorities: is missing");
    }

    @Test
    void invalid_yaml_is_reported_with_its_line() {
        assertThat(problems("node: {id: n1\nlog: [")).singleElement().asString().contains("line ", "not YAML");
    }

    @Test
    void zero_or_empty_values_are_rejected_where_invalid() {
        assertThat(problems("""
                        store: {requests: {bytes-max: 0, timeout: 0s}}
                        client: {streams-max: 0, shutdown-timeout: 0.1ms}
                        """))
                .containsExactly(
                        "line 1: store.requests.bytes-max: '0' is not an amount such as 512KiB or 64MiB, less than 2GiB",
                        "line 1: store.requests.timeout: '0s' is not a duration such as 500ms, 10s, 5m, 1h or 7d",
                        "line 2: client.streams-max: '0' is not a whole number from 1",
                        "line 2: client.shutdown-timeout: '0.1ms' is not a duration such as 500ms, 10s, 5m, 1h or 7d");
    }

    @Test
    void a_key_that_is_set_twice_is_refused() {
        assertThat(problems("node: {id: n1}\nnode: {id: n2}"))
                .singleElement()
                .asString()
                .contains("line 2", "node");
    }

    @Test
    void time_servers_are_parsed_individually() {
        TimeComponent.Config read =
                (TimeComponent.Config) NodeConfig.read("time: {servers: 10.0.0.8}", FOLDER, Components.ALL)
                        .components()
                        .getFirst()
                        .config();
        assertThat(read.time().servers()).as("one needs no brackets").hasSize(1);
        assertThat(problems("time: {servers: [\"a:b\"]}"))
                .singleElement()
                .asString()
                .startsWith("line 1: time.servers: ");
        assertThat(problems("time: {allowed: [\"10.0.0.0/33\"]}"))
                .singleElement()
                .asString()
                .contains("time.allowed");
        assertThat(problems("time: {listen: \"127.0.0.1:11123\"}"))
                .containsExactly(
                        "line 1: time.listen: without time.servers or time.ptp-interface there is no time to serve: name"
                                + " servers, or do not listen");
        assertThat(problems("time: {ptp-interface: eth0, ptp-transmit: true}"))
                .containsExactly(
                        "line 1: time.ptp-transmit: without time.servers there is no time to transmit: name servers, or only"
                                + " receive");
        assertThat(problems("time: {ptp-interface: eth0, ptp-domain: 256}"))
                .singleElement()
                .asString()
                .startsWith("line 1: time.ptp-domain: '256'");
        assertThat(problems("time: {servers: [10.0.0.8], sources-min: 2}"))
                .singleElement()
                .asString()
                .contains("2 servers cannot agree where time.servers names 1");
    }

    @Test
    void a_scalar_in_place_of_a_section_is_rejected() {
        assertThat(problems("node: n1")).containsExactly("line 1: node: keys belong here, not 'n1'");
    }

    private static List<String> problems(String yaml) {
        InvalidConfigException bad =
                catchThrowableOfType(InvalidConfigException.class, () -> NodeConfig.read(yaml, FOLDER, Components.ALL));
        return bad.lines();
    }

    private static PortConfig plain(String address) {
        return new PortConfig(Address.parse(address), Optional.empty());
    }

    private static Optional<TlsFiles> tls(String certificate, String key, String authorities) {
        return Optional.of(new TlsFiles(
                FOLDER.resolve(certificate), FOLDER.resolve(key), Optional.of(FOLDER.resolve(authorities))));
    }

    private static ConfiguredMember member(int number) {
        String host = "10.0.0." + number;
        return new ConfiguredMember(
                new NodeId("n" + number),
                Address.parse(host + ":2380"),
                "https://" + host + ":2379",
                "https://" + host + ":2381");
    }

    /** The node's built-in components with these configurations, in order. */
    private static List<ConfiguredComponent<?>> components(Object... configs) {
        List<ConfiguredComponent<?>> all = new ArrayList<>();
        for (int i = 0; i < configs.length; i++) {
            all.add(configured(Components.ALL.get(i), configs[i]));
        }
        return all;
    }

    @SuppressWarnings("unchecked")
    private static <C> ConfiguredComponent<C> configured(Component<C> component, Object config) {
        return new ConfiguredComponent<>(component, (C) config);
    }
}
