package meridian.pipeline;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Describes where a sink writes. */
public sealed interface Output {
    /**
     * Returns the description that users see. It also identifies the sink's state in checkpoints, so its form must not
     * change.
     */
    String describe();

    default String guarantee() {
        return this instanceof Staged ? "idempotent" : "exactly once";
    }

    /** Flink writes to a staging topic, and the worker delivers the committed rows. */
    sealed interface Staged extends Output {}

    record Topic(String name) implements Output {
        @Override
        public String describe() {
            return "topic " + name;
        }
    }

    record Files(Location location) implements Output {
        @Override
        public String describe() {
            return location.toString();
        }
    }

    record Keys(String prefix, String space) implements Staged {
        @Override
        public String describe() {
            return "keys " + prefix + " in " + space;
        }
    }

    record Cache(String prefix, Optional<Duration> ttl) implements Staged {
        @Override
        public String describe() {
            return "cache " + prefix;
        }

        @Override
        public String guarantee() {
            return "idempotent; the cache can evict or lose keys";
        }
    }

    record Jdbc(String connection, String table) implements Staged {
        @Override
        public String describe() {
            return "table " + table + " in " + connection;
        }
    }

    static Output read(Fields sink) {
        return Syntax.<Output>oneOf(
                sink,
                "topic, files, keys, cache and jdbc",
                new Topic(""),
                List.of(
                        sink.optional("topic", Syntax.TOPIC, "A topic. Each row is a message.")
                                .map(Topic::new),
                        sink.optional("files", Location.KIND, "A folder in a bucket.")
                                .map(Files::new),
                        sink.optionalGroup(
                                "keys",
                                fields -> new Keys(
                                        prefix(fields), fields.value("space", Kinds.NAME, "default", "The space.")),
                                "Keys of the store."),
                        sink.optionalGroup(
                                "cache",
                                fields -> new Cache(
                                        prefix(fields), fields.optional("ttl", Kinds.PERIOD, "The time to live.")),
                                "Keys of the cache."),
                        sink.optionalGroup(
                                "jdbc",
                                fields -> new Jdbc(Input.connection(fields), Input.table(fields)),
                                "Upserts into a table.")));
    }

    private static String prefix(Fields fields) {
        return fields.required("prefix", Syntax.PREFIX, "Precedes the values of the key columns.");
    }
}
