package meridian.postgres.verify;

import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.Invariant;
import meridian.base.SystemErrors;

/**
 * Reads the files of a data directory while its server may be changing them. So each result is only a suspicion, which the caller has to
 * confirm. Files are named relative to the directory, such as {@code base/5/16384}.
 */
public record DataFiles(Path directory, Disk disk) {
    /** The groups are the database, the relation, the fork and the segment. */
    private static final Pattern RELATION =
            Pattern.compile("(?:global|base/(\\d{1,10}))/(\\d{1,10})(_[a-z]+)?(?:\\.(\\d{1,6}))?");

    private static final int PAGES_PER_SEGMENT = 1 << 17;
    private static final int PAGES_PER_READ = 128;
    private static final int FINDINGS_MAX = 1000;
    private static final int TRANSACTIONS_PER_BYTE = 4;
    private static final int TRANSACTIONS_PER_FILE = 1 << 20;

    /** Consecutive pages of a file. */
    public record Pages(String file, long first, long count) {
        @Override
        public String toString() {
            return "page " + first + " of " + file;
        }
    }

    /** The pages that are all zeros, and those that have a wrong checksum or cannot be read. */
    public record Scan(List<Pages> zero, List<Pages> invalid) {
        Scan and(Scan other) {
            return new Scan(
                    Stream.concat(zero.stream(), other.zero.stream()).toList(),
                    Stream.concat(invalid.stream(), other.invalid.stream()).toList());
        }
    }

    /** A relation, by the numbers in the name of its file. The database of a shared one is empty. */
    public record Relation(String database, String number) {
        public static Relation of(String file) {
            MatchResult name = parse(file);
            return new Relation(Objects.requireNonNullElse(name.group(1), ""), name.group(2));
        }
    }

    private static MatchResult parse(String file) {
        Matcher name = RELATION.matcher(file);
        Invariant.check(name.matches(), "%s is no relation's file", file);
        return name;
    }

    private static boolean isMainFork(String file) {
        return !file.contains("_");
    }

    /** Returns the files of the relations that are replicated, which unlogged and temporary ones are not. */
    private Map<String, Disk.Found> relations() {
        List<String> names = Stream.of("base", "global")
                .flatMap(folder -> disk.walk(directory.resolve(folder)).stream())
                .map(file -> directory.relativize(file).toString())
                .filter(RELATION.asMatchPredicate())
                .toList();
        Set<Relation> unlogged = names.stream()
                .filter(name -> name.endsWith("_init"))
                .map(Relation::of)
                .collect(Collectors.toSet());
        Map<String, Disk.Found> found = new HashMap<>();
        for (String name : names) {
            if (!unlogged.contains(Relation.of(name))) {
                disk.find(directory.resolve(name)).ifPresent(file -> found.put(name, file));
            }
        }
        return found;
    }

