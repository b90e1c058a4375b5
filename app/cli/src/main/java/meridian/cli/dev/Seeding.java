package meridian.cli.dev;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import meridian.component.AdminAuth;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.HealthCheck;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.config.Fields;
import meridian.spaces.OpenSpaces;

/**
 * The last component of a development node. It waits for the others and creates the initial data, and keeps
 * {@code /ready} false until then.
 */
final class Seeding implements Component<Boolean> {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Set<ComponentStatus.State> SERVING =
            Set.of(ComponentStatus.State.READY, ComponentStatus.State.SYNCING, ComponentStatus.State.DEGRADED);

    private final DevPlan plan;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    Seeding(DevPlan plan) {
        this.plan = plan;
    }

    /** Completes when all protocols are served and the initial data exists. */
    CompletableFuture<Boolean> done() {
        return done;
    }

    @Override
    public String name() {
        return "seeding";
    }

    @Override
    public String meaning() {
        return "The initial data of `meridian dev`.";
    }

    @Override
    public Boolean configure(Fields section) {
        return true;
    }

    @Override
    public RunningComponent start(Boolean config, NodeContext node) {
        node.services().offer(OpenSpaces.class, new OpenSpaces(node));
        Thread thread = Thread.ofVirtual().name(name()).start(() -> {
            try {
                seed(node);
                done.complete(true);
            } catch (RuntimeException e) {
                done.completeExceptionally(e);
            }
        });
        return new RunningComponent() {
            @Override
            public Optional<ComponentStatus> status() {
                return done.state() == Future.State.SUCCESS
                        ? Optional.empty()
                        : Optional.of(new ComponentStatus(ComponentStatus.State.STARTING, "creating the initial data"));
            }

            @Override
            public Map<String, AdminHandler> pagesByPath() {
                return Map.of("POST /reset", new AdminAuth(node).forUsers(_ -> reset(node)));
            }

            @Override
            public void close() {
                done.cancel(false);
                thread.interrupt();
            }
        };
    }

    /** Side by side, so that the slowest component delays no other. */
    private void seed(NodeContext node) {
        await(node, () -> new HealthCheck(node.store()).error().join());
        plan.served().stream()
                .gather(Gatherers.mapConcurrent(plan.served().size(), each -> {
                    await(node, () -> pending(node, each));
                    each.protocol().seed(node, each.listen().connectable(), plan.options());
                    return each;
                }))
                .forEach(_ -> {});
    }

    /** Deletes what clients have stored, and creates the initial data again. */
    private AdminResponse reset(NodeContext node) {
        Refusal.unless(!node.access().state().enabled(), REFUSED, "A reset needs access control to be off.");
        List<String> errors = plan.served().stream()
                .map(each -> Tasks.supply(() -> {
                            each.protocol().reset(node);
                            each.protocol().seed(node, each.listen().connectable(), plan.options());
                            return true;
                        })
                        .handle((_, error) ->
                                error == null ? "" : each.protocol().name() + ": " + Tasks.messageOf(error)))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .filter(error -> !error.isEmpty())
                .toList();
        Refusal.unless(errors.isEmpty(), REFUSED, "Failed to reset " + String.join("; ", errors));
        return AdminResponse.json(AdminResponse.OK, Map.of());
    }

    /** Why it is not served yet. */
    private static Optional<String> pending(NodeContext node, DevPlan.Served served) {
        ComponentStatus status = node.report().statuses().get(served.component().name());
        if (status == null
                || SERVING.contains(status.state())
                || (served.protocol().isLazyInDev() && status.state().isSettled())) {
            return Optional.empty();
        }
        String reason = served.protocol().name() + ": " + status.summary();
        if (status.state() == ComponentStatus.State.FAILED || status.state() == ComponentStatus.State.DISABLED) {
            throw new Refusal(REFUSED, "Failed to start " + reason);
        }
        return Optional.of(reason);
    }

    private void await(NodeContext node, Supplier<Optional<String>> pending) {
        long begin = node.environment().ticker().nanos();
        for (Optional<String> reason = pending.get(); reason.isPresent(); reason = pending.get()) {
            if (done.isDone() || node.environment().ticker().since(begin).compareTo(TIMEOUT) > 0) {
                throw new Refusal(REFUSED, "Not ready after " + TIMEOUT.toSeconds() + " s: " + reason.get());
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
