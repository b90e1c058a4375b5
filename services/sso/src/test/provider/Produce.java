package provider;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Produces for longer than one token lasts, so the client has to authenticate again: java Produce.java PROPERTIES SECONDS */
final class Produce {
    void main(String[] arguments) throws Exception {
        Properties settings = new Properties();
        settings.load(Files.newBufferedReader(Path.of(arguments[0])));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 4 * Integer.parseInt(arguments[1]); i++) {
                producer.send(new ProducerRecord<>("orders", "key", "order")).get();
                Thread.sleep(250);
            }
            producer.metrics().forEach((name, metric) -> IO.println(name.name() + " " + metric.metricValue()));
        }
    }
}
