package meridian.kafka.repair;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Disk;

/** Reads Kafka's checkpoint files. They have a version, a count, and an offset in each further line. */
final class Checkpoint {
    /** Its keys are a topic and a partition, with a space between them. */
    static final Pattern OF_PARTITIONS = Pattern.compile("([\\w.-]+ \\d{1,9}) (\\d{1,18})");

    /** Its keys are leader epochs. */
    static final Pattern OF_EPOCHS = Pattern.compile("(\\d{1,9}) (\\d{1,18})");

    private Checkpoint() {}

    /** Returns the offsets by key, or nothing if the file is malformed. A missing file has no offsets. */
    static Optional<Map<String, Long>> read(Disk disk, Path file, Pattern format) {
        List<String> lines = disk.exists(file)
                ? new String(disk.read(file), StandardCharsets.ISO_8859_1)
                        .lines()
                        .toList()
                : List.of();
        if (lines.isEmpty()) {
            return Optional.of(Map.of());
        }
        if (lines.size() < 2 || !lines.subList(0, 2).equals(List.of("0", Integer.toString(lines.size() - 2)))) {
            return Optional.empty();
        }
        Map<String, Long> offsets = new HashMap<>();
        for (String line : lines.subList(2, lines.size())) {
            Matcher entry = format.matcher(line);
            if (!entry.matches()) {
                return Optional.empty();
            }
            offsets.put(entry.group(1), Long.parseLong(entry.group(2)));
        }
        return Optional.of(offsets);
    }

    /** Kafka halts if it cannot parse such a file, but can do without it. Returns whether it was deleted. */
    static boolean deleteIfMalformed(Disk disk, Path file, Pattern format) {
        boolean isMalformed = read(disk, file, format).isEmpty();
        if (isMalformed) {
            disk.delete(file);
        }
        return isMalformed;
    }
}
