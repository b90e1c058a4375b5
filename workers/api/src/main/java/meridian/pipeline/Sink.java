package meridian.pipeline;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** An output, and the rows that it gets. */
public record Sink(
        String from,
        Optional<String> where,
        Output output,
        List<String> key,
        Optional<Format> format,
        Optional<TopicSchema> schema,
        List<String> partitionBy,
        Optional<Duration> compact,
        Optional<Duration> retention) {

    static Sink read(Fields fields) {
        return new Sink(
                fields.required("from", Syntax.COLUMN, "A source or a step."),
                fields.optional("where", Kinds.TEXT, "A SQL condition."),
                Output.read(fields),
                fields.values("key", Syntax.COLUMN, "The columns that identify a row, for updates and deletes."),
                fields.optional(
                        "format",
                        Kind.oneOf(Format.class),
                        "The format of files (default: parquet), or of a topic (default: json)."),
                TopicSchema.read(fields),
                fields.values("partition-by", Syntax.COLUMN, "Files are written to folders COLUMN=VALUE."),
                fields.optional(
                        "compact",
                        Syntax.INTERVAL,
                        "Merges the Parquet files of this time into one, before they become visible."),
                fields.optional("retention", Syntax.INTERVAL, "The sink deletes its files at this age."));
    }

    public Format fileFormat() {
        return format.filter(_ -> output instanceof Output.Files).orElse(Format.PARQUET);
    }
}
