package meridian.bench.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.base.Address;
import meridian.bench.CallObserver;
import meridian.bench.ClientWorkload;
import meridian.bench.Clients;
import meridian.bench.ConnectedClients;
import meridian.bench.Operation;
import meridian.bench.report.Measure;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Clients that send a message each and wait until it is acknowledged, again and again, over one producer.
 *
 * @param topic gets this many partitions and these settings
 */
record ProduceWorkload(
        Measure measure, Kafka kafka, String topic, int partitions, Map<String, String> configs, int bytes, int clients)
        implements ClientWorkload {
    ProduceWorkload {
        configs = Map.copyOf(configs);
    }

    @Override
    public Clients connect(List<Address> endpoints) {
        kafka.create(endpoints, topic, partitions, configs);
        KafkaProducer<byte[], byte[]> producer = kafka.producer(endpoints);
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            int partition = i % partitions;
            operations.add(completion ->
                    producer.send(new ProducerRecord<>(topic, partition, null, new byte[bytes]), (_, problem) -> {
                        if (problem == null) {
                            completion.succeeded();
                        } else {
                            completion.failed(CallObserver.reason(problem));
                        }
                    }));
        }
        return new ConnectedClients(producer::close, operations);
    }
}
