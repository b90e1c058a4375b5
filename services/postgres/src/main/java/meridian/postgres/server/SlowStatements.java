package meridian.postgres.server;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.OnDemandTimer;
import meridian.cluster.ResourceId;
import meridian.component.ComponentServices;
import meridian.component.Telemetry;
import meridian.server.Supervisor;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** Finds the statements that a server logs because of {@code log_min_duration_statement}. A statement's further lines begin with a tab. */
public final class SlowStatements {
    private static final Pattern FIRST_LINE = Pattern.compile(
            "(?s)\\S+ \\S+ \\S+ \\[\\d+] client backend: (\\S+) LOG: +duration: ([\\d.]+) ms +(?:statement|(?:parse|bind|execute) [^:]*): (.*)");

    /** Readers of telemetry may have no access to the data. A literal may be cut off with its line. */
    private static final Pattern LITERAL = Pattern.compile(
            "(?s)/\\*.*?\\*/|--[^\\n]*|\"[^\"]*\"|(\\b[eE]'(?:[^'\\\\]++|\\\\.|'')*+'?|(?:'[^']*+'?)++|(\\$[a-zA-Z_]*\\$).*?(?:\\2|\\z))");

    private static final int LENGTH_MAX = 4000;
    private static final int COMPLETE_AFTER_MILLIS = 500;

    private final Consumer<Statement> listener;
    private final OnDemandTimer timer = new OnDemandTimer(
            CompletableFuture.delayedExecutor(COMPLETE_AFTER_MILLIS, TimeUnit.MILLISECONDS, Tasks.VIRTUAL), this::poll);
    private @Nullable Statement current;
    private boolean hasGrown;

    /** @param text without its string literals */
    record Statement(String user, String millis, String text) {}

    SlowStatements(Consumer<Statement> listener) {
        this.listener = listener;
    }

    /** Passes them to the telemetry of the application that has this resource. */
    public static SlowStatements recordedFor(ResourceId resource, ComponentServices services) {
        return new SlowStatements(slow -> services.find(Telemetry.class)
                .ifPresent(telemetry -> telemetry.warning(
                        resource,
                        "postgres",
                        "Slow statement, " + slow.millis + " ms: " + slow.text,
                        Map.of(
                                "meridian.resource",
                                resource.toString(),
                                "db.user",
                                slow.user,
                                "duration_ms",
                                slow.millis))));
    }

    synchronized void accept(String line) {
        if (current != null && line.startsWith("\t")) {
            current = new Statement(current.user, current.millis, current.text + "\n" + line.substring(1));
        } else {
            finish();
            Matcher found = FIRST_LINE.matcher(line);
            if (found.matches()) {
                current = new Statement(found.group(1), found.group(2), found.group(3));
                timer.start();
            }
        }
        hasGrown = true;
        // After a line that was cut off it is unknown what is within quotes.
        if (current != null
                && (current.text.length() > LENGTH_MAX || line.length() >= Supervisor.LOG_LINE_LENGTH_MAX)) {
            finish();
        }
    }

    private synchronized boolean poll() {
        if (!hasGrown) {
            finish();
        }
        hasGrown = false;
        return current != null;
    }

    private void finish() {
        if (current != null) {
            listener.accept(new Statement(
                    current.user,
                    current.millis,
                    LITERAL.matcher(current.text)
                            .replaceAll(found -> found.group(1) == null ? "$0" : "?")
                            .strip()));
            current = null;
        }
    }
}
