package meridian.chaos.load.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.chaos.load.kafka.TransactionChecker.Outcome;
import meridian.chaos.load.kafka.TransactionChecker.Transaction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs transactions for {@link TransactionChecker}, and aborts every third one after its messages are in the log. */
final class TransactionalProducer {
    private static final int ABORT_EVERY = 3;

    private final String name;
    private final String topic;
    private final int partitions;
    private final Map<String, Object> settings;
    private final Consumer<Transaction> history;
    private long number;

    TransactionalProducer(
            String name, String topic, int partitions, Map<String, Object> settings, Consumer<Transaction> history) {
        this.name = name;
        this.topic = topic;
        this.partitions = partitions;
        this.settings = settings;
        this.history = history;
        settings.put("transactional.id", topic + "-" + name);
    }

    /** Returns once the workload is over and its last transaction has ended in all partitions. */
    void run(CountDownLatch over, Duration pause) {
        while (!Thread.currentThread().isInterrupted()) {
            KafkaProducer<String, String> producer =
                    new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
            try {
                // This aborts or completes the previous producer's transaction, and waits for its markers.
                producer.initTransactions();
                if (over.getCount() == 0) {
                    return;
                }
                while (!over.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                    transact(producer);
                }
            } catch (KafkaException | ExecutionException _) {
                // A new producer continues with the next transaction.
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                producer.close(Duration.ZERO);
            }
        }
    }

    private void transact(KafkaProducer<String, String> producer) throws InterruptedException, ExecutionException {
        Outcome outcome = Outcome.FAILED;
        try {
            producer.beginTransaction();
            List<Future<RecordMetadata>> sends = new ArrayList<>();
            for (int partition = 0; partition < partitions; partition++) {
                String value = Long.toString(number * partitions + partition);
                sends.add(producer.send(new ProducerRecord<>(topic, partition, name, value)));
            }
            for (Future<RecordMetadata> send : sends) {
                send.get();
            }
            if (number % ABORT_EVERY == 1) {
                outcome = Outcome.ABORTED;
                producer.abortTransaction();
            } else {
                outcome = Outcome.UNKNOWN;
                producer.commitTransaction();
                outcome = Outcome.COMMITTED;
            }
        } finally {
            history.accept(new Transaction(name, number++, outcome));
        }
    }
}
