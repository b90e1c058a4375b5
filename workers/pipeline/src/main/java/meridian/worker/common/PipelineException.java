package meridian.worker.common;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.pipeline.WorkerApi;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.InvalidConfigException.Problem;
import org.jspecify.annotations.Nullable;

/** An error whose message is meant for the pipeline's owner. */
public final class PipelineException extends RuntimeException {
    private static final int MESSAGE_LENGTH_MAX = 1000;
    private static final int CAUSES_MAX = 32;

    private final boolean permanent;

    private PipelineException(String message, boolean permanent, @Nullable Throwable cause) {
        super(message, cause);
        this.permanent = permanent;
    }

    public PipelineException(String message) {
        this(message, false, null);
    }

    /** @param context precedes the cause's message */
    public PipelineException(String context, Throwable cause) {
        this(context + ": " + describe(cause), isPermanent(cause), cause);
    }

    /** The pipeline is not restarted. */
    public static PipelineException permanent(String message) {
        return new PipelineException(message, true, null);
    }

    public static PipelineException permanent(Problem problem) {
        return new PipelineException(problem.toString(), true, new InvalidConfigException(List.of(problem)));
    }

    public static PipelineException positionLost(String reason) {
        return permanent(reason + ", so records would be missed. " + WorkerApi.REPLAY_ADVICE);
    }

    public static List<Throwable> causes(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
    }

    public static boolean isPermanent(Throwable error) {
        return causes(error).stream().anyMatch(cause -> cause instanceof PipelineException own && own.permanent);
    }

    /** One line. Flink and Debezium wrap an error several times, and the innermost message says most. */
    public static String describe(Throwable error) {
        List<Throwable> causes = causes(error);
        String message = Stream.concat(
                        causes.stream()
                                .filter(cause -> cause instanceof PipelineException
                                        || cause instanceof Refusal
                                        || cause instanceof SQLException),
                        causes.reversed().stream())
                .map(cause ->
                        cause instanceof Error && cause.getMessage() == null ? cause.toString() : cause.getMessage())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(error.toString())
                .replaceAll("\\s+", " ");
        return message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX));
    }
}
