package meridian.access;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import meridian.base.Clock;
import meridian.base.Disk;
import meridian.base.JsonText;
import meridian.base.LineLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes an audit trail as JSON lines, asynchronously. Denials of unauthenticated clients go to a separate file: they
 * can cause any number of entries, which must not displace those of known users.
 */
public final class AuditLog implements AuditTrail, AutoCloseable {
    public static final String FILE = "audit.jsonl";
    public static final String UNAUTHENTICATED_FILE = "audit-strangers.jsonl";

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private final LineLog<Taken> users;
    private final LineLog<Taken> unauthenticated;
    private final AuditConfig config;
    private final Clock clock;

    private AuditLog(LineLog<Taken> users, LineLog<Taken> unauthenticated, AuditConfig config, Clock clock) {
        this.users = users;
        this.unauthenticated = unauthenticated;
        this.config = config;
        this.clock = clock;
    }

    private record Taken(long unixMillis, AuditEntry entry) {}

    public static AuditLog open(Path folder, AuditConfig config, Disk disk, Clock clock) {
        return new AuditLog(
                lines(folder.resolve(FILE), config, disk, clock),
                lines(folder.resolve(UNAUTHENTICATED_FILE), config, disk, clock),
                config,
                clock);
    }

    private static LineLog<Taken> lines(Path file, AuditConfig config, Disk disk, Clock clock) {
        return LineLog.open(
                file,
                new LineLog.Bounds(config.fileMax(), config.filesKept(), config.waitingMax()),
                disk,
                new Json(config, clock),
                e -> LOG.error("entries could not be written to the audit log {}", file, e));
    }

    @Override
    public void record(AuditEntry entry) {
        (entry.isUnauthenticated() ? unauthenticated : users).write(new Taken(clock.unixMillis(), entry));
    }

    @Override
    public boolean wantsWrites() {
        return config.writes();
    }

    private record Json(AuditConfig config, Clock clock) implements LineLog.Format<Taken> {
        @Override
        public void append(StringBuilder lines, Taken taken) {
            AuditEntry entry = taken.entry;
            lines.append("{\"time\":\"").append(time(taken.unixMillis)).append("\",\"user\":");
            JsonText.append(lines, entry.user());
            lines.append(",\"from\":");
            JsonText.append(lines, entry.from());
            lines.append(",\"action\":");
            JsonText.append(lines, entry.action());
            lines.append(",\"target\":");
            JsonText.append(lines, entry.target());
            lines.append(",\"outcome\":\"")
                    .append(entry.outcome().name().toLowerCase(Locale.ROOT))
                    .append("\",\"reason\":");
            JsonText.append(lines, entry.reason());
            lines.append("}\n");
        }

        @Override
        public void appendLost(StringBuilder lines, long missing) {
            lines.append("{\"time\":\"")
                    .append(time(clock.unixMillis()))
                    .append("\",\"lost\":")
                    .append(missing)
                    .append(",\"reason\":");
            JsonText.append(lines, config.waiting().exceeded(config.waitingMax() + missing));
            lines.append("}\n");
        }

        private static String time(long unixMillis) {
            return Instant.ofEpochMilli(unixMillis).toString();
        }
    }

    /** Flushes queued entries. */
    @Override
    public void close() {
        users.close();
        unauthenticated.close();
    }
}
