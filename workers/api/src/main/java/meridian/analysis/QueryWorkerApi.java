package meridian.analysis;

import java.util.List;
import java.util.Map;
import meridian.base.KeyRange;
import meridian.pipeline.Connection;
import meridian.pipeline.Source;
import meridian.server.PipeRpc.Method;

/** The calls between a node and a query worker. A worker runs one task at a time, and gets all its data through the node. */
public final class QueryWorkerApi {
    // From the node to the worker.
    public static final Method<Run, Boolean> RUN = new Method<>("run", Run.class, Boolean.class);
    public static final Method<Boolean, Stage> PROGRESS = new Method<>("progress", Boolean.class, Stage.class);

    // From the worker to the node, which authorizes each call.
    public static final Method<Reference, ViewText> VIEW = new Method<>("view", Reference.class, ViewText.class);
    public static final Method<Reference, Connection> CONNECTION =
            new Method<>("connection", Reference.class, Connection.class);

    /** The URLs of the objects that match a pattern; at least one. */
    public static final Method<Reference, String[]> LIST = new Method<>("list", Reference.class, String[].class);

    /** A local file with an object, or with the training data of a model. */
    public static final Method<Reference, String> FETCH = new Method<>("fetch", Reference.class, String.class);

    /** A local file with a model. */
    public static final Method<Reference, String> MODEL = new Method<>("model", Reference.class, String.class);

    /** A local file with one line of JSON for each message of a topic, or each key. */
    public static final Method<Export, String> EXPORT = new Method<>("export", Export.class, String.class);

    /** Returns local files with a table of telemetry, of all applications that the user may see. */
    public static final Method<Export, String[]> TELEMETRY = new Method<>("telemetry", Export.class, String[].class);

    // The files that a task leaves in its folder.
    public static final String RESULT = "result";
    public static final String MODEL_FILE = "model.zip";
    public static final String TRAINING_DATA = "data.parquet";

    private QueryWorkerApi() {}

    /** @param links a folder for links to fetched files, which take no space */
    public record Run(Task task, String folder, String links, long memoryBytes) {}

    public record Stage(String name, int percent) {}

    /** @param via the views through which the query reaches it, outermost first */
    public record Reference(List<String> via, String name) {}

    /** The part of a source that a query needs. The node may return more of the source. */
    public record Export(Reference source, long sinceMillis, Bounds partitions, Bounds offsets, KeyRange keys) {
        public static Export all(Reference source) {
            return new Export(source, 0, Bounds.ALL, Bounds.ALL, KeyRange.ALL);
        }
    }

    /** Both bounds are inclusive. */
    public record Bounds(long min, long max) {
        public static final Bounds ALL = new Bounds(0, Long.MAX_VALUE);

        public boolean contains(long value) {
            return min <= value && value <= max;
        }
    }

    /**
     * @param isolated whether its reader may see less than its sources have
     * @param showErrors errors can quote the rows of its sources
     */
    public record ViewText(
            String sql, Map<String, Source.Mask> masks, String maskKey, boolean isolated, boolean showErrors) {}
}
