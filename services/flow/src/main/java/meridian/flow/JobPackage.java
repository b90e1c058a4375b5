package meridian.flow;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.Iterator;
import java.util.stream.LongStream;
import meridian.component.Buckets;
import meridian.component.ObjectSource;
import meridian.pipeline.Input;
import meridian.pipeline.Location;
import meridian.pipeline.Names;
import meridian.pipeline.Pipeline;
import meridian.pipeline.WorkerApi;
import meridian.server.Refusal;
import meridian.server.streaming.PieceInput;

/** Writes the jar of {@code flow package} to a bucket. */
record JobPackage(Resources resources, Workers workers, Location target) {
    private static final int PIECE_BYTES = 1 << 20;

    /** Refuses a target that cannot be written, and a pipeline that needs several jobs. */
    static JobPackage of(Resources resources, Workers workers, Pipeline pipeline, String url) {
        Refusal.unless(
                !pipeline.isBatch()
                        && pipeline.sources().values().stream()
                                .noneMatch(source -> source.isBounded() && source.input() instanceof Input.Staged),
                INVALID,
                "A jar runs one streaming job, so it cannot be a batch or read a table, keys or an API only once. Use `flow run --cluster`.");
        Refusal.unless(
                pipeline.sinks().values().stream()
                        .allMatch(sink -> sink.retention().isEmpty()),
                INVALID,
                "A jar deletes no files. Replace `retention` by a lifecycle rule of the bucket.");
        Refusal.unless(url.matches("s3://.+/.+\\.jar"), INVALID, "Expected an object such as s3://jobs/sales.jar.");
        Location target = Refusal.unlessValid("destination", () -> Location.parse(url));
        if (target.bucket().equals(Buckets.SYSTEM) || !resources.buckets().exists(target.bucket())) {
            throw Refusal.notFound("bucket", target.bucket());
        }
        return new JobPackage(resources, workers, target);
    }

    /** The previous jar runs until Flink replaces it, so it must keep its permissions and its staging topics. */
    static void requireCompatible(Pipeline running, Pipeline next) {
        Names names = Names.of(next.name());
        Refusal.unless(
                Permissions.ofServiceAccount(next).containsAll(Permissions.ofServiceAccount(running))
                        && Resources.stagingTopics(next, names)
                                .keySet()
                                .containsAll(
                                        Resources.stagingTopics(running, names).keySet()),
                REFUSED,
                "The previous jar uses a source, a lookup or a sink that this file lacks. Stop its job, and then run `meridian flow stop "
                        + next.name() + "`.");
    }

    /** The worker writes the jar to the pipeline's own folder, so that the credentials in it give no access to the target. */
    void write(FlowState.Deployed deployed) throws InterruptedException {
        FlowState state = resources.state();
        state.update(txn -> state.host(deployed.name())
                .put(txn, resources.node().links().self().name()));
        Attempt attempt = new Attempt(resources, workers, deployed);
        workers.call(deployed.name(), WorkerApi.PACKAGE, attempt.prepare(), _ -> {});
        String key = Resources.folder(deployed.name()).path() + "/" + attempt.number() + "/" + WorkerApi.JOB_JAR;
        ObjectSource objects = resources.node().services().use(ObjectSource.class);
        objects.catchUp();
        ObjectSource.StoredObject jar = objects.find(Buckets.SYSTEM, key).orElseThrow();
        Iterator<byte[]> pieces = LongStream.iterate(0, offset -> offset < jar.size(), offset -> offset + PIECE_BYTES)
                .mapToObj(offset -> jar.content().read(offset, (int) Math.min(PIECE_BYTES, jar.size() - offset)))
                .iterator();
        resources.buckets().put(target.bucket(), target.path(), new PieceInput(pieces), jar.size());
        resources.buckets().delete(Buckets.SYSTEM, key);
    }
}
