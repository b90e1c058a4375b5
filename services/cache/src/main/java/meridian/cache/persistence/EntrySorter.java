package meridian.cache.persistence;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Randomness;
import meridian.server.Refusal;

/** External merge sort of entries, by database and key. */
final class EntrySorter implements AutoCloseable {
    static final int RUN_BYTES = 16 << 20;

    private static final int ENTRY_OVERHEAD = 100;
    private static final Comparator<Entry> ORDER =
            Comparator.comparingInt(Entry::database).thenComparing(Entry::key);

    private final RecordFile prefix;
    private final Randomness randomness;
    private final LongPredicate hasDiskSpace;
    private final int runBytes;
    private final List<RecordFile> runs = new ArrayList<>();
    private final List<Entry> buffer = new ArrayList<>();
    private long buffered;
    private long count;

    private record Head(Entry entry, Iterator<Entry> rest) {}

    EntrySorter(RecordFile prefix, Randomness randomness, LongPredicate hasDiskSpace, int runBytes) {
        this.prefix = prefix;
        this.randomness = randomness;
        this.hasDiskSpace = hasDiskSpace;
        this.runBytes = runBytes;
    }

    void add(Entry entry) {
        buffer.add(entry);
        count++;
        buffered += ENTRY_OVERHEAD + entry.key().length() + entry.value().length();
        if (buffered > runBytes) {
            Refusal.unless(hasDiskSpace.test(buffered), REFUSED, "The disk has no space for sorting the cache's keys.");
            buffer.sort(ORDER);
            runs.add(prefix.withSuffix("." + runs.size()));
            try (RecordFile.Writer out = runs.getLast().create(randomness)) {
                buffer.forEach(each ->
                        out.write(each.write(new ByteWriter(ENTRY_OVERHEAD)).toArray()));
            }
            buffer.clear();
            buffered = 0;
        }
    }

    /** Returns their number. */
    long drainTo(Consumer<Entry> sorted) {
        Queue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::entry, ORDER));
        Consumer<Iterator<Entry>> advance = run -> {
            if (run.hasNext()) {
                heads.add(new Head(run.next(), run));
            }
        };
        buffer.sort(ORDER);
        advance.accept(buffer.iterator());
        runs.forEach(run -> advance.accept(Stream.generate(run.open()::next)
                .takeWhile(Optional::isPresent)
                .map(record -> Entry.read(new ByteReader(record.orElseThrow())))
                .iterator()));
        for (long left = count; left > 0; left--) {
            Refusal.unless(!heads.isEmpty(), REFUSED, "A temporary file with the cache's keys is corrupt.");
            Head least = heads.remove();
            sorted.accept(least.entry);
            advance.accept(least.rest);
        }
        return count;
    }

    @Override
    public void close() {
        runs.forEach(run -> run.disk().delete(run.path()));
    }
}
