package meridian.postgres.backup;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import meridian.base.Environment;
import meridian.postgres.server.DataDirectory;

/**
 * Archives the files that PostgreSQL has marked as ready, in place of an {@code archive_command}. A standby keeps each file until it is
 * in the archive, so a failover leaves no gap.
 */
public final class WalArchiver {
    private static final String READY = ".ready";
    private static final Pattern NEEDED = Pattern.compile("\\p{XDigit}{24}|\\p{XDigit}{8}\\.history");

    /** Then a standby uploads a file itself: the primary may never have had it. */
    private static final Duration STANDBY_DELAY = Duration.ofMinutes(1);

    private static final int FILE_BYTES_MAX = 17 << 20;

    private final DataDirectory data;
    private final Environment machine;
    private final Map<String, Long> firstSeen = new ConcurrentHashMap<>();

    public WalArchiver(DataDirectory data, Environment machine) {
        this.data = data;
        this.machine = machine;
    }

    /** The age of the oldest file that is not archived. */
    public Duration delay() {
        return firstSeen.values().stream()
                .map(machine.ticker()::since)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** @param archive empty if backups are off */
    public synchronized void run(Optional<Archive> archive, boolean primary) {
        List<String> files = machine.disk().list(data.walFolder().resolve("archive_status")).stream()
                .map(path -> String.valueOf(path.getFileName()))
                .filter(name -> name.endsWith(READY))
                .map(name -> name.replace(READY, ""))
                .toList();
        firstSeen.keySet().retainAll(Set.copyOf(files));
        files.forEach(file -> firstSeen.putIfAbsent(file, machine.ticker().nanos()));
        for (String file : files) {
            if (archive.isPresent() && isNeeded(file) && !archive.get().has(Archive.nameOf(file))) {
                if (!primary && delay().compareTo(STANDBY_DELAY) < 0) {
                    return;
                }
                archive.get()
                        .put(
                                Archive.nameOf(file),
                                data.shell()
                                        .pipeUnconfined(
                                                WalArchiver::read, "exec gzip -1 <\"$PGDATA/pg_wal/$1\"", file));
            }
            data.shell()
                    .runUnconfined(
                            "file=$PGDATA/pg_wal/archive_status/$1; exec mv \"$file.ready\" \"$file.done\"", file);
            firstSeen.remove(file);
        }
    }

    private static byte[] read(Process gzip) throws IOException {
        try (InputStream output = gzip.getInputStream()) {
            return output.readNBytes(FILE_BYTES_MAX);
        }
    }

    /** A timeline's last, partial segment is also the first of the next. An empty history is a placeholder. */
    private boolean isNeeded(String file) {
        return NEEDED.matcher(file).matches()
                && machine.disk()
                        .find(data.walFolder().resolve(file))
                        .filter(found -> found.size() > 0)
                        .isPresent();
    }
}
