package meridian.deploy;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import meridian.base.Bytes;
import meridian.command.ApiCall;
import meridian.run.Streams;
import org.jspecify.annotations.Nullable;

/** The endpoints for {@link Streams}. Each call needs {@code write} on the application. */
public final class StreamApi {
    public static final ApiCall<Exec, String> EXEC = new ApiCall<>(
            "POST applications/{name}/streams/exec",
            "Starts a command in an instance, and returns the id of its stream.",
            Exec.class,
            String.class);
    public static final ApiCall<DeployApi.RunId, String> ATTACH = new ApiCall<>(
            "POST applications/{name}/streams/attach",
            "Returns the id of the stream of an interactive run.",
            DeployApi.RunId.class,
            String.class);
    public static final ApiCall<Connect, String> CONNECT = new ApiCall<>(
            "POST applications/{name}/streams/connect",
            "Connects to a port of an instance, a database or the cache, and returns the id of the stream.",
            Connect.class,
            String.class);
    public static final ApiCall<Read, Streams.Chunk> READ = new ApiCall<>(
            "POST applications/{name}/streams/read",
            "Waits up to ten seconds for bytes from a stream.",
            Read.class,
            Streams.Chunk.class);
    public static final ApiCall<Write, Boolean> WRITE = new ApiCall<>(
            "POST applications/{name}/streams/write",
            "Writes up to 256 KiB to a stream, or returns false if that has no room yet.",
            Write.class,
            Boolean.class);
    public static final ApiCall<Close, Boolean> CLOSE = new ApiCall<>(
            "POST applications/{name}/streams/close",
            "Closes a stream, and ends its command.",
            Close.class,
            Boolean.class);

    private StreamApi() {}

    public record Exec(
            String name,

            @JsonPropertyDescription("A service, or one of its instances.")
            String target,

            @JsonPropertyDescription("The program and its arguments.")
            List<String> command) {}

    public record Connect(
            String name,

            @JsonPropertyDescription("A service, one of its instances, databases.NAME or cache.")
            String target,

            @JsonPropertyDescription("The port of an instance.") @Nullable
            Integer port) {}

    public record Read(
            String name,
            String stream,

            @JsonPropertyDescription("The number of bytes that were read before.")
            long offset) {}

    public record Write(
            String name,
            String stream,

            @JsonPropertyDescription("The number of bytes that were written before.")
            long offset,

            Bytes bytes,

            @JsonPropertyDescription("Whether no more follow.")
            boolean last) {}

    public record Close(String name, String stream) {}
}
