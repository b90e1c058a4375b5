package meridian.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import java.io.IOException;
import java.util.concurrent.Callable;
import meridian.command.ClusterCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.Text;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Writes a key.",
        footer = {
            "",
            "Examples:",
            "  meridian kv put greeting hello",
            "  meridian kv put config/app - < app.yaml",
            "  meridian kv put greeting hi --prev-kv"
        })
final class PutCommand extends ClusterCommand implements Callable<Integer> {
    private static final String FROM_INPUT = "-";

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(index = "1", paramLabel = "VALUE", description = "The value; - reads it from standard input.")
    private String value = "";

    @Option(names = "--lease", paramLabel = "ID", description = "The lease to attach, as a hexadecimal ID.")
    private String lease = "0";

    @Option(names = "--prev-kv", description = "Show the previous key-value pair.")
    private boolean previous;

    @Mixin
    private final Output output = new Output(screen);

    @Override
    public Integer call() throws IOException {
        PutRequest request = PutRequest.newBuilder()
                .setKey(Text.bytes(key))
                .setValue(value.equals(FROM_INPUT) ? ByteString.readFrom(context.input()) : Text.bytes(value))
                .setLease(parseLease())
                .setPrevKv(previous)
                .build();
        PutResponse response = remote.with(session -> session.keys().put(request));
        output.print(() -> json(response), () -> print(response));
        return ExitCode.OK;
    }

    private long parseLease() {
        try {
            return Long.parseUnsignedLong(lease, 16);
        } catch (NumberFormatException e) {
            throw new Failure("--lease '" + lease + "' is not a lease id: give its hexadecimal digits.", e);
        }
    }

    private void print(PutResponse response) {
        screen.print("OK");
        if (response.hasPrevKv()) {
            screen.print(response.getPrevKv().getKey().toStringUtf8());
            screen.print(response.getPrevKv().getValue().toStringUtf8());
        }
    }

    static ObjectNode json(PutResponse response) {
        ObjectNode json = Json.object();
        json.set("header", Text.json(response.getHeader()));
        if (response.hasPrevKv()) {
            json.set("previous", Text.json(response.getPrevKv()));
        }
        return json;
    }
}
