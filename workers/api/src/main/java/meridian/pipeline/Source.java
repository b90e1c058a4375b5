package meridian.pipeline;

import java.io.Serializable;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Mac;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * An input, and how its records are prepared.
 *
 * @param columns SQL types, by name
 * @param key the primary key of an updating source; otherwise empty
 */
public record Source(
        Input input,
        Optional<Format> format,
        Optional<TopicSchema> schema,
        Optional<Duration> every,
        boolean bounded,
        Start start,
        Map<String, String> columns,
        List<String> key,
        Map<String, String> defaults,
        List<String> require,
        Optional<Unique> unique,
        Map<String, Mask> mask,
        Optional<Time> time,
        Optional<String> rejects) {

    public enum Start {
        EARLIEST,
        LATEST
    }

    public enum Mask {
        HASH,
        LAST4,
        REDACT;

        private static final int VISIBLE_CHARACTERS = 4;

        public static Mac hmac(String key) {
            return Hashes.hmacSha256(Bytes.utf8(key).array());
        }

        public String apply(String text, Mac hmac) {
            return switch (this) {
                case HASH ->
                    HexFormat.of().formatHex(hmac.doFinal(Bytes.utf8(text).array()));
                case LAST4 ->
                    "***"
                            + (text.codePointCount(0, text.length()) > VISIBLE_CHARACTERS
                                    ? text.substring(text.offsetByCodePoints(text.length(), -VISIBLE_CHARACTERS))
                                    : "");
                case REDACT -> "***";
            };
        }
    }

    public record Unique(List<String> key, Duration within) {
        private static Unique read(Fields fields) {
            return new Unique(
                    fields.values("key", Syntax.COLUMN, "The columns that identify a record."),
                    fields.value("within", Kinds.PERIOD, "24h", "How long a key is remembered, by the wall clock."));
        }
    }

    public record Time(String column, Duration late, Duration idle, Duration ahead) implements Serializable {
        private static Time read(Fields fields) {
            return new Time(
                    fields.required("column", Syntax.COLUMN, "A column of the type timestamp."),
                    fields.value("late", Kinds.PERIOD_OR_NONE, "5s", "How far records may be out of order."),
                    fields.value(
                            "idle",
                            Kinds.PERIOD,
                            "1m",
                            "A partition without records for this long no longer holds back the watermark, unless its source is stalled."),
                    fields.value("ahead", Kinds.PERIOD, "5m", "Records that are further in the future are rejected."));
        }
    }

    static Source read(Fields fields) {
        Input input = Input.read(fields);
        return new Source(
                input,
                fields.optional(
                        "format", Kind.oneOf(Format.class), "The format of files, or of a topic (default: json)."),
                TopicSchema.read(fields),
                fields.optional(
                        "every",
                        Syntax.INTERVAL,
                        "The poll interval of files, http and jdbc. Without it they are read once."),
                fields.value(
                        "bounded", Kinds.YES_OR_NO, "false", "Reads only what a topic or keys contain at the start."),
                fields.value("start", Kind.oneOf(Start.class), "earliest", "Where a new pipeline begins in a topic."),
                fields.namedValues("columns", Kinds.TEXT, "The columns, with their SQL types."),
                fields.values(
                        "key",
                        Syntax.COLUMN,
                        input instanceof Input.Keys ? "key" : "",
                        "The primary key, for `take: changes`."),
                fields.namedValues("defaults", Kinds.TEXT, "Values for columns that are missing or null."),
                fields.values("require", Kinds.TEXT, "SQL conditions. A record is rejected unless all are true."),
                fields.optionalGroup("unique", Unique::read, "Drops duplicates."),
                fields.namedValues(
                        "mask",
                        Kind.oneOf(Mask.class),
                        "Columns of the type string that steps and sinks see only masked."),
                fields.optionalGroup("time", Time::read, "The event time, for windows and interval joins."),
                fields.optionalGroup(
                        "rejects",
                        group -> group.required("topic", Syntax.TOPIC, "Default: meridian-flow.PIPELINE.rejects."),
                        "The dead-letter topic."));
    }

    boolean isPolled() {
        return input instanceof Input.Files || input instanceof Input.Http || input instanceof Input.Jdbc;
    }

    public boolean isBounded() {
        return isPolled() ? every.isEmpty() : bounded;
    }

    /** Whether it has updates and deletes. */
    public boolean isUpdating() {
        return (input instanceof Input.Keys && !bounded)
                || (input instanceof Input.Capture capture && capture.take() == Input.Take.CHANGES);
    }

    public int indexOf(String column) {
        return List.copyOf(columns.keySet()).indexOf(column);
    }
}
