package meridian.pipeline;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import meridian.base.Bytes;
import meridian.server.ApplicationText;
import meridian.server.PipeRpc.Method;
import org.jspecify.annotations.Nullable;

/** The calls between a node and a worker, over the worker's standard input and output. */
public final class WorkerApi {
    /** Ends the error of a pipeline that cannot continue. */
    public static final String REPLAY_ADVICE =
            "Start again with `meridian flow replay`, which writes duplicates to topics and files, and does not see what was deleted meanwhile.";

    public static final String JOB_JAR = "job.jar";

    /** Tasks on an external cluster post their calls to this path on the port of webhooks, followed by the method's name. */
    public static final String TASK_PATH = "/_tasks/";

    public static final int TASK_REQUEST_BYTES_MAX = 4 << 20;

    // From the node to the worker.
    public static final Method<CheckRequest, Plan> CHECK = new Method<>("check", CheckRequest.class, Plan.class);
    public static final Method<PreviewRequest, Preview> PREVIEW =
            new Method<>("preview", PreviewRequest.class, Preview.class);
    /** Returns when the attempt has ended. */
    public static final Method<Launch, Outcome> RUN = new Method<>("run", Launch.class, Outcome.class);

    /** The argument is the time until which a backup suspends checkpoints. When a suspension ends, the worker takes one at once. */
    public static final Method<Long, Progress> PROGRESS = new Method<>("progress", Long.class, Progress.class);
    /** Ends {@link #RUN} after a last checkpoint. With true it first emits the open windows, and cannot be resumed. */
    public static final Method<Boolean, Boolean> STOP = new Method<>("stop", Boolean.class, Boolean.class);
    /** Deletes checkpoints and replication slots. */
    public static final Method<Launch, Boolean> CLEAN_UP = new Method<>("clean-up", Launch.class, Boolean.class);

    /** Writes a jar that runs the pipeline without a worker, as the object {@link #JOB_JAR} of the attempt. */
    public static final Method<Launch, Boolean> PACKAGE = new Method<>("package", Launch.class, Boolean.class);

    // These go from the worker to the node. All but the reads of keys fail once a newer attempt has begun.
    public static final Method<Boolean, Boolean> CHECK_FENCE =
            new Method<>("check-fence", Boolean.class, Boolean.class);
    public static final Method<Checkpoint, Boolean> SAVE_CHECKPOINT =
            new Method<>("save-checkpoint", Checkpoint.class, Boolean.class);
    public static final Method<Entry, Boolean> SAVE_MARK = new Method<>("save-mark", Entry.class, Boolean.class);
    public static final Method<KeyQuery, KeyPage> READ_KEYS = new Method<>("read-keys", KeyQuery.class, KeyPage.class);
    public static final Method<Boolean, Marks> READ_MARKS = new Method<>("read-marks", Boolean.class, Marks.class);

    public static final Method<Position, Boolean> CHECK_POSITION =
            new Method<>("check-position", Position.class, Boolean.class);
    public static final Method<Advance, Boolean> ADVANCE = new Method<>("advance", Advance.class, Boolean.class);

    public static final Method<KeyLookup, KeyChange> LOOK_UP_KEY =
            new Method<>("look-up-key", KeyLookup.class, KeyChange.class);

    /** Returns why an entry can never be written, or an empty string. */
    public static final Method<Entries, String> WRITE_KEYS = new Method<>("write-keys", Entries.class, String.class);

    private WorkerApi() {}

    /** Returns the size of Flink's managed memory in a worker with this heap. RocksDB and batch operators use it. */
    public static long managedBytes(long heapBytes) {
        return Math.max(256 << 20, heapBytes / 2);
    }

    /**
     * @param jars local files with the pipeline's functions
     * @param models local files, by their names in SQL
     */
    public record Definition(String text, List<String> jars, Map<String, String> models) {
        public Definition(String text, List<String> jars) {
            this(text, jars, Map.of());
        }
    }

    /**
     * The addresses of one node.
     *
     * @param isNear whether it is in the region of the pipeline's own node
     */
    public record Node(String kafka, String filesUrl, String flowUrl, boolean isNear) implements Serializable {}

    /** The credentials of the pipeline's service account: its token, and the same as an S3 access key. */
    public record Login(String token, String keyId, String keySecret) implements Serializable {
        @Override
        public String toString() {
            return keyId;
        }
    }

