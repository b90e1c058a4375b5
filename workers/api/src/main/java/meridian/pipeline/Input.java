package meridian.pipeline;

import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** Describes where a source reads. */
public sealed interface Input {
    /**
     * Returns the description that users see. It also identifies the source's position in checkpoints, so its form must
     * not change.
     */
    String describe();

    default String guarantee() {
        return "exactly once";
    }

    /** The worker copies it into a staging topic, which Flink reads. */
    sealed interface Staged extends Input {}

    /** An input from a system outside the cluster. */
    sealed interface External extends Staged {
        String connection();
    }

    record Topic(String name) implements Input {
        @Override
        public String describe() {
            return "topic " + name;
        }
    }

    record Webhook(int backlogMax) implements Input {
        @Override
        public String describe() {
            return "webhook";
        }

        @Override
        public String guarantee() {
            return "at least once: senders retry";
        }
    }

    record Files(Location location) implements Input {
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

    record Http(String connection, String path, String records) implements External {
        @Override
        public String describe() {
            return "http " + connection + path;
        }

        @Override
        public String guarantee() {
            return "best effort: polls can repeat or miss records";
        }
    }

    record Jdbc(String connection, String table, Optional<String> cursor) implements External {
        @Override
        public String describe() {
            return "table " + table + " in " + connection
                    + cursor.map(" by "::concat).orElse("");
        }

        @Override
        public String guarantee() {
            return cursor.isPresent() ? "at most once: misses rows that commit behind the cursor" : "exactly once";
        }
    }

    /** Change data capture. */
    record Capture(boolean postgres, String connection, String table, Take take, Optional<String> publication)
            implements External {
        @Override
        public String describe() {
            return Kind.written(take) + " of " + table + " in " + connection;
        }
    }

    enum Take {
        INSERTS,
        CHANGES
    }

    static Input read(Fields source) {
        return Syntax.<Input>oneOf(
                source,
                "topic, webhook, files, keys, http, jdbc, postgres and mysql",
                new Webhook(1),
                List.of(
                        source.optional("topic", Syntax.TOPIC, "A topic. Each message is a record.")
                                .map(Topic::new),
                        source.groupOrSwitch(
                                "webhook",
                                fields -> new Webhook(fields.value(
                                        "backlog-max",
                                        Kinds.COUNT,
                                        "1000000",
                                        "With this many unprocessed records, requests get status 429.")),
                                "JSON that clients post to /PIPELINE/SOURCE."),
                        source.optional("files", Location.KIND, "A folder in a bucket.")
                                .map(Files::new),
                        source.optionalGroup("keys", Input::keys, "Keys of the store, and their changes."),
                        source.optionalGroup(
                                "http",
                                fields -> new Http(
                                        connection(fields),
                                        fields.value("path", Syntax.URL_PATH, "", "Appended to the connection's URL."),
                                        fields.value(
                                                "records",
                                                Syntax.JSON_POINTER,
                                                "",
                                                "Where the records are in the response.")),
                                "JSON from a GET request."),
                        source.optionalGroup(
                                "jdbc",
                                fields -> new Jdbc(
                                        connection(fields),
                                        table(fields),
                                        fields.optional(
                                                "cursor",
                                                Syntax.COLUMN,
                                                "An increasing column, by which polls find new rows.")),
                                "A table or a view."),
                        source.optionalGroup(
                                "postgres",
                                fields -> capture(
                                        fields,
                                        true,
                                        fields.optional(
                                                "publication",
                                                Syntax.COLUMN,
                                                "An existing publication. By default one is created.")),
                                "Change data capture from PostgreSQL."),
                        source.optionalGroup(
                                "mysql",
                                fields -> capture(fields, false, Optional.empty()),
                                "Change data capture from MySQL or MariaDB.")));
    }

    private static Capture capture(Fields fields, boolean postgres, Optional<String> publication) {
        return new Capture(
                postgres,
                connection(fields),
                table(fields),
                fields.value(
                        "take", Kind.oneOf(Take.class), "changes", "All changes, or only existing and inserted rows."),
                publication);
    }

    static String connection(Fields fields) {
        return fields.required("connection", Syntax.NAME, "A connection of `meridian flow connection list`.");
    }

    static String table(Fields fields) {
        return fields.required("table", Syntax.TABLE, "The table.");
    }

    static Keys keys(Fields fields) {
        return new Keys(
                fields.required("prefix", Syntax.PREFIX, "The prefix of the keys."),
                fields.value("space", Kinds.NAME, "default", "A Raft space."));
    }
}
