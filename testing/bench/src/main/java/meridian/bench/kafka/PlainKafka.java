package meridian.bench.kafka;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.raft.DynamicVoters;

/** Does what {@code kafka-storage.sh format} and {@code kafka-server-start.sh} do. */
public final class PlainKafka {
    /** Besides Kafka's own settings: the initial quorum members, and the cluster id. */
    static final String FOUNDERS = "bench.founders";

    static final String CLUSTER = "bench.cluster";

    private PlainKafka() {}

    public static void main(String... arguments) throws Exception {
        Properties settings = read(Path.of(arguments[0]));
        String founders = String.valueOf(settings.remove(FOUNDERS));
        String cluster = String.valueOf(settings.remove(CLUSTER));
        KafkaConfig config = new KafkaConfig(settings, false);
        new Formatter()
                .setNodeId(config.nodeId())
                .setClusterId(cluster)
                .setControllerListenerName("CONTROLLER")
                .setMetadataLogDirectory(config.metadataLogDir())
                .addDirectory(config.metadataLogDir())
                .setHasDynamicQuorum(true)
                .setInitialControllers(DynamicVoters.parse(founders))
                .run();
        KafkaRaftServer server = new KafkaRaftServer(config, Time.SYSTEM);
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(server::shutdown));
        server.startup();
        server.awaitShutdown();
    }

    private static Properties read(Path file) throws IOException {
        Properties settings = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            settings.load(reader);
        }
        return settings;
    }
}
