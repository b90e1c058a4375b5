package meridian.kafka.feed;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.server.trace.Tracer;
import meridian.spaces.Spaces;
import meridian.store.Outbox;
import meridian.store.feed.FeedStore.Change;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The source of a feed: a set of keys, and the mapping of their changes to messages. */
sealed interface Source {
    /** Unique name, which also identifies its progress. */
    String name();

    String space();

    KeyRange range();

    /** The feeds of the default space keep the names that they had before there were spaces. */
    private static String qualified(String name, String space) {
        return space.equals(Spaces.DEFAULT) ? name : name + "/" + space;
    }

    /** A topic that exists as long as the source does. */
    String topic();

    /** Whether its keys are deleted once sent. */
    boolean isConsumed();

    Optional<ProducerRecord<byte[], byte[]>> message(Change change);

    /** Every change of the keys below a prefix. A deletion is a message without a value, so the topic can be compacted. */
    record Changes(String topic, String space, String prefix) implements Source {
        private static final String REVISION = "meridian-revision";

        @Override
        public String name() {
            return qualified("changes-" + topic, space);
        }

        @Override
        public KeyRange range() {
            return KeyRange.prefix(Bytes.utf8(prefix));
        }

        @Override
        public boolean isConsumed() {
            return false;
        }

        @Override
        public Optional<ProducerRecord<byte[], byte[]>> message(Change change) {
            ProducerRecord<byte[], byte[]> message = new ProducerRecord<>(
                    topic,
                    change.key().array(),
                    change.value() == null ? null : change.value().array());
            message.headers().add(REVISION, Long.toString(change.revision()).getBytes(StandardCharsets.US_ASCII));
            return Optional.of(message);
        }
    }

    /** The outbox of transactions. */
    record Sent(String space) implements Source {
        /** Also the dead-letter topic for undeliverable messages. */
        static final String UNSENT = "meridian-unsent";

        @Override
        public String name() {
            return qualified("outbox", space);
        }

        @Override
        public KeyRange range() {
            return Outbox.ALL;
        }

        @Override
        public String topic() {
            return UNSENT;
        }

        @Override
        public boolean isConsumed() {
            return true;
        }

        @Override
        public Optional<ProducerRecord<byte[], byte[]>> message(Change change) {
            if (change.value() == null) {
                return Optional.empty();
            }
            byte[] value = change.value().array();
            return Optional.of(Outbox.parse(change.key())
                    .map(sent -> {
                        ProducerRecord<byte[], byte[]> message = new ProducerRecord<>(
                                sent.topic(), sent.key().map(Bytes::array).orElse(null), value);
                        sent.traceparent()
                                .ifPresent(parent -> message.headers()
                                        .add(
                                                Tracer.TRACEPARENT,
                                                Bytes.utf8(parent).array()));
                        return message;
                    })
                    .orElseGet(() -> new ProducerRecord<>(UNSENT, change.key().array(), value)));
        }
    }
}
