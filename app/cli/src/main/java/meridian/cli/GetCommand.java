package meridian.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import meridian.command.ClusterCommand;
import meridian.command.ClusterConnection;
import meridian.command.Output;
import meridian.command.Text;
import meridian.server.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Reads keys.",
        footer = {
            "",
            "Examples:",
            "  meridian kv get greeting",
            "  meridian kv get users/ --prefix --limit 10",
            "  meridian kv get users/ --prefix --keys-only --output json"
        })
final class GetCommand extends ClusterCommand implements Runnable {
    @Mixin
    private KeySelection selection = new KeySelection();

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys.")
    private long limit;

    @Option(names = "--rev", paramLabel = "REVISION", description = "Read at this revision.")
    private long revision;

    @Option(names = "--keys-only", description = "Omit the values.")
    private boolean keysOnly;

    @Option(names = "--count-only", description = "Print only the count.")
    private boolean countOnly;

    @Option(names = "--serializable", description = "Serializable read from the node's local state; may be stale.")
    private boolean serializable;

    @Option(
            names = "--max-age",
            paramLabel = "TIME",
            description = "Local read with this maximum staleness, such as 1s, or any. Prints the age.")
    private @Nullable String maxAge;

    @Mixin
    private final Output output = new Output(screen);

    @Override
    public void run() {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(selection.start())
                .setRangeEnd(selection.end())
                .setLimit(limit)
                .setRevision(revision)
                .setKeysOnly(keysOnly)
                .setCountOnly(countOnly)
                .setSerializable(serializable)
                .build();
        RangeResponse response = remote.with(session -> maxAge == null
                ? session.keys().range(request)
                : recent(session.with("meridian-max-age", maxAge), request));
        output.print(() -> json(response), () -> print(response));
    }

    private RangeResponse recent(ClusterConnection session, RangeRequest request) {
        AtomicReference<Metadata> trailers = new AtomicReference<>();
        RangeResponse response = session.keys()
                .withInterceptors(MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers))
                .range(request);
        Optional.ofNullable(trailers.get())
                .map(all -> all.get(Metadata.Key.of("meridian-age", Metadata.ASCII_STRING_MARSHALLER)))
                .ifPresent(age -> screen.remark("At most " + age + " old."));
        return response;
    }

    private void print(RangeResponse response) {
        if (countOnly) {
            screen.print(Long.toString(response.getCount()));
        }
        for (KeyValue pair : response.getKvsList()) {
            screen.print(pair.getKey().toStringUtf8());
            if (!keysOnly) {
                screen.print(pair.getValue().toStringUtf8());
            }
        }
    }

    static ObjectNode json(RangeResponse response) {
        ObjectNode json = Json.object();
        json.set("header", Text.json(response.getHeader()));
        ArrayNode pairs = json.putArray("kvs");
        response.getKvsList().forEach(pair -> pairs.add(Text.json(pair)));
        return json.put("count", response.getCount()).put("more", response.getMore());
    }
}
