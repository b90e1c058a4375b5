package meridian.main;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.FileWriter;
import java.io.RandomAccessFile;
import java.lang.foreign.Linker;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The rules of {@code docs/ARCHITECTURE.md} that can be checked on bytecode. */
final class ArchitectureRules {
    /** Allowed module dependencies: only lower layers, and only the modules needed. */
    private static final Map<String, List<String>> MAY_USE = Map.ofEntries(
            Map.entry("base", List.of()),
            Map.entry("server", List.of("base")),
            Map.entry("access", List.of("base", "server")),
            Map.entry("net", List.of("base", "server")),
            Map.entry("raft", List.of("base", "server", "net")),
            Map.entry("paxos", List.of("base")),
            Map.entry("store", List.of("base", "server", "access", "raft", "paxos")),
            Map.entry("command", List.of("protocol", "base", "server")),
            Map.entry(
                    "component",
                    List.of("base", "server", "access", "net", "raft", "store", "command", "cluster", "api")),
            Map.entry("api", List.of("base", "server", "access", "net", "raft", "store", "command", "cluster")),
            Map.entry("cluster", List.of("base", "server", "net", "raft", "store")),
            Map.entry("time", List.of("base", "server", "net", "command", "cluster", "api", "component")),
            Map.entry(
                    "coordination",
                    List.of("protocol", "base", "server", "access", "store", "command", "cluster", "api", "component")),
            Map.entry(
                    "edge",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry(
                    "registry",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry(
                    "deploy",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component",
                            "node",
                            "run",
                            "autoscale",
                            "telemetry")),
            Map.entry(
                    "telemetry",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component",
                            "node",
                            "pipeline")),
            Map.entry("sso", List.of("base", "server", "access", "store", "command", "cluster", "api", "component")),
            Map.entry(
                    "run",
                    List.of("base", "server", "access", "net", "store", "command", "cluster", "api", "component")),
            Map.entry(
                    "autoscale",
                    List.of("base", "server", "access", "store", "command", "cluster", "api", "component", "run")),
            Map.entry(
                    "messaging",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry(
                    "postgres",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry(
                    "zookeeper",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry("pipeline", List.of("base", "server")),
            Map.entry("analysis", List.of("base", "server", "pipeline")),
            Map.entry(
                    "query",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component",
                            "spaces",
                            "pipeline",
                            "analysis",
                            "telemetry")),
            Map.entry(
                    "flow",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component",
                            "spaces",
                            "pipeline")),
            Map.entry("s3", List.of("base", "server", "access", "command")),
            Map.entry(
                    "backup",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component",
                            "s3",
                            "spaces")),
            Map.entry(
                    "kafka",
                    List.of(
                            "spaces",
                            "s3",
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry(
                    "cache",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry(
                    "spaces",
                    List.of(
                            "protocol",
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "paxos",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry(
                    "files",
                    List.of(
                            "s3",
                            "spaces",
                            "protocol",
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry(
                    "etcd",
                    List.of(
                            "spaces",
                            "protocol",
                            "base",
                            "server",
                            "access",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component",
                            "coordination")),
            Map.entry(
                    "console",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component",
                            "spaces")),
            Map.entry(
                    "node",
                    List.of(
                            "base",
                            "server",
                            "access",
                            "net",
                            "raft",
                            "store",
                            "command",
                            "cluster",
                            "api",
                            "component")),
            Map.entry(
                    "main",
                    List.of(
                            "base",
                            "server",
                            "api",
                            "component",
                            "node",
                            "cli",
                            "time",
                            "coordination",
                            "edge",
                            "kafka",
                            "cache",
                            "spaces",
                            "files",
                            "registry",
                            "flow",
                            "query",
                            "messaging",
                            "postgres",
                            "zookeeper",
                            "autoscale",
                            "deploy",
                            "sso",
                            "backup",
                            "telemetry",
                            "etcd",
                            "console")),
            Map.entry(
                    "cli",
                    List.of(
                            "protocol",
                            "base",
                            "server",
                            "access",
                            "raft",
                            "store",
                            "command",
                            "api",
                            "component",
                            "cluster",
                            "spaces",
                            "etcd",
                            "node")),
            Map.entry("client", List.of("protocol")));

    static final ArchRule DEPENDENCIES_POINT_DOWN =
            classes().that(resideInAPackage("meridian..")).should(useOnlyLowerLayers());

    static final ArchRule ONLY_RAFT_KNOWS_RATIS = onlyIn("meridian.raft", "org.apache.ratis..");

    static final ArchRule ONLY_STORE_KNOWS_ROCKSDB = onlyIn("meridian.store", "org.rocksdb..");

    static final ArchRule ONLY_LOG_KNOWS_KAFKA = onlyIn("meridian.kafka", "org.apache.kafka..");

    static final ArchRule ONLY_ONE_MODULE_KNOWS_OPENTELEMETRY = onlyIn("meridian.server.trace", "io.opentelemetry..");

    static final ArchRule ONLY_ITS_PROCESS_KNOWS_ZOOKEEPER =
            onlyIn("meridian.zookeeper.process", "org.apache.zookeeper..");

    /** Private fields, and our classes in a library's packages, are for its patches. Two classes implement the hooks into ZooKeeper. */
    static final ArchRule ONLY_PATCHES_USE_INTERNALS = noClasses()
            .that(resideInAPackage("meridian..")
                    .and(not(resideInAPackage("..patch")))
                    .and(not(named(
                            "meridian.server.PatchedLibrary",
                            "meridian.zookeeper.process.Connection",
                            "meridian.zookeeper.process.QuorumLinks"))))
            .should()
            .dependOnClassesThat(resideInAPackage("org.apache.ratis.server.impl")
                    .or(named(
                            "meridian.server.PatchedLibrary",
                            "org.apache.kafka.controller.ControllerElections",
                            "org.apache.ratis.server.storage.AtomicMetadataFile",
                            "org.apache.ratis.server.storage.RaftStorageImpl",
                            "org.apache.zookeeper.server.ExternalServerCnxn",
                            "org.apache.zookeeper.server.quorum.ExternalQuorumPeer")))
            .orShould()
            .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                    "opens a private member",
                    access -> access.getName().matches("setAccessible|trySetAccessible|privateLookupIn")));

    static final ArchRule ONLY_CACHE_KNOWS_LUA = onlyIn("meridian.cache", "org.luaj..");

    /** The autoscaler's component creates the runtime from its section of the configuration. All other code uses the interface. */
    static final ArchRule ONLY_ITS_HOST_KNOWS_THE_LOCAL_RUNTIME = noClasses()
            .that(resideInAPackage("meridian..")
                    .and(not(resideInAPackage("meridian.run.local")))
                    .and(not(named("meridian.autoscale.AutoscaleComponent", "meridian.autoscale.RunningAutoscale"))))
            .should()
            .dependOnClassesThat(named("meridian.run.local.LocalRuntime"));

    /** Passwords are hashed in one place. */
    static final ArchRule ONLY_ONE_MODULE_HASHES_PASSWORDS = onlyIn("meridian.access", "org.bouncycastle.crypto..");

    /** The CLI and the Java client are ordinary clients: they may use stubs, but no server classes. */
    static final ArchRule ONLY_SERVICES_KNOW_THEIR_PROTOCOL = noClasses()
            .that(resideInAPackage("meridian..")
                    .and(not(resideInAnyPackage(
                            "meridian.etcd..", "meridian.cli..", "meridian.client..", "meridian..command.."))))
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.grpc..", "io.etcd.."));

    static final ArchRule CLIENTS_ARE_NO_SERVERS = noClasses()
            .that(resideInAnyPackage("meridian.cli..", "meridian.client..", "meridian..command.."))
            .should()
            .dependOnClassesThat(simpleName("Server")
                    .or(simpleName("ServerBuilder"))
                    .or(simpleName("BindableService"))
                    .or(resideInAPackage("io.netty.bootstrap..")));

    static final ArchRule ONLY_THE_NODE_CHOOSES_LOGGING = onlyIn("meridian.node", "ch.qos.logback..");

    static final ArchRule ONLY_ONE_MODULE_CHOOSES_METRICS =
            onlyIn("meridian.server", "io.micrometer.prometheusmetrics..");

    /** A bug in a native call crashes the process. Off-heap memory is not covered by this rule. */
    static final ArchRule ONLY_TIME_AND_THE_SANDBOX_CALL_THE_KERNEL = noClasses()
            .that(resideInAPackage("meridian..")
                    .and(not(resideInAnyPackage("meridian.time..", "meridian.server.sandbox"))))
            .should()
            .dependOnClassesThat()
            .areAssignableTo(Linker.class);

    /** The Java client depends on no module with these ports, so it has its own such class. */
    private static final DescribedPredicate<JavaClass> THE_MACHINE =
            named("meridian.base.Machine", "meridian.client.Machine");

    static final ArchRule ONLY_ONE_CLASS_READS_THE_CLOCK = noClasses()
            .that(resideInAPackage("meridian..").and(not(THE_MACHINE)))
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .callMethod(LocalDateTime.class, "now");

    static final ArchRule ONLY_ONE_CLASS_ASKS_FOR_RANDOMNESS = noClasses()
            .that(resideInAPackage("meridian..").and(not(THE_MACHINE)))
            .should()
            .dependOnClassesThat()
            .areAssignableTo(Random.class)
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(ThreadLocalRandom.class, SecureRandom.class)
            .orShould()
            .callMethod(UUID.class, "randomUUID")
            .orShould()
            .callMethod(Math.class, "random");

    /**
     * Files are accessed through the Disk port, so that tests can inject faults. Exempt besides its implementation: the
     * data folder lock, which belongs to the process and not to the data; the port owner lookup, which reads kernel
     * files; the TLS file check at startup; builds, which have links and modes; and process launching, with its sandbox.
     */
    static final ArchRule THE_DISK_IS_REACHED_THROUGH_ITS_PORT = noClasses()
            .that(resideInAPackage("meridian..")
                    .and(not(named(
                            "meridian.base.FileDisk",
                            "meridian.node.FolderLock",
                            "meridian.server.PortOwner",
                            "meridian.net.Tls",
                            "meridian.deploy.build.BuildArchive",
                            "meridian.cli.local.NodeLauncher")))
                    .and(not(resideInAPackage("meridian.server.sandbox"))))
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(
                    Files.class,
                    FileChannel.class,
                    RandomAccessFile.class,
                    FileInputStream.class,
                    FileOutputStream.class,
                    FileReader.class,
                    FileWriter.class);

    /** The apply path must be deterministic: its only input is the command. */
    static final ArchRule STATE_MACHINES_COMPUTE = noClasses()
            .that(resideInAnyPackage("meridian.store..", "meridian.access..")
                    .and(simpleName("Applier")
                            .or(simpleName("CommandRunner"))
                            .or(simpleName("TransactionRunner"))
                            .or(simpleName("WriteOverlay"))
                            .or(simpleName("ShardRunner"))
                            .or(simpleName("ShardOverlay"))
                            .or(simpleName("AccessOverlay"))
                            .or(simpleName("Authorizer"))
                            .or(simpleName("StoreAuthorizer"))
                            .or(simpleName("LeaseOverlay"))
                            .or(simpleName("DedupOverlay"))))
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.util.concurrent..", "java.nio.file..", "org.slf4j..")
                    .or(named(
                            "java.lang.Thread",
                            "meridian.base.Clock",
                            "meridian.base.Ticker",
                            "meridian.base.Randomness",
                            "meridian.base.Disk",
                            "meridian.base.Machine")));

    /**
     * Wait for a condition with a timeout instead of sleeping. Exempt: an initial member polling peers that may not
     * have started yet, and the time client and the device login, whose protocols prescribe a pause between polls.
     */
    static final ArchRule NO_SLEEP = noClasses()
            .that(resideInAPackage("meridian..")
                    .and(not(named(
                            "meridian.raft.ClusterBootstrap",
                            "meridian.time.ntp.NtpQuery",
                            "meridian.sso.command.LoginCommand"))))
            .should()
            .callMethod(Thread.class, "sleep", long.class)
            .orShould()
            .callMethod(Thread.class, "sleep", Duration.class);

    /** The code that runs in a node or a gateway, rather than in a command, a client or a child process. */
    private static final DescribedPredicate<JavaClass> SERVER_CODE = resideInAPackage("meridian..")
            .and(not(resideInAnyPackage(
                    "meridian.base..",
                    "meridian.cli..",
                    "meridian.client..",
                    "meridian.main..",
                    "meridian.command..",
                    "meridian.zookeeper.process..")))
            .and(not(resideInAPackage("meridian..command..").and(not(resideInAPackage("meridian.cache..")))))
            .and(not(named("meridian.kafka.broker.BrokerMain")));

    /** {@code Tasks} decides what an exception does. {@code NodeProcess} starts the threads that stop the node. */
    static final ArchRule WORK_STARTS_THROUGH_TASKS = noClasses()
            .that(SERVER_CODE.and(not(named("meridian.server.Tasks", "meridian.node.NodeProcess"))))
            .should()
            .accessTargetWhere(DescribedPredicate.describe("starts work without Tasks", ArchitectureRules::startsWork));

    /** Netty catches what a handler throws, so the handler must count it. */
    static final ArchRule HANDLERS_REPORT_THEIR_EXCEPTIONS = methods()
            .that()
            .haveName("exceptionCaught")
            .and()
            .areDeclaredInClassesThat(SERVER_CODE)
            .should(ArchCondition.from(DescribedPredicate.<JavaMethod>describe(
                    "call Tasks.report",
                    method -> method.getMethodCallsFromSelf().stream()
                            .anyMatch(call ->
                                    call.getTarget().getFullName().startsWith("meridian.server.Tasks.report(")))));

    /** A type that is made from a text where it is needed could be misspelled, and its ids would then match nothing. */
    static final ArchRule RESOURCE_TYPES_ARE_DECLARED = noClasses()
            .that(resideInAPackage("meridian..")
                    .and(not(named("meridian.cluster.ResourceId", "meridian.api.ResourceKind"))))
            .should()
            .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                    "creates a ResourceType that is no constant",
                    access -> access.getTarget().getFullName().startsWith("meridian.cluster.ResourceType.<init>")
                            && !access.getOrigin().getName().equals("<clinit>")));

    /** Only these classes read ids that were stored, or that a user has written. Others get them from a type. */
    static final ArchRule RESOURCE_IDS_ARE_NOT_CONCATENATED = noClasses()
            .that(resideInAPackage("meridian..")
                    .and(not(named(
                            "meridian.cluster.Residencies",
                            "meridian.api.ResidencyKeys",
                            "meridian.spaces.Restriction",
                            "meridian.files.BucketSource",
                            "meridian.files.meta.BodyPart"))))
            .should()
            .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                    "parses an id",
                    access -> access.getTarget().getFullName().startsWith("meridian.cluster.ResourceId.parse(")));

    static final ArchRule NO_STATIC_STATE = noFields()
            .that()
            .areDeclaredInClassesThat(resideInAPackage("meridian.."))
            .should()
            .beStatic()
            .andShould()
            .notBeFinal();

    static final ArchRule NO_REFLECTION = noClasses()
            .that(resideInAPackage("meridian.."))
            .should()
            .callMethod(Class.class, "forName", String.class)
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Method.class);

    static final ArchRule NULL_IS_MARKED_EVERYWHERE =
            classes().that(resideInAPackage("meridian..")).should(beInMarkedPackage());

    private ArchitectureRules() {}

    private static boolean startsWork(JavaAccess<?> access) {
        String name = access.getName();
        JavaClass owner = access.getTargetOwner();
        boolean hasFactory = access.getTarget().getFullName().contains("ThreadFactory");
        return (owner.isEquivalentTo(Thread.class) && name.matches("<init>|ofVirtual|ofPlatform|startVirtualThread"))
                || (owner.isEquivalentTo(CompletableFuture.class) && name.matches("supplyAsync|runAsync|completeAsync"))
                || (owner.isEquivalentTo(Executors.class) && !hasFactory)
                || (owner.isAssignableTo(ThreadPoolExecutor.class) && name.equals("<init>") && !hasFactory);
    }

    private static ArchRule onlyIn(String packageName, String... libraries) {
        return noClasses()
                .that(resideInAPackage("meridian..").and(not(resideInAPackage(packageName + ".."))))
                .should()
                .dependOnClassesThat(resideInAnyPackage(libraries));
    }

    private static DescribedPredicate<JavaClass> named(String... names) {
        List<String> wanted = List.of(names);
        return DescribedPredicate.describe(
                "named " + wanted, type -> wanted.contains(outermost(type).getName()));
    }

    private static JavaClass outermost(JavaClass type) {
        return type.getEnclosingClass().map(ArchitectureRules::outermost).orElse(type);
    }

    private static String moduleOf(JavaClass type) {
        return Stream.of(type.getPackageName().split("\\.")).skip(1).findFirst().orElse("");
    }

    private static ArchCondition<JavaClass> useOnlyLowerLayers() {
        return new ArchCondition<>("use only modules of lower layers") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                List<String> allowed = MAY_USE.getOrDefault(moduleOf(type), List.of());
                type.getDirectDependenciesFromSelf().stream()
                        .filter(dependency ->
                                dependency.getTargetClass().getPackageName().startsWith("meridian."))
                        .filter(dependency ->
                                !moduleOf(dependency.getTargetClass()).equals(moduleOf(type)))
                        .filter(dependency -> !allowed.contains(moduleOf(dependency.getTargetClass())))
                        .forEach(dependency ->
                                events.add(SimpleConditionEvent.violated(type, dependency.getDescription())));
            }
        };
    }

    private static ArchCondition<JavaClass> beInMarkedPackage() {
        return new ArchCondition<>("be in a package marked @NullMarked") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                if (!type.getPackage().isAnnotatedWith(NullMarked.class)) {
                    events.add(SimpleConditionEvent.violated(type, type.getName() + " is in an unmarked package"));
                }
            }
        };
    }
}
