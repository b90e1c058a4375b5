package meridian.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KeyValue;
import java.time.Duration;
import meridian.command.ClusterCommand;
import meridian.command.Confirmation;
import meridian.command.Output;
import meridian.command.Text;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Deletes keys and prints their count.",
        footer = {"", "Examples:", "  meridian kv delete greeting", "  meridian kv del users/ --prefix"})
final class DelCommand extends ClusterCommand implements Runnable {
    /** It exceeds the default of {@code store.requests.delete-timeout}. */
    private static final Duration RANGE_TIMEOUT = Duration.ofMinutes(15);

    @Mixin
    private KeySelection selection = new KeySelection();

    @Option(names = "--prev-kv", description = "Show the deleted key-value pairs.")
    private boolean previous;

    @Mixin
    private final Output output = new Output(screen);

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public void run() {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                .setKey(selection.start())
                .setRangeEnd(selection.end())
                .setPrevKv(previous)
                .build();
        if (!request.getRangeEnd().isEmpty()) {
            confirmation.require("all keys of the range");
        }
        DeleteRangeResponse response =
                remote.with(session -> (request.getRangeEnd().isEmpty() ? session : session.waiting(RANGE_TIMEOUT))
                        .keys()
                        .deleteRange(request));
        output.print(() -> json(response), () -> print(response));
    }

    private void print(DeleteRangeResponse response) {
        screen.print(Long.toString(response.getDeleted()));
        for (KeyValue pair : response.getPrevKvsList()) {
            screen.print(pair.getKey().toStringUtf8());
            screen.print(pair.getValue().toStringUtf8());
        }
    }

    static ObjectNode json(DeleteRangeResponse response) {
        ObjectNode json = Json.object();
        json.set("header", Text.json(response.getHeader()));
        json.put("deleted", response.getDeleted());
        ArrayNode pairs = json.putArray("previous");
        response.getPrevKvsList().forEach(pair -> pairs.add(Text.json(pair)));
        return json;
    }
}
