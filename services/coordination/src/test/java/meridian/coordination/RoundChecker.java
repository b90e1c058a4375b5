package meridian.coordination;

import static meridian.coordination.CoordinationFixture.bytes;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.coordination.Past.Life;
import meridian.coordination.RecipeNotes.Pass;
import meridian.store.KeyValue;

/**
 * Checks the results of one barrier's parties against its keys' history: every party that passed was in a full round
 * whose parties were present together, and none of them was reported as canceled.
 */
final class RoundChecker {
    private final Past past;
    private final int parties;
    private final Bytes record;
    private final List<Life> queue;
    private final List<Pass> passes;
    private final Set<Bytes> leavers;

    /** @param name of the barrier */
    RoundChecker(Past past, String name, int parties, RecipeNotes notes) {
        this.past = past;
        this.parties = parties;
        this.record = bytes(name + "/round");
        this.queue = past.lives(bytes(name + "/"), record);
        this.passes = List.copyOf(notes.passes);
        this.leavers = Set.copyOf(notes.leavers);
    }

    /** Throws on a violation. */
    void require() {
        Set<Pass> accounted = new HashSet<>();
        for (Round round : rounds()) {
            List<Pass> passed = passes.stream().filter(round::lets).toList();
            requireWasFull(round, passed);
            requireOrder(round, passed);
            accounted.addAll(passed);
        }
        passes.forEach(pass -> Past.require(accounted.contains(pass), "went through early: %s", pass));
    }

    /**
     * A complete round.
     *
     * @param members all parties that ever had a ticket after the previous round and up to this one's last
     * @param last its last ticket
     * @param written when it was recorded
     */
    private record Round(List<Life> members, long last, long written) {
        /** A party that passes leaves after its round was complete. */
        boolean lets(Pass pass) {
            return whole().anyMatch(life -> life.key().equals(pass.key()));
        }

        /** The parties present when it was recorded. */
        Stream<Life> whole() {
            return members.stream().filter(life -> life.end() > written);
        }
    }

    private List<Round> rounds() {
        List<Round> rounds = new ArrayList<>();
        long before = 0;
        for (Map.Entry<Long, Optional<KeyValue>> change : past.from(record, 0).entrySet()) {
            long last = lastIn(change.getValue().orElseThrow().value().toUtf8());
            Past.require(last >= before, "a round ended before the one before it: %d after %d", last, before);
            if (last > before) {
                rounds.add(new Round(membersBetween(before, last), last, change.getKey()));
                before = last;
            }
        }
        return rounds;
    }

    /** The record lists the tickets of the passed parties in order, each with a number after a colon. */
    private static long lastIn(String record) {
        String last = record.substring(record.lastIndexOf(' ') + 1);
        return Long.parseLong(last.split(":", 2)[0]);
    }

    private List<Life> membersBetween(long before, long last) {
        return queue.stream()
                .filter(life -> life.begin() > before && life.begin() <= last)
                .toList();
    }

    /** At some moment before it was recorded, all its parties were present, and no other members. */
    private void requireWasFull(Round round, List<Pass> passed) {
        List<Bytes> keys = passed.stream().map(Pass::key).toList();
        boolean full = LongStream.concat(
                        LongStream.of(round.last), round.members.stream().mapToLong(Life::end))
                .filter(revision -> round.last <= revision && revision < round.written)
                .mapToObj(revision -> standing(round, revision))
                .anyMatch(standing -> standing.size() == parties
                        && standing.containsAll(keys)
                        && standing.stream().noneMatch(leavers::contains));
        Past.require(
                full, "a round was complete without %d parties that stay: %s passed in %s", parties, passed, round);
    }

    private static Set<Bytes> standing(Round round, long revision) {
        Set<Bytes> keys = new HashSet<>();
        round.members.stream().filter(life -> life.isAliveAt(revision)).forEach(life -> keys.add(life.key()));
        return keys;
    }

    /** An earlier party has the smaller index, whenever it was notified. */
    private void requireOrder(Round round, List<Pass> passed) {
        List<Integer> arrivals = round.whole()
                .sorted(Comparator.comparingLong(Life::begin))
                .flatMap(life -> passed.stream().filter(pass -> pass.key().equals(life.key())))
                .map(Pass::arrival)
                .toList();
        boolean inOrder = IntStream.range(1, arrivals.size()).allMatch(i -> arrivals.get(i - 1) < arrivals.get(i));
        Past.require(
                inOrder && arrivals.stream().allMatch(it -> 0 <= it && it < parties),
                "the order of a round is wrong: %s in %s",
                passed,
                round);
    }
}
