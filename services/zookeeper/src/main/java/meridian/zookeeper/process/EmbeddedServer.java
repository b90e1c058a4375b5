package meridian.zookeeper.process;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.base.SystemErrors;
import meridian.component.RemoteAccess;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.zookeeper.Membership;
import meridian.zookeeper.ServerApi;
import meridian.zookeeper.process.patch.BoundedDatabase;
import meridian.zookeeper.process.patch.ZooKeeperPatches;
import org.apache.zookeeper.metrics.impl.DefaultMetricsProvider;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.PurgeTxnLog;
import org.apache.zookeeper.server.ServerMetrics;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.auth.SASLAuthenticationProvider;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** ZooKeeper's {@link QuorumPeer}, set up as its own main class does. */
record EmbeddedServer(
        ServerApi.Launch launch, QuorumPeer peer, ZKDatabase database, Clients clients, QuorumLinks links) {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedServer.class);
    private static final int TICK_MILLIS = 1000;
    private static final int INIT_TICKS = 20;
    private static final int SYNC_TICKS = 4;
    private static final int SESSION_MILLIS_MIN = 4000;
    private static final int SESSION_MILLIS_MAX = 120_000;
    private static final int SNAPSHOTS_KEPT = 3;
    private static final int PURGE_SECONDS = 10;

    private static final Map<String, String> PROPERTIES = Map.of(
            "admin.enableServer",
            "false",
            // A server cannot use its node's key as a client. It proves that it knows the ensemble's secret instead.
            "ssl.quorum.clientAuth",
            "none",
            "extendedTypesEnabled",
            "true",
            "authProvider.sasl",
            SASLAuthenticationProvider.class.getName(),
            // The default of a minute would delay the election after a partition.
            "fastleader.maxNotificationInterval",
            "1000",
            "jute.maxbuffer.extrasize",
            Integer.toString(WriteLimits.TRANSACTION_BYTES_MAX),
            "observer.election.DelayMs",
            "50",
            "snapSizeLimitInKb",
            Long.toString(Runtime.getRuntime().maxMemory() >> 11),
            // Each may have a megabyte.
            "maxResponseCacheSize",
            Long.toString(Runtime.getRuntime().maxMemory() >> 24),
            "maxGetChildrenResponseCacheSize",
            Long.toString(Runtime.getRuntime().maxMemory() >> 24));

    static EmbeddedServer start(ServerApi.Launch launch, RemoteAccess access) throws ExecutionException {

        ZooKeeperPatches.check();
        PROPERTIES.forEach((name, value) -> System.setProperty("zookeeper." + name, value));
        ServerMetrics.metricsProviderInitialized(new DefaultMetricsProvider());
        ProviderRegistry.initialize();
        Path damage = Path.of(launch.data(), "version-2", ServerApi.DAMAGE_FILE);
        try {
            QuorumPeerConfig config = configure(launch);
            requireReadable(config);
            QuorumLinks links = new QuorumLinks(launch);
            QuorumPeer peer = ZooKeeperPatches.newPeer(config, links);
            ZKDatabase database = new BoundedDatabase(peer.getTxnFactory());
            EmbeddedServer server =
                    new EmbeddedServer(launch, peer, database, new Clients(launch, access, database), links);
            server.run(config);
            Machine.disk().delete(damage);
            return server;
        } catch (IOException | QuorumPeerConfig.ConfigException | RuntimeException e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            // ZooKeeper reports what it cannot load as an IOException, inside a RuntimeException.
            boolean unreadable = cause instanceof IOException || e instanceof QuorumPeerConfig.ConfigException;
            if (unreadable && !SystemErrors.isCauseOf(e)) {
                Machine.disk()
                        .replace(
                                damage,
                                Bytes.utf8("it cannot load " + launch.data() + " ("
                                                + Objects.toString(cause.getMessage(), cause.toString()) + ")")
                                        .array());
            }
            throw new ExecutionException(e);
        }
    }

    /** ZooKeeper rewrites the file at each reconfiguration. */
    private static QuorumPeerConfig configure(ServerApi.Launch launch) throws QuorumPeerConfig.ConfigException {
        Path file = Path.of(launch.configuration(), "zoo.cfg");
        Disk disk = Machine.disk();
        String dynamic = "dynamicConfigFile=";
        String members = (disk.exists(file) ? Bytes.wrap(disk.read(file)).toUtf8() : "")
                .lines()
                .filter(line -> line.startsWith(dynamic))
                .map(line -> file.resolveSibling(line.substring(line.lastIndexOf('/') + 1)))
                .filter(own -> Bytes.wrap(disk.read(own)).toUtf8().contains("server." + launch.id() + "="))
                .map(own -> dynamic + withCurrentAddresses(own, launch.initial()))
                .findFirst()
                .orElse(String.join("\n", launch.initial().lines()));
        disk.replace(
                Path.of(launch.data(), "myid"), Bytes.utf8(launch.id() + "\n").array());
        disk.replace(
                file,
                Bytes.utf8(String.join(
                                "\n",
                                "dataDir=" + launch.data(),
                                "initLimit=" + INIT_TICKS,
                                "syncLimit=" + SYNC_TICKS,
                                "standaloneEnabled=false",
                                "reconfigEnabled=true",
                                members,
                                ""))
                        .array());
        QuorumPeerConfig config = new QuorumPeerConfig();
        config.parse(file.toString());
        return config;
    }

    /** Rewrites the addresses in a file of members. If a majority has moved, there is no leader that could change them. */
    private static Path withCurrentAddresses(Path file, Membership known) {
        String before = Bytes.wrap(Machine.disk().read(file)).toUtf8();
        String after = before;
        for (String line : known.lines()) {
            String server = line.substring(0, line.indexOf('=') + 1);
            after = after.replaceFirst(
                    "(?m)^" + Pattern.quote(server) + ".*(?=:(participant|observer))",
                    Matcher.quoteReplacement(line.substring(0, line.lastIndexOf(':'))));
        }
        if (!after.equals(before)) {
            Machine.disk().replace(file, Bytes.utf8(after).array());
        }
        return file;
    }

    /** ZooKeeper would skip truncated snapshots, and might start empty. */
    private static void requireReadable(QuorumPeerConfig config) throws IOException {
        Path folder = config.getDataDir().toPath().resolve("version-2");
        FileSnap snapshots = new FileSnap(folder.toFile());
        if (snapshots.findMostRecentSnapshot() == null
                && snapshots.findNRecentSnapshots(1).stream()
                        .anyMatch(file -> !file.getName().endsWith(".tmp"))) {
            throw new IOException("No snapshot in " + folder + " is complete");
        }
    }

    private void run(QuorumPeerConfig config) throws IOException {
        peer.setMyid(launch.id());
        peer.setElectionType(config.getElectionAlg());
        peer.setLearnerType(config.getPeerType());
        peer.setTickTime(TICK_MILLIS);
        peer.setInitLimit(INIT_TICKS);
        peer.setSyncLimit(SYNC_TICKS);
        peer.setMinSessionTimeout(SESSION_MILLIS_MIN);
        peer.setMaxSessionTimeout(SESSION_MILLIS_MAX);

        peer.setZKDatabase(database);
        peer.setQuorumVerifier(config.getQuorumVerifier(), false);
        Optional.ofNullable(config.getLastSeenQuorumVerifier())
                .ifPresent(proposed -> peer.setLastSeenQuorumVerifier(proposed, false));
        peer.initConfigInZKDatabase();
        peer.setCnxnFactory(clients);
        peer.setSslQuorum(launch.nodeTls() != null);
        peer.setMultiAddressEnabled(false);
        peer.initialize();
        peer.start();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        timer.scheduleWithFixedDelay(() -> purge(config), 0, PURGE_SECONDS, TimeUnit.SECONDS);
    }

    private void purge(QuorumPeerConfig config) {
        if (!peer.isAlive()) {
            Runtime.getRuntime().halt(1);
        }
        try {
            PurgeTxnLog.purge(config.getDataLogDir(), config.getDataDir(), SNAPSHOTS_KEPT);
        } catch (IOException e) {
            LOG.warn("Failed to purge snapshots and logs", e);
        }
    }

    EmbeddedServer serve(PipeRpc node) {
        LocalClient local = new LocalClient(clients);
        node.perform(ServerApi.LISTEN, _ -> clients.listen());
        node.perform(ServerApi.RECONFIGURE, local::reconfigure);
        node.perform(ServerApi.SET_LINKS, links::set);
        node.handle(ServerApi.EXECUTE, local::execute);
        node.handle(ServerApi.SESSIONS, _ -> clients.sessions());
        node.handle(ServerApi.REPORT, _ -> report());
        node.handle(ServerApi.SNAPSHOT, file -> {
            local.catchUp();
            return snapshot(Path.of(file));
        });
        return this;
    }

    private ServerApi.Report snapshot(Path file) throws ExecutionException {
        synchronized (database) {
            try {
                DataTree tree = database.getDataTree();
                Optional<?> server = clients.running();
                new FileSnap(file.resolveSibling("").toFile())
                        .serialize(tree, database.getSessionWithTimeOuts(), file.toFile(), false);
                Refusal.unless(
                        server.isPresent() && server.equals(clients.running()),
                        REFUSED,
                        "ZooKeeper lost its leader during the snapshot.");
                return report();
            } catch (IOException e) {
                throw new ExecutionException(e);
            }
        }
    }

    private ServerApi.Report report() {
        QuorumVerifier quorum = peer.getQuorumVerifier();
        Membership membership = new Membership(
                quorum.getVersion(),
                quorum.getAllMembers().values().stream()
                        .collect(Collectors.toMap(
                                each -> (int) each.id,
                                each -> new Address(
                                                each.hostname,
                                                each.addr.getOne().getPort())
                                        .toString())),
                quorum.getVotingMembers().keySet().stream().map(Long::intValue).collect(Collectors.toSet()));
        return new ServerApi.Report(
                launch.id(),
                clients.running().map(server -> server.getState()).orElse(""),
                membership,
                database.getDataTreeLastProcessedZxid(),
                database.getNodeCount(),
                clients.usage(),
                clients.getNumAliveConnections(),
                clients.requests.sum(),
                clients.bindError());
    }
}