    /**
     * Addresses and credentials.
     *
     * @param authorities the CAs of the nodes, in PEM; empty without TLS
     * @param maskKey of the HMAC that masks columns
     */
    public record Environment(
            Map<String, String> kafka,
            List<Node> nodes,
            Login login,
            String authorities,
            Map<String, Connection> connections,
            String maskKey)
            implements Serializable {
        /** For planning, which creates clients but sends no request. */
        public static final Environment NONE = new Environment(
                Map.of("bootstrap.servers", "127.0.0.1:1"), List.of(), new Login("", "", ""), "", Map.of(), "none");

        public Connection connection(String name) {
            return Objects.requireNonNull(connections.get(name), name);
        }
    }

    /**
     * One start of a worker.
     *
     * @param pipelineId unique among clusters too
     * @param writer the id of the pipeline, or a new one for state that was restored from a backup
     * @param number the fencing token: greater than that of all earlier attempts
     * @param folder in a bucket; it has a subfolder for each attempt
     * @param startMillis by source: the timestamp at which it begins in its topic if it has no position
     */
    public record Attempt(
            String pipelineId,
            String writer,
            long number,
            long epoch,
            String folder,
            Map<String, Long> startMillis,
            long transactionTimeoutMillis,
            int parallelism) {
        public static final Attempt NONE = new Attempt("none", "none", 0, 0, "s3://none/none", Map.of(), 1, 1);
    }

    /**
     * @param plan as it was when the version was deployed
     * @param checkpoint to restore; empty for none
     * @param marks what earlier attempts of this epoch have saved
     * @param cluster the client settings of an external Flink cluster; empty to run Flink in the worker
     * @param captured the PostgreSQL databases in which the pipeline may have replication slots
     */
    public record Launch(
            Definition definition,
            Plan plan,
            Environment environment,
            Attempt attempt,
            String checkpoint,
            Map<String, String> marks,
            Map<String, String> cluster,
            List<Connection> captured) {}

    /** @param openSinceMillis its Kafka transactions began no earlier */
    public record Checkpoint(String pointer, long attempt, long millis, long openSinceMillis) {
        /** Returns Flink's id of the checkpoint, with which the name of its folder ends. */
        public long number() {
            return Long.parseLong(pointer.substring(pointer.lastIndexOf('-') + 1));
        }
    }

    public record Outcome(Ending ending, ApplicationText error, Progress progress) {}

    public enum Ending {
        FINISHED,
        STOPPED,
        /** Another attempt may succeed. */
        CRASHED,
        /** Another attempt would fail too, or lose data. */
        FAILED
    }

    /** @param environment is needed only to read the schemas of topics */
    public record CheckRequest(Definition definition, Environment environment) {}

    /** @param samples by source: JSON objects that replace its input */
    public record PreviewRequest(
            Definition definition, Environment environment, Map<String, List<String>> samples, int records) {}

    /** @param tables rows by part, beginning with the names of the columns */
    public record Preview(Map<String, List<List<String>>> tables) {}

    /**
     * @param from the first key of a page; null for the changes after the revision
     * @param isSnapshot whether the page has the keys at the revision, rather than the changes in it
     */
    public record KeyQuery(
            String source, long revision, @Nullable Bytes from, boolean isSnapshot) {}

    /**
     * @param incomplete whether there are more pages, or the changes after the revision have been compacted
     * @param isNextLarge whether the next revision has so many changes that they must be read in pages
     */
    public record KeyPage(List<KeyChange> changes, long revision, boolean incomplete, boolean isNextLarge) {}

    public record KeyChange(Bytes key, @Nullable Bytes value, long revision) {}

    /** @param value null to delete the key */
    public record Entry(String key, @Nullable String value) {}

    public record Entries(String sink, Position position, List<Entry> entries) {}

    /**
     * The mark of a sink's partition, as a delivery has last seen it. A write is refused once the mark has changed, so neither a delayed
     * request nor a task that was frozen overwrites newer rows.
     */
    public record Position(String mark, String value) {
        public static final String START = "0 0";
    }

    public record Advance(Position from, String to) {}

    public record Marks(Map<String, String> values) {}

    public record KeyLookup(String lookup, String key) {}
}
