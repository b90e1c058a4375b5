package meridian.registry.check;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import meridian.cluster.Site;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Health;
import org.jspecify.annotations.Nullable;

/**
 * One run of a check. An instance that does not respond is probed from other nodes too, as in SWIM, and is critical only if
 * they do not reach it either. Confined to the runner's thread.
 */
final class ProbeRound {
    static final int CONFIRMERS = 2;

    /** The others begin before the first probe has timed out, so that a failure does not take two timeouts. */
    private static final Duration HEDGE_DELAY_MAX = Duration.ofMillis(500);

    private static final Duration RPC_ALLOWANCE = Duration.ofSeconds(1);

    private final CheckEnvironment node;
    private final Check check;
    private final List<Site> confirmers;
    private final CompletableFuture<Observation> verdict = new CompletableFuture<>();
    private @Nullable Observation own;
    private boolean asked;
    private boolean confirmed;
    private boolean incomplete;
    private int responses;
    private int errorsInRegion;

    ProbeRound(CheckEnvironment node, Check check, List<Site> confirmers) {
        this.node = node;
        this.check = check;
        this.confirmers = confirmers;
    }

    CompletableFuture<Observation> run(CompletableFuture<Observation> ownProbe) {
        node.schedule(
                Collections.min(
                        List.of(HEDGE_DELAY_MAX, check.definition().timeout().dividedBy(2))),
                this::askOthers);
        on(ownProbe.exceptionally(_ -> Observation.NONE), result -> {
            own = result;
            if (result.certainty() != Observation.Certainty.UNREACHABLE) {
                verdict.complete(result);
            }
            askOthers();
        });
        return verdict;
    }

    private void askOthers() {
        if (!asked && !verdict.isDone()) {
            asked = true;
            Duration timeout = check.definition().timeout().plus(RPC_ALLOWANCE);
            confirmers.forEach(
                    other -> on(node.observe(other.node(), check, timeout), result -> responded(other, result)));
        }
    }

    /** An error counts before this node's timeout only from the instance's region: elsewhere its address may be another's. */
    private void responded(Site observer, Observation result) {
        responses++;
        confirmed |= result.certainty() != Observation.Certainty.UNKNOWN;
        if (result.certainty() == Observation.Certainty.CONCLUSIVE
                && observer.region().equals(check.ref().node().datacenter())) {
            errorsInRegion++;
        }
        if (result.status() != Health.CRITICAL || errorsInRegion == CONFIRMERS) {
            verdict.complete(result);
        }
    }

    private void on(CompletableFuture<Observation> probe, Consumer<Observation> handler) {
        probe.whenComplete((result, failure) -> node.schedule(Duration.ZERO, () -> {
            if (failure == null) {
                handler.accept(result);
            } else {
                // The missing response may have been the one that saw the instance alive.
                incomplete = true;
                responses++;
            }
            if (own != null && responses >= confirmers.size()) {
                verdict.complete(confirmed && !incomplete ? own : Observation.NONE);
            }
        }));
    }
}
