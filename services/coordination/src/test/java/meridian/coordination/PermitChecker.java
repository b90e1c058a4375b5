package meridian.coordination;

import static meridian.coordination.CoordinationFixture.bytes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.coordination.Past.Life;
import meridian.coordination.RecipeNotes.Reported;

/**
 * Checks the results of one semaphore's users against its queue's history: for every grant, at some moment before the
 * response the entries up to and including it needed no more than the total.
 */
final class PermitChecker {
    private final Past past;
    private final Bytes permits;
    private final List<Life> queue;
    private final List<Reported> notified;
    private final Map<Bytes, Long> counts = new HashMap<>();

    /** @param name of the semaphore */
    PermitChecker(Past past, String name, List<Reported> notified) {
        this.past = past;
        this.permits = bytes(name + "/permits");
        this.queue = past.lives(bytes(name + "/"), permits);
        this.notified = List.copyOf(notified);
        queue.forEach(life -> counts.put(life.key(), Long.parseLong(life.value().toUtf8())));
        notified.forEach(hold -> counts.put(hold.key(), (long) hold.permits()));
    }

    /** Throws on a violation. */
    void require() {
        notified.forEach(hold -> {
            Past.require(past.reported(hold).isPresent(), "was told to hold what was not there: %s", hold);
            requireFitted(hold);
        });
    }

    /**
     * A holder's count is the one it was granted, whatever its key holds; without a response, the key's value counts.
     */
    private void requireFitted(Reported hold) {
        List<Life> upToIt =
                queue.stream().filter(life -> life.begin() <= hold.fence()).toList();
        boolean fitted = moments(hold, upToIt).anyMatch(revision -> held(upToIt, revision) <= permits(revision));
        Past.require(fitted, "more permits were held than there are: %s", hold);
    }

    /** Only at these moments can permits become available. */
    private LongStream moments(Reported hold, List<Life> upToIt) {
        Stream<Long> ends = upToIt.stream().map(Life::end);
        Stream<Long> numbers = past.from(permits, hold.fence()).keySet().stream();
        return Stream.of(Stream.of(hold.fence()), ends, numbers)
                .flatMap(it -> it)
                .filter(revision -> hold.fence() <= revision && revision <= hold.header())
                .mapToLong(it -> it);
    }

    private long held(List<Life> upToIt, long revision) {
        return upToIt.stream()
                .filter(life -> life.isAliveAt(revision))
                .mapToLong(life -> Objects.requireNonNull(counts.get(life.key())))
                .sum();
    }

    private long permits(long revision) {
        return past.at(permits, revision)
                .map(it -> Long.parseLong(it.value().toUtf8().split(" ", 2)[0]))
                .orElse(0L);
    }
}
