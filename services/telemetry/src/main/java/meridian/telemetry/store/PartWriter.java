package meridian.telemetry.store;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.telemetry.api.ConvertProgress;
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

    /** A payload that was being decoded during this many failures is dropped. The first may have had another cause. */
    private static final int PAYLOAD_ATTEMPTS_MAX = 2;

    /** A batch whose files the worker fails to write this often is dropped, so that it does not hold up the next. */
    private static final int BATCH_ATTEMPTS_MAX = 5;

    /** Takes the place of a dropped payload, so that the others keep their positions. It counts as malformed. */
    private static final Bytes UNREADABLE = Bytes.utf8("dropped");

    private static final int SEGMENTS_IN_PROGRESS_MAX = 4;

    private final NodeContext node;
    private final Disk disk;
    private final TelemetryConfig config;
    private final Tenants tenants;
    private final PartStore parts;
    private final WorkerProcess worker;
    private final Counters counters;
    private final Semaphore inProgress = new Semaphore(SEGMENTS_IN_PROGRESS_MAX, true);
    private final Map<Suspect, Integer> failures = new ConcurrentHashMap<>();

    /** Has the tables that have got a part since their last merge. */
    private final Set<Changed> changed = ConcurrentHashMap.newKeySet();

    private record Changed(String application, TelemetryTable table) {}

    /** A payload at which the worker has failed, or the batch that begins with it. */
    private record Suspect(Spool.Segment segment, int index, boolean isBatch) {}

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
        failures.keySet().removeIf(suspect -> suspect.segment.equals(segment));
    }

    private void store(String application, Spool.Segment segment, Iterable<Payload> payloads, Path folder) {
        Path input = folder.resolve("input");
        long created = tenants.createdMillis(application);
        LongStream.Builder arrivals = LongStream.builder();
        try (Disk.Appender out = disk.create(input)) {
            int index = 0;
            for (Payload payload : payloads) {
                out.write(
                        isDropped(new Suspect(segment, index++, false))
                                ? new Payload(payload.signal(), true, false, payload.receivedMillis(), UNREADABLE)
                                        .encode()
                                : payload.encode());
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

    private boolean isDropped(Suspect suspect) {
        return failures.getOrDefault(suspect, 0) >= (suspect.isBatch ? BATCH_ATTEMPTS_MAX : PAYLOAD_ATTEMPTS_MAX);
    }

    /**
     * A failure counts against what the worker was converting, however it has ended. So it does not count against the
     * requests of other applications, which were only waiting.
     */
    private TelemetryWorkerApi.Converted convert(Spool.Segment segment, TelemetryWorkerApi.Convert request) {
        disk.delete(ConvertProgress.file(request));
        try {
            return worker.call(TelemetryWorkerApi.CONVERT, request);
        } catch (Refusal e) {
            ConvertProgress progress = ConvertProgress.read(disk, request);
            if (!progress.hasBegun()) {
                throw e;
            }
            Suspect suspect = progress.isInPayload()
                    ? new Suspect(segment, request.first() + progress.finished(), false)
                    : new Suspect(segment, request.first(), true);
            failures.merge(suspect, 1, Integer::sum);
            if (!isDropped(suspect)) {
                throw e;
            }
            LOG.warn(
                    "Dropped {} telemetry requests of {}, which the worker cannot convert: {}",
                    suspect.isBatch ? progress.finished() : 1,
                    request.application(),
                    e.getMessage());
            if (!suspect.isBatch) {
                // The next attempt converts the segment without this payload.
                throw e;
            }
            return new TelemetryWorkerApi.Converted(progress.finished(), List.of(), progress.finished());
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
