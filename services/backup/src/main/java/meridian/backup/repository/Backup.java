package meridian.backup.repository;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** A backup in a listing. Its name is its start time and its node. */
public record Backup(String name, Kind kind) {
    static final String NAME = "\\d{8}T\\d{6}\\.\\d{3}Z-[^/]+";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Given by the name of the file that is written last. */
    public enum Kind {
        COMPLETE("manifest"),
        /** A component failed. */
        PARTIAL("manifest-partial");

        final String file;

        Kind(String file) {
            this.file = file;
        }
    }

    public static String name(Instant time, String node) {
        return TIME.format(time) + "-" + node;
    }

    public Instant time() {
        return TIME.parse(name.substring(0, name.indexOf('-')), Instant::from);
    }

    public boolean isComplete() {
        return kind != Kind.PARTIAL;
    }

    String file() {
        return name + "/" + kind.file;
    }
}
