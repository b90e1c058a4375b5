package meridian.pipeline;

/** The format of objects. */
public enum Format {
    PARQUET,
    /** One JSON object per line. */
    JSON,
    /** With a header line. */
    CSV
}
