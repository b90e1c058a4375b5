package meridian.telemetry.store;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import meridian.base.Disk;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.telemetry.api.Payload;
import meridian.telemetry.api.TelemetryTable;
import meridian.telemetry.api.TelemetryWorkerApi;
import meridian.telemetry.ingest.Counters;
import meridian.telemetry.ingest.Spool;
import meridian.telemetry.ingest.Spools;
import meridian.telemetry.spec.TelemetryConfig;
import meridian.telemetry.spec.Tenants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the segments of this node's spools into parts, and merges those. A node merges only its own parts, so nodes need no agreement. */
public final class PartWriter implements Spools.Destination {
    private static final Logger LOG = LoggerFactory.getLogger(PartWriter.class);

    /** A segment at which the worker fails this often is dropped, so that it does not hold up those behind it. */
    private static final int ATTEMPTS_MAX = 5;

    private static final int SEGMENTS_IN_PROGRESS_MAX = 4;

    private final NodeContext node;
    private final Disk disk;
    private final TelemetryConfig config;
    private final Tenants tenants;
    private final PartStore parts;
    private final WorkerProcess worker;
    private final Counters counters;
    private final Semaphore inProgress = new Semaphore(SEGMENTS_IN_PROGRESS_MAX, true);
    private final Map<Spool.Segment, Integer> failures = new ConcurrentHashMap<>();

    /** Has the tables that have got a part since their last merge. */
    private final Set<Changed> changed = ConcurrentHashMap.newKeySet();

    private record Changed(String application, TelemetryTable table) {}

    public PartWriter(
            NodeContext node,
            TelemetryConfig config,
            Tenants tenants,
            PartStore parts,
            WorkerProcess worker,
            Counters counters) {
        this.node = node;
        this.disk = node.environment().disk();
        this.config = config;
        this.tenants = tenants;
        this.parts = parts;
        this.worker = worker;
        this.counters = counters;
    }

    @Override
    public void take(String application, Spool.Segment segment, Iterable<Payload> payloads)
            throws InterruptedException {
        if (tenants.existsAfterCatchUp(application)) {
            worker.requireInstalled();
            parts.requireDiskSpace();
            parts.prepare(application);
            inProgress.acquire();
            try {
                worker.inFolder(folder -> store(application, segment, payloads, folder));
            } finally {
                inProgress.release();
            }
        }
        failures.remove(segment);
    }

    private void store(String application, Spool.Segment segment, Iterable<Payload> payloads, Path folder) {
        Path input = folder.resolve("input");
        long created = tenants.createdMillis(application);
        LongStream.Builder arrivals = LongStream.builder();
        try (Disk.Appender out = disk.create(input)) {
            for (Payload payload : payloads) {
                out.write(payload.encode());
                arrivals.add(payload.receivedMillis());
            }
        }
        long[] times = arrivals.build().toArray();
        int count = times.length;
        for (int next = (int)
                        LongStream.of(times).takeWhile(time -> time < created).count();
                next < count; ) {
            TelemetryWorkerApi.Converted batch = convert(
                    segment,
                    count,
                    new TelemetryWorkerApi.Convert(
                            input.toString(),
                            next,
                            folder.toString(),
                            application,
                            node.locality().region(),
                            tenants.retentionMillis(application),
                            config.seriesMax()));
            long first = segment.position(next);
            next += Math.clamp(batch.payloads(), 1, count - next);
            long last = segment.position(next - 1);
            long received = times[next - 1];
            PartStore.inParallel(batch.files(), written -> {
                Path file = folder.resolve(written.table().label());
                parts.put(
                        new Part(
                                application,
                                written.table(),
                                node.locality().id() + "/" + segment.stream(),
                                first,
                                last,
                                0,
                                written.range(),
                                received,
                                written.rows(),
                                disk.size(file)),
                        file);
                changed.add(new Changed(application, written.table()));
            });
            counters.dropped().add(batch.dropped());
        }
    }

    private TelemetryWorkerApi.Converted convert(
            Spool.Segment segment, int payloads, TelemetryWorkerApi.Convert request) {
        try {
            return worker.call(TelemetryWorkerApi.CONVERT, request);
        } catch (Refusal e) {
            if (e.code() == Refusal.Code.UNAVAILABLE || failures.merge(segment, 1, Integer::sum) < ATTEMPTS_MAX) {
                throw e;
            }
            int left = payloads - request.first();
            LOG.warn(
                    "Dropped {} telemetry requests of {}, which the worker cannot convert: {}",
                    left,
                    request.application(),
                    e.getMessage());
            return new TelemetryWorkerApi.Converted(left, List.of(), left);
        }
    }

    /** One table's failure does not hold up the others, and its next part causes another attempt. */
    void mergeChanged() {
        changed.removeIf(each -> !node.residencies().allowsHere(Tenants.id(each.application)));
        for (Changed each : List.copyOf(changed)) {
            changed.remove(each);
            try {
                List<Part> own = parts.activeOf(parts.list(
                        each.application,
                        Part.prefix(each.application, each.table)
                                + node.locality().id() + "/"));
                for (List<Part> inputs : PartPlans.merges(
                        own,
                        node.environment().clock().unixMillis(),
                        tenants.retentionMillis(each.application),
                        tenants.quota(each.application))) {
                    worker.inFolder(folder -> merge(inputs, folder));
                    changed.add(each);
                }
            } catch (Refusal | PartStore.Replaced | UncheckedIOException e) {
                LOG.info("Failed to merge the {} of {}: {}", each.table.label(), each.application, Tasks.messageOf(e));
            }
        }
    }

    private void merge(List<Part> inputs, Path folder) {
        TelemetryTable table = inputs.getFirst().table();
        TelemetryWorkerApi.Written written = parts.withFiles(
                inputs,
                files -> worker.call(
                        TelemetryWorkerApi.MERGE, new TelemetryWorkerApi.Merge(table, files, folder.toString())));
        Path file = folder.resolve(table.label());
        parts.put(Part.merged(inputs, written, disk.size(file)), file);
        parts.delete(inputs);
    }
}
