package meridian.kafka.broker;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.component.Startup;
import meridian.kafka.KafkaComponentConfig;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.repair.MetadataCheck;
import meridian.server.ChildJvm;
import meridian.server.PipeRpc;
import meridian.server.PortConfig;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The AOT training run of Kafka's process: it starts a broker, and sends one message through it. */
public final class BrokerTraining {
    private static final long HEAP_BYTES = 512 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final int FIRST_PORT = 19_092;
    private static final int LAST_PORT = 19_992;

    private BrokerTraining() {}

    public static void run(Path build) throws InterruptedException {
        Disk disk = Machine.disk();
        Path folder = build.resolve("kafka-training");
        Path draft = build.resolve(BrokerProcess.AOT_CACHE + ".new");
        List<String> command = new ArrayList<>(
                ChildJvm.command(HEAP_BYTES, List.of("-XX:AOTCacheOutput=" + draft), BrokerTraining.class));
        command.add(folder.toString());
        disk.delete(folder);
        disk.createFolders(folder);
        try {
            Process process = new ProcessBuilder(command).inheritIO().start();
            if (!process.waitFor(TIMEOUT) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IOException("Kafka's AOT training run failed");
            }
            disk.rename(draft, build.resolve(BrokerProcess.AOT_CACHE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            disk.delete(folder);
        }
    }

    public static void main(String... arguments) throws Exception {
        Address address = new Address("127.0.0.1", freePorts());
        KafkaComponentConfig config = new KafkaComponentConfig(
                Startup.ALWAYS,
                HEAP_BYTES,
                new PortConfig(address, Optional.empty()),
                true,
                Optional.empty(),
                Optional.empty(),
                false,
                0,
                Map.of("group.initial.rebalance.delay.ms", "0"));
        String internal =
                BrokerSettings.forBrokers(config, address.host(), false).toString();
        BrokerMap brokers =
                BrokerMap.begin(Uuid.randomUuid().toString(), Uuid.randomUuid().toString());
        while (!brokers.founded()) {
            brokers = brokers.next("n1", internal, Uuid.randomUuid().toString(), Set.of("n1"), false);
        }

        BrokerApi.Launch launch = new BrokerApi.Launch(
                "n1",
                brokers,
                BrokerSettings.of(
                        config, brokers, "n1", address.host(), "local", BrokerSettings.Tls.NONE, Path.of(arguments[0])),
                BrokerSettings.client(brokers, "n1", Optional.empty()),
                0,
                false,
                false,
                MetadataCheck.Mark.NONE,
                false);
        BrokerMain broker = new BrokerMain(new PipeRpc(OutputStream.nullOutputStream()));
        broker.format(launch);
        broker.start(launch);
        sendOneMessage(new HashMap<>(Map.of("bootstrap.servers", address.toString())));
        broker.stop();
        System.exit(0);
    }

    private static void sendOneMessage(Map<String, Object> settings) throws Exception {
        try (Admin admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("training", 1, (short) 1)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("training", "message")).get();
        }
        settings.putAll(Map.of("group.id", "training", "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("training"));
            consumer.poll(TIMEOUT);
        }
    }

    /** The first of consecutive free ports. */
    private static int freePorts() throws IOException {
        int first = FIRST_PORT;
        for (int port = first; port < first + BrokerSettings.PORTS; port++) {
            try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                // It is free.
            } catch (IOException e) {
                if (port > LAST_PORT) {
                    throw e;
                }
                first = port + 1;
            }
        }
        return first;
    }
}
