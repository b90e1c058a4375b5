package meridian.pipeline;

/** The format of objects or messages. */
public enum Format {
    PARQUET,
    /** One JSON object per line. */
    JSON,
    /** With a header line. */
    CSV,
    AVRO,
    PROTOBUF;

    boolean needsSchema() {
        return this == AVRO || this == PROTOBUF;
    }
}
