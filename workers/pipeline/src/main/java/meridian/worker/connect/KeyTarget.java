package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.pipeline.WorkerApi;
import meridian.server.Json;
import meridian.worker.common.NodeClient;

/** Writes to the store or the cache. The node does that, after it has checked the fence. */
record KeyTarget(String sink, char separator, NodeClient node) implements Target {
    @Override
    public Optional<String> write(WorkerApi.Position position, List<Target.Change> changes) {
        List<WorkerApi.Entry> entries = changes.stream()
                .map(change -> new WorkerApi.Entry(key(change.key()), change.row()))
                .toList();
        WorkerApi.Entries request = new WorkerApi.Entries(sink, position, entries);
        if (Json.encode(request).length > WorkerApi.TASK_REQUEST_BYTES_MAX) {
            return Optional.of("the row exceeds " + WorkerApi.TASK_REQUEST_BYTES_MAX + " bytes");
        }
        return Optional.of(node.call(WorkerApi.WRITE_KEYS, request)).filter(reason -> !reason.isEmpty());
    }

    /** The separator is percent-encoded in all values but the last, so that different keys stay different. */
    private String key(JsonNode columns) {
        List<String> values = columns.valueStream()
                .map(value -> value.isValueNode() ? value.asText() : value.toString())
                .toList();
        return values.stream()
                        .limit(values.size() - 1L)
                        .map(value -> value.replace("%", "%25")
                                        .replace(String.valueOf(separator), "%%%02X".formatted((int) separator))
                                + separator)
                        .collect(Collectors.joining())
                + values.getLast();
    }
}
