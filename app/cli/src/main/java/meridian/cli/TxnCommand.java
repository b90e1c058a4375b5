package meridian.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.List;
import meridian.command.ClusterCommand;
import meridian.command.Output;
import meridian.command.Text;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description =
                "Runs a transaction: evaluates comparisons, then applies one of two lists of steps at one revision.",
        footer = {
            "",
            "A comparison is about the value, version, create or mod revision of a key: value(KEY) = TEXT, with",
            "=, !=, < or >. A step is: put KEY VALUE, get KEY, del KEY or send TOPIC [KEY] VALUE.",
            "Quote arguments that contain spaces. In a sharded space, meridian/space/NAME/KEY is a key of another space.",
            "",
            "Examples:",
            "  meridian kv txn --if 'version(lock) = 0' --then 'put lock mine' --else 'get lock'",
            "  meridian kv txn --then 'put a 1' --then 'put b 2'"
        })
final class TxnCommand extends ClusterCommand implements Runnable {
    @Option(names = "--if", paramLabel = "COMPARISON", description = "Comparisons; all must be true.")
    private List<String> comparisons = List.of();

    @Option(names = "--then", paramLabel = "STEP", description = "Steps to run if all comparisons are true.")
    private List<String> then = List.of();

    @Option(names = "--else", paramLabel = "STEP", description = "Steps to run otherwise.")
    private List<String> otherwise = List.of();

    @Mixin
    private final Output output = new Output(screen);

    @Override
    public void run() {
        TxnRequest request = TxnRequest.newBuilder()
                .addAllCompare(comparisons.stream().map(TxnSyntax::comparison).toList())
                .addAllSuccess(then.stream().map(TxnSyntax::step).toList())
                .addAllFailure(otherwise.stream().map(TxnSyntax::step).toList())
                .build();
        TxnResponse response = remote.with(session -> session.keys().txn(request));
        output.print(() -> json(response), () -> print(response));
    }

    private void print(TxnResponse response) {
        screen.print(response.getSucceeded() ? "THEN" : "ELSE");
        for (ResponseOp step : response.getResponsesList()) {
            switch (step.getResponseCase()) {
                case RESPONSE_PUT -> screen.print("OK");
                case RESPONSE_DELETE_RANGE ->
                    screen.print(Long.toString(step.getResponseDeleteRange().getDeleted()));
                case RESPONSE_RANGE -> step.getResponseRange().getKvsList().forEach(this::print);
                case RESPONSE_TXN, RESPONSE_NOT_SET -> {}
            }
        }
    }

    private void print(KeyValue pair) {
        screen.print(pair.getKey().toStringUtf8());
        screen.print(pair.getValue().toStringUtf8());
    }

    private static ObjectNode json(TxnResponse response) {
        ObjectNode json = Json.object();
        json.set("header", Text.json(response.getHeader()));
        json.put("succeeded", response.getSucceeded());
        ArrayNode steps = json.putArray("responses");
        for (ResponseOp step : response.getResponsesList()) {
            switch (step.getResponseCase()) {
                case RESPONSE_PUT -> steps.add(PutCommand.json(step.getResponsePut()));
                case RESPONSE_DELETE_RANGE -> steps.add(DelCommand.json(step.getResponseDeleteRange()));
                case RESPONSE_RANGE -> steps.add(GetCommand.json(step.getResponseRange()));
                case RESPONSE_TXN, RESPONSE_NOT_SET -> {}
            }
        }
        return json;
    }
}
