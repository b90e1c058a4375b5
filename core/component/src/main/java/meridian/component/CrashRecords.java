package meridian.component;

import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Disk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in which a node notes what it is starting. A file that is still there when the node starts again records a
 * crash. Each is empty, and has all in its name, so it is never incomplete. They are not synced: the kernel keeps them
 * when a process dies, and an item is not to blame for a power loss.
 */
final class CrashRecords {
    private static final Logger LOG = LoggerFactory.getLogger(CrashRecords.class);
    private static final Pattern NAME = Pattern.compile("([1-9])-(CLUSTER|NODE)-((?:[\\w.*+-]|%\\p{XDigit}{2})+)");

    private final Disk disk;
    private final Path folder;

    /** Counts how often in a row a node has crashed while it was starting an item. */
    record Crashes(int count, Quarantine.Scope scope) {}

    CrashRecords(Disk disk, Path folder) {
        this.disk = disk;
        this.folder = folder;
    }

    /** Returns the crashes of each item. */
    Map<String, Crashes> read() {
        Map<String, Crashes> all = new HashMap<>();
        for (Path file : disk.list(folder)) {
            Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                all.merge(
                        URLDecoder.decode(name.group(3), StandardCharsets.UTF_8),
                        new Crashes(Integer.parseInt(name.group(1)), Quarantine.Scope.valueOf(name.group(2))),
                        (one, other) -> one.count > other.count ? one : other);
            }
        }
        return all;
    }

    /** A full disk must not keep an item from starting, so a failure is only logged. */
    void write(String item, Crashes crashes) {
        try {
            disk.createFolders(folder);
            disk.create(folder.resolve(crashes.count + "-" + crashes.scope + "-" + encode(item)))
                    .close();
        } catch (UncheckedIOException e) {
            LOG.warn("Failed to note the start of {}: {}", item, e.getMessage());
        }
    }

    void delete(String item) {
        try {
            for (Path file : disk.list(folder)) {
                Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
                if (name.matches() && name.group(3).equals(encode(item))) {
                    disk.delete(file);
                }
            }
        } catch (UncheckedIOException e) {
            LOG.warn("Failed to delete the note of {}: {}", item, e.getMessage());
        }
    }

    private static String encode(String item) {
        return URLEncoder.encode(item, StandardCharsets.UTF_8);
    }
}
