package meridian.chaos.load;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.testkit.History.Completion;
import meridian.testkit.History.Operation;
import meridian.testkit.KeyValueModel.Output;
import meridian.testkit.Linearizability;
import meridian.testkit.WitnessReplay;
import meridian.testkit.WitnessReplay.Witnessed;

/** Checker for single-key histories. */
final class KeyValueChecker {
    private final KeyValueEvidence evidence;
    private final List<Change> history;
    private final NodeId witness;

    /**
     * @param history all changes of the keys, in order
     * @param witness the node that reported them
     */
    KeyValueChecker(KeyValueEvidence evidence, List<Change> history, NodeId witness) {
        this.evidence = evidence;
        this.history = List.copyOf(history);
        this.witness = witness;
    }

    /** @param responsesMin the minimum of completed writes and of reads, or the run proves nothing */
    List<Finding> check(long responsesMin) {
        return List.of(
                Finding.of("enough puts and gets", () -> requireTraffic(responsesMin)),
                Finding.of("linearizable, by search", this::requireLinearizable),
                Finding.of("linearizable, by replay", this::requireReplay),
                Finding.of("acknowledged writes are present", this::requireAcknowledged),
                Finding.of("refused writes are absent", this::requireRefusedAbsent),
                Finding.of("no unexpected writes", this::requireNothingElse));
    }

    /** For stores without a change history. */
    List<Finding> checkResponses(long responsesMin) {
        return List.of(
                Finding.of("enough puts and gets", () -> requireTraffic(responsesMin)),
                Finding.of(
                        "linearizable, by search",
                        () -> Linearizability.requireByKey(
                                new WholeStore.OneKey(),
                                evidence.operations(),
                                question -> question.request().key(),
                                Comparator.<Operation<NumberedRequest, Output>>comparingLong(
                                                it -> revisionOf(it.input()))
                                        .thenComparing(it -> !changed(it)))));
    }

    private void requireTraffic(long responsesMin) {
        long writes = evidence.responded(true);
        long reads = evidence.responded(false);
        Finding.require(
                writes >= responsesMin && reads >= responsesMin,
                "only %d writes and %d reads completed, not %d each",
                writes,
                reads,
                responsesMin);
    }

    /** The change history is only a hint for the search order. */
    private void requireLinearizable() {
        Map<Integer, Integer> places = new HashMap<>();
        WitnessReplay.inOrder(witnessed())
                .forEach(it -> places.put(it.operation().number(), places.size()));
        Linearizability.requireByKey(
                new WholeStore.OneKey(),
                evidence.operations(),
                question -> question.request().key(),
                Comparator.comparingInt(it -> places.getOrDefault(it.number(), Integer.MAX_VALUE)));
    }

    private void requireReplay() {
        WitnessReplay.require(new WholeStore(), witnessed());
    }

    /** Writes of unknown outcome count as done if the history shows them. */
    private List<Witnessed<NumberedRequest, Output>> witnessed() {
        List<Witnessed<NumberedRequest, Output>> calls = new ArrayList<>();
        Map<Bytes, Change> puts = putsByValue();
        Map<Bytes, Deque<Change>> deletes = unclaimedDeletes();
        for (Operation<NumberedRequest, Output> operation : evidence.operations()) {
            NumberedRequest question = operation.input();
            if (operation.hasResponse()) {
                calls.add(new Witnessed<>(operation, revisionOf(question), changed(operation)));
            } else {
                Optional<Change> change = question.mayDelete()
                        // Deletes are indistinguishable: they are matched to the remaining ones in order.
                        ? Optional.ofNullable(
                                deletes.getOrDefault(question.request().key(), new ArrayDeque<>())
                                        .poll())
                        : question.value().map(puts::get);
                change.ifPresent(it -> calls.add(new Witnessed<>(operation, it.revision(), true)));
            }
        }
        return calls;
    }

    private void requireAcknowledged() {
        Map<Long, Change> byRevision = new HashMap<>();
        history.forEach(change -> byRevision.put(change.revision(), change));
        evidence.operations().stream().filter(KeyValueChecker::changed).forEach(operation -> {
            long revision = revisionOf(operation.input());
            Optional<Change> change = Optional.ofNullable(byRevision.get(revision));
            Finding.require(
                    change.filter(operation.input()::explains).isPresent(),
                    "was acknowledged at %d, where %s has %s: %s",
                    revision,
                    witness,
                    change,
                    operation);
        });
    }

    private void requireRefusedAbsent() {
        Map<Bytes, Change> puts = putsByValue();
        for (NumberedRequest question : evidence.refused()) {
            Optional<Change> change = question.value().map(puts::get);
            Finding.require(change.isEmpty(), "was refused, but was applied: %s by %s", change, question);
        }
    }

    /** Every change was requested, and is applied once. */
    private void requireNothingElse() {
        Set<Bytes> requested = new HashSet<>();
        evidence.operations().forEach(operation -> operation.input().value().ifPresent(requested::add));
        for (Change change : history) {
            Finding.require(
                    change.isDelete() || requested.remove(change.value()),
                    "was not requested, or was applied twice: %s",
                    change);
        }
        long deletesRequested = evidence.operations().stream()
                .filter(it -> it.input().mayDelete() && (changed(it) || !it.hasResponse()))
                .count();
        long deletes = history.stream().filter(Change::isDelete).count();
        Finding.require(
                deletes <= deletesRequested, "%d deletes were applied, %d were requested", deletes, deletesRequested);
    }

    private Map<Bytes, Change> putsByValue() {
        Map<Bytes, Change> puts = new HashMap<>();
        history.stream().filter(change -> !change.isDelete()).forEach(change -> puts.put(change.value(), change));
        return puts;
    }

    private Map<Bytes, Deque<Change>> unclaimedDeletes() {
        Set<Long> claimed = evidence.operations().stream()
                .filter(it -> it.input().mayDelete() && changed(it))
                .map(it -> revisionOf(it.input()))
                .collect(Collectors.toSet());
        Map<Bytes, Deque<Change>> deletes = new HashMap<>();
        history.stream()
                .filter(change -> change.isDelete() && !claimed.contains(change.revision()))
                .forEach(change -> deletes.computeIfAbsent(change.key(), _ -> new ArrayDeque<>())
                        .add(change));
        return deletes;
    }

    private long revisionOf(NumberedRequest responded) {
        return evidence.revisions().getOrDefault(responded.number(), 0L);
    }

    private static boolean changed(Operation<NumberedRequest, Output> operation) {
        return operation.input().mayWrite()
                && operation.ending() instanceof Completion.Responded<Output> responded
                && responded.output().equals(new Output.Changed(true));
    }
}
