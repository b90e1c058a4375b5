package meridian.component;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.Verdict;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers the comparisons of a component's replicas, for its status and its metrics. */
final class VerificationLog {
    private static final Logger LOG = LoggerFactory.getLogger(VerificationLog.class);

    /** A repair is reported this long, since its cause may be a failing machine. */
    private static final Duration REPORTED = Duration.ofHours(1);

    private final NodeContext node;
    private final Map<String, Long> verifiedMillis = new ConcurrentHashMap<>();
    private final Map<String, Long> outvotedMillis = new ConcurrentHashMap<>();
    private final Map<String, List<String>> undecided = new ConcurrentHashMap<>();

    VerificationLog(NodeContext node, String component) {
        this.node = node;
        node.metrics()
                .observe(() -> this)
                .gauge(
                        "meridian.replicas.diverged",
                        "Replicas on this node that differ from the others, or did within the last hour",
                        log -> log.problems().size(),
                        "component",
                        component);
    }

    /** @param name of what was compared, such as {@code space default} */
    void record(String name, Verdict verdict) {
        String self = node.links().self().name();
        if (verdict.differing().contains(self)) {
            LOG.error(
                    "The replicas of {} on {} differ from the others; those on {} agree",
                    name,
                    verdict.differing(),
                    verdict.agreeing());
        }
        if (verdict.outvotes(self)) {
            outvotedMillis.put(name, now());
        }
        if (!verdict.agreeing().isEmpty()) {
            undecided.remove(name);
            if (verdict.agreeing().contains(self)) {
                verifiedMillis.put(name, now());
            }
        } else if (!verdict.differing().isEmpty()) {
            undecided.put(name, verdict.differing());
        }
    }

    /** @param names of all replicas on this node; others are forgotten
     */
    ComponentStatus describe(ComponentStatus status, Set<String> names) {
        verifiedMillis.keySet().retainAll(names);
        undecided.keySet().retainAll(names);
        long oldest = names.stream()
                .mapToLong(name -> verifiedMillis.getOrDefault(name, 0L))
                .min()
                .orElse(0);
        boolean shown = status.state() == ComponentStatus.State.READY && !names.isEmpty();
        return new ComponentStatus(
                status.state(),
                status.summary() + (shown ? "; " + Formats.verified(oldest) : ""),
                Stream.concat(status.problems().stream(), problems().stream()).toList(),
                status.details());
    }

    private List<Problem> problems() {
        outvotedMillis.values().removeIf(millis -> now() - millis > REPORTED.toMillis());
        List<Problem> problems = new ArrayList<>();
        undecided.forEach((name, nodes) -> problems.add(Problem.critical(
                "The replicas of " + name + " on " + Formats.list(nodes) + " differ",
                "No majority agrees, so none is rebuilt. Start the missing voters, or restore a backup.")));
        outvotedMillis
                .keySet()
                .forEach(
                        name -> problems.add(
                                Problem.warning(
                                        "The replica of " + name + " on "
                                                + node.links().self() + " differed from the others",
                                        "It is rebuilt from the majority. Clients may have read wrong data from it. Check the machine's memory and disk.")));
        return problems;
    }

    private long now() {
        return node.environment().clock().unixMillis();
    }
}
