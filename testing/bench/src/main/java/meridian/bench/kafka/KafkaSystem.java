package meridian.bench.kafka;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.bench.Members;
import meridian.bench.RunningSystem;
import meridian.bench.SystemUnderTest;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/** Three brokers of the same Kafka, from the same jars, with the settings and the memory that nodes of Meridian have. */
final class KafkaSystem implements SystemUnderTest {
    static final String NAME = "kafka";

    private static final int BROKERS = 3;
    private static final List<String> JVM = List.of("-XX:+UseSerialGC", "-Xms128m", "-Xmx640m");
    private static final String SETTINGS = """
            process.roles=broker,controller
            inter.broker.listener.name=CLIENT
            controller.listener.names=CONTROLLER
            listener.security.protocol.map=CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT
            log.flush.interval.messages=1
            min.insync.replicas=2
            default.replication.factor=3
            offsets.topic.replication.factor=3
            num.network.threads=2
            num.io.threads=4
            background.threads=2
            num.recovery.threads.per.data.dir=1
            group.coordinator.threads=1
            log.cleaner.dedupe.buffer.size=4194304
            log.cleaner.io.buffer.size=131072
            offsets.topic.num.partitions=8
            socket.request.max.bytes=16777216
            queued.max.request.bytes=33554432
            """;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String version() {
        return AppInfoParser.getVersion();
    }

    @Override
    public boolean onJvm() {
        return true;
    }

    @Override
    public RunningSystem start(Path folder) {
        List<Address> free = FreePorts.find(BROKERS * 2);
        List<Address> clients = free.subList(0, BROKERS);
        List<Address> controllers = free.subList(BROKERS, BROKERS * 2);
        String cluster = Uuid.randomUuid().toString();
        String founders = IntStream.range(0, BROKERS)
                .mapToObj(i -> (i + 1) + "@" + controllers.get(i) + ":" + Uuid.randomUuid())
                .collect(Collectors.joining(","));
        return Members.start(clients, i -> {
            Path own = Folders.create(folder.resolve("kafka" + (i + 1)));
            String settings = SETTINGS
                    + "node.id=" + (i + 1)
                    + "\nlisteners=CLIENT://" + clients.get(i) + ",CONTROLLER://" + controllers.get(i)
                    + "\ncontroller.quorum.bootstrap.servers="
                    + controllers.stream().map(Address::toString).collect(Collectors.joining(","))
                    + "\nlog.dirs=" + own.resolve("log")
                    + "\n" + PlainKafka.CLUSTER + "=" + cluster
                    + "\n" + PlainKafka.FOUNDERS + "=" + founders + "\n";
            return server(Folders.write(own.resolve("server.properties"), settings), own.resolve("server.log"));
        });
    }

    private static ChildProcess server(Path settings, Path log) {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(JVM);
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), PlainKafka.class.getName(), settings.toString()));
        return ChildProcess.start(command, _ -> true, Map.of(), log);
    }
}