    /** Returns the number of pages in each file that has rows or index entries. */
    public Map<String, Long> sizes() {
        return relations().entrySet().stream()
                .filter(each -> isMainFork(each.getKey()))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().size() / Page.BYTES));
    }

    /**
     * Reads all pages, beginning with the files that have changed last.
     *
     * @param proceed gets the bytes read so far, may block, and returns false to end the scan early
     */
    public Scan scan(LongPredicate proceed) {
        Scan scan = new Scan(new ArrayList<>(), new ArrayList<>());
        List<Map.Entry<String, Disk.Found>> files = new ArrayList<>(relations().entrySet());
        files.sort(Map.Entry.comparingByValue(
                Comparator.comparing(Disk.Found::modified).reversed()));
        long bytes = 0;
        for (Map.Entry<String, Disk.Found> file : files) {
            for (long first = 0; first < file.getValue().size() / Page.BYTES; first += PAGES_PER_READ) {
                if (!proceed.test(bytes)) {
                    return scan;
                }
                bytes += (long) Page.BYTES * inspect(new Pages(file.getKey(), first, PAGES_PER_READ), scan);
            }
        }
        return scan;
    }

    /** Reads the pages beyond these earlier {@link #sizes}. */
    public Scan scanGrowth(Map<String, Long> before) {
        Scan scan = new Scan(new ArrayList<>(), new ArrayList<>());
        for (Pages grown : beyond(before)) {
            for (long done = 0; done < grown.count; done += PAGES_PER_READ) {
                inspect(new Pages(grown.file, grown.first + done, grown.count - done), scan);
            }
        }
        return scan;
    }

    private int inspect(Pages range, Scan scan) {
        List<Page> pages;
        try {
            pages = read(range);
        } catch (UncheckedIOException e) {
            if (!SystemErrors.isFailedRead(e)) {
                throw e;
            }
            if (scan.invalid.size() < FINDINGS_MAX) {
                scan.invalid.add(range);
            }
            return 0;
        }
        long block = firstBlock(range);
        for (int i = 0; i < pages.size(); i++) {
            boolean zero = pages.get(i).isZero();
            if (zero && isMainFork(range.file)) {
                add(scan.zero, range.file, range.first + i);
            } else if (!zero && !pages.get(i).hasValidChecksum(block + i)) {
                add(scan.invalid, range.file, range.first + i);
            }
        }
        return pages.size();
    }

    private static long firstBlock(Pages range) {
        String segment = parse(range.file).group(4);
        return range.first + (segment == null ? 0 : Long.parseLong(segment) * PAGES_PER_SEGMENT);
    }

    private static void add(List<Pages> found, String file, long page) {
        Pages last = found.isEmpty() ? null : found.getLast();
        if (last != null && last.file.equals(file) && last.first + last.count == page) {
            found.set(found.size() - 1, new Pages(file, last.first, last.count + 1));
        } else if (found.size() < FINDINGS_MAX) {
            found.add(new Pages(file, page, 1));
        }
    }

    /** Reads the beginning of a range. */
    private List<Page> read(Pages range) {
        return Page.split(
                read(range.file, range.first * Page.BYTES, (int) Math.min(range.count, PAGES_PER_READ) * Page.BYTES));
    }

    private byte[] read(String file, long offset, int length) {
        try {
            return disk.read(directory.resolve(file), offset, length);
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof NoSuchFileException) {
                return new byte[0];
            }
            throw e;
        }
    }

    /** Returns whether one of these pages has a wrong checksum or cannot be read now. */
    public boolean isInvalid(Pages range) {
        Scan scan = new Scan(new ArrayList<>(), new ArrayList<>());
        inspect(range, scan);
        return !scan.invalid.isEmpty();
    }

    /** Returns whether the first of these pages is missing or zero now. */
    public boolean lacks(Pages range) {
        return read(new Pages(range.file, range.first, 1)).stream().allMatch(Page::isZero);
    }

    /** Returns the pages beyond the end of each file in another replica, which has these {@link #sizes}. */
    public List<Pages> beyond(Map<String, Long> theirs) {
        List<Pages> tails = new ArrayList<>();
        sizes().forEach((file, size) -> {
            long end = theirs.getOrDefault(file, 0L);
            if (size > end) {
                tails.add(new Pages(file, end, size - end));
            }
        });
        return tails;
    }

    /** Returns from each range the first page that has had content since an LSN. */
    public List<Pages> withContentSince(long lsn, List<Pages> ranges) {
        List<Pages> found = new ArrayList<>();
        for (Pages range : ranges) {
            long block = firstBlock(range);
            List<Page> pages = read(range);
            IntStream.range(0, pages.size())
                    .filter(i ->
                            pages.get(i).hasContentSince(lsn) && pages.get(i).hasValidChecksum(block + i))
                    .findFirst()
                    .ifPresent(i -> add(found, range.file, range.first + i));
        }
        return found;
    }

    /** Counts the committed transactions before this one in each file of {@code pg_xact}. These files have no checksums. */
    public Map<String, Long> commitsBefore(int transaction) {
        Map<String, Long> counts = new TreeMap<>();
        for (Path path : disk.list(directory.resolve("pg_xact"))) {
            String name = String.valueOf(path.getFileName());
            if (name.matches("0[0-9A-F]{3}")) {
                // Transaction ids wrap around, so they compare by their difference.
                int wanted = Math.clamp(
                        transaction - Integer.parseInt(name, 16) * TRANSACTIONS_PER_FILE, 0, TRANSACTIONS_PER_FILE);
                String file = "pg_xact/" + name;
                counts.put(file, countCommits(read(file, 0, TRANSACTIONS_PER_FILE / TRANSACTIONS_PER_BYTE), wanted));
            }
        }
        return counts;
    }

    /** Each transaction has two bits, which are 01 if it has committed. */
    private static long countCommits(byte[] statuses, int transactions) {
        long commits = 0;
        for (int i = 0; i < statuses.length && i * TRANSACTIONS_PER_BYTE < transactions; i++) {
            int included = (1 << (2 * Math.min(TRANSACTIONS_PER_BYTE, transactions - i * TRANSACTIONS_PER_BYTE))) - 1;
            commits += Integer.bitCount(statuses[i] & ~(statuses[i] >> 1) & 0x55 & included);
        }
        return commits;
    }
}
