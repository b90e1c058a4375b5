package meridian.component;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.base.Verdict;
import meridian.cluster.Rpc;
import meridian.server.Refusal;
import meridian.store.log.FeatureLevel;
import meridian.store.state.StateChecksum;
import org.jspecify.annotations.Nullable;

/** Compares the replicas of a component's groups on a schedule, and tells each replica the result. See decision 61. */
public final class ReplicaVerifier {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The longest wait for the first comparison, and for another one after a difference. */
    private static final Duration SOON = Duration.ofMinutes(1);

    /** The pause after a pass is at least this multiple of the time for which its bytes use the whole rate. */
    private static final int REST = 50;

    private final NodeContext node;
    private final Groups groups;
    private final Schedule config;
    private final VerificationLog log;
    private final Rpc<Question, Answer> checksums;
    private final Rpc<Finding, Boolean> findings;
    private long dueNanos;

    /** @param every zero for never */
    public record Schedule(Duration every, long bytesPerSecond) {
        public static final Schedule NEVER = new Schedule(Duration.ZERO, 1);
    }

    /** The groups of which this node has a replica, by their numbers. */
    public interface Groups {
        List<Integer> numbers();

        /** Returns the group's name for messages, such as {@code space default}. */
        String name(int group);

        /** Compares the replicas if this node leads the group, usually with {@link #collect}. Blocks. */
        Optional<Finding> compare(int group, long bytesPerSecond) throws InterruptedException, ExecutionException;

        /** Returns the checksum that this replica computes for a request, or nothing if it has not received the request. */
        Optional<Future<StateChecksum>> checksum(int group, long request);

        /** Stops serving from this replica, and starts to replace its data. */
        void rebuild(int group, List<String> correctNodes);
    }

    /** @param bytes the amount that counts towards the rate */
    public record Finding(int group, Verdict verdict, long bytes) {}

    private record Question(int group, long request) {}

    /** @param checksum null while it is being computed */
    private record Answer(@Nullable StateChecksum checksum) {}

    public ReplicaVerifier(NodeContext node, String component, Schedule config, Groups groups) {
        this.node = node;
        this.groups = groups;
        this.config = config;
        this.log = new VerificationLog(node, component);
        this.dueNanos = nanosAfter(soon());
        this.checksums =
                node.cluster().rpc(Rpc.Spec.of(component + "-checksum", Question.class, Answer.class), this::answer);
        this.findings =
                node.cluster().rpc(Rpc.Spec.of(component + "-finding", Finding.class, Boolean.class), this::accept);
        if (config.every().isPositive()) {
            node.jobs().every("verify", soon().dividedBy(2), this::verifyIfDue);
        }
    }

    private Duration soon() {
        return Collections.min(List.of(SOON, config.every()));
    }

    private long nanosAfter(Duration pause) {
        return node.environment().ticker().nanos() + pause.toNanos();
    }

    private void verifyIfDue() throws InterruptedException, ExecutionException {
        if (node.environment().ticker().nanos() - dueNanos < 0
                || node.group().featureLevel() < FeatureLevel.CHECKSUMS) {
            return;
        }
        long bytes = 0;
        boolean differs = false;
        for (int group : groups.numbers()) {
            Optional<Finding> finding = groups.compare(group, config.bytesPerSecond());
            if (finding.isPresent()) {
                Verdict verdict = finding.get().verdict;
                findings.callEach(
                                Stream.concat(verdict.agreeing().stream(), verdict.differing().stream())
                                        .map(NodeId::new)
                                        .toList(),
                                finding.get(),
                                TIMEOUT)
                        .get();
                bytes += finding.get().bytes;
                differs |= !verdict.differing().isEmpty();
            }
        }
        Duration rest = Duration.ofSeconds(REST * bytes / config.bytesPerSecond());
        dueNanos = nanosAfter(Collections.max(List.of(rest, differs || bytes == 0 ? soon() : config.every())));
    }

    /** Waits for the checksums that were requested from the replicas. One that is down, or far behind, is left out. */
    public Finding collect(int group, long request, Collection<String> replicas, Collection<String> voters)
            throws InterruptedException, ExecutionException {
        Set<NodeId> waiting = replicas.stream().map(NodeId::new).collect(Collectors.toCollection(HashSet::new));
        Map<String, String> values = new HashMap<>();
        long bytes = 0;
        while (!waiting.isEmpty()) {
            Map<NodeId, Answer> answers = checksums
                    .callEach(waiting, new Question(group, request), TIMEOUT)
                    .get();
            waiting.retainAll(answers.keySet());
            for (Map.Entry<NodeId, Answer> each : answers.entrySet()) {
                if (each.getValue().checksum instanceof StateChecksum(String value, long read)) {
                    // Unreadable replicas do not agree with each other.
                    values.put(
                            each.getKey().name(),
                            value.isEmpty() ? each.getKey().name() : value);
                    bytes = Math.max(bytes, read);
                    waiting.remove(each.getKey());
                }
            }
        }
        Verdict verdict = Verdict.of(values, voters);
        boolean unreadable = verdict.agreeing().stream().anyMatch(name -> name.equals(values.get(name)));
        return new Finding(group, unreadable ? new Verdict(List.of(), verdict.agreeing()) : verdict, bytes);
    }

    private Answer answer(Question question) {
        Poll.until(
                TIMEOUT.dividedBy(2),
                () -> groups.checksum(question.group, question.request).isPresent());
        Future<StateChecksum> result = groups.checksum(question.group, question.request)
                .orElseThrow(() -> new Refusal(UNAVAILABLE, "It has not received the request."));
        boolean done = Poll.until(POLL_INTERVAL, result::isDone);
        Refusal.unless(!result.isCancelled(), REFUSED, "The request was canceled.");
        return new Answer(done ? result.resultNow() : null);
    }

    private boolean accept(Finding finding) {
        if (finding.verdict.outvotes(node.links().self().name())) {
            groups.rebuild(finding.group, finding.verdict.agreeing());
        }
        log.record(groups.name(finding.group), finding.verdict);
        return true;
    }

    /**
     * Adds the time of the oldest verification to a ready status, and the differences to any.
     *
     * @param hasData whether this node has data of a group
     */
    public ComponentStatus describe(ComponentStatus status, Predicate<Integer> hasData) {
        return log.describe(
                status,
                groups.numbers().stream().filter(hasData).map(groups::name).collect(Collectors.toSet()));
    }
}
