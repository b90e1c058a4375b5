package meridian.node.application;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.cluster.JsonRow;
import meridian.component.Formats;
import meridian.component.NodeContext;
import meridian.component.api.Api;
import meridian.component.api.ClusterLocks;
import meridian.component.api.Declaration;
import meridian.component.api.Endpoints;
import meridian.component.api.Request;
import meridian.node.NodeConfig;
import meridian.node.application.ApplicationApi.Application;
import meridian.node.application.ApplicationApi.Run;
import meridian.node.application.ApplicationApi.State;
import meridian.server.Refusal;
import meridian.server.Tasks;

/**
 * Serves {@link ApplicationApi}.
 *
 * <p>The node that receives {@code apply} takes the application's lock, plans all changes, and responds. It then executes them in the
 * background, and stores its progress, which any node can report. If that node fails, the run ends; each step is either complete or is
 * found again by the next run.
 */
public final class Applications implements AutoCloseable {
    /** The prefix of its system state. */
    public static final String NAME = "applications";

    private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(2);
    private static final int RUNS_KEPT = 10;
    private static final String CONTINUE = " Run apply again to continue.";

    private final NodeContext node;
    private final PortCheck ports;
    private final JsonRow<Application[]> row;
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Tasks.virtualThreads("apply-"));

    /** @param action receives the consumer of what it is waiting for */
    private record Step(String done, String failed, Consumer<Consumer<String>> action) {}

    public Applications(NodeContext node, NodeConfig config) {
        this.node = node;
        this.ports = new PortCheck(node, config);
        node.api().checkPortsWith((wanted, open) -> new DeclaredPorts(ports).add(wanted.path(), wanted, open));
        this.row = new JsonRow<>(node.state(), "all", Application[].class);
    }

    /** Call it after the components have started, since a plan needs their resources. */
    public Applications register() {
        Endpoints api = node.api().forRoot();
        api.read(ApplicationApi.LIST, (_, _) -> inventory().applications().toArray(Application[]::new));
        api.read(
                ApplicationApi.DIFF,
                (request, file) -> plan(request, parse(file.text(), false)).changes().stream()
                        .flatMap(ResourceChange::differences)
                        .toArray(ApplicationApi.Difference[]::new));
        api.audited(ApplicationApi.APPLY, this::apply);
        api.read(ApplicationApi.RUNS, (_, name) -> runs(name));
        api.read(
                ApplicationApi.EXPORT,
                (_, wanted) -> new ApplicationApi.File(new Export(node, inventory(), wanted).text()));
        api.read(ApplicationApi.ACCOUNT, (_, name) -> {
            if (inventory().find(name).isEmpty()) {
                throw Refusal.notFound("application", name);
            }
            AccountResource.requireNoOtherPermissions(node.access().state(), name);
            return new ApplicationApi.Account(
                    AccountResource.accountOf(name), node.access().state().enabled());
        });
        return this;
    }

    private Inventory inventory() {
        return Inventory.of(row.get());
    }

    private ApplicationFile parse(String text, boolean singleNode) {
        return new ApplicationFile(
                text, node.report().components(), Declaration.awaitSites(node.cluster()), singleNode);
    }

    private ApplyPlan plan(Request request, ApplicationFile file) {
        return new ApplyPlan(file, node, request, inventory(), new DeclaredPorts(ports));
    }

    private ApplicationApi.Started apply(Request request, ApplicationApi.Apply options) {
        ApplicationFile file = parse(options.text(), options.dev());
        String name = file.hasValidName() ? file.name() : "";
        request.requireRoot(name);
        ClusterLocks.Lock lock = node.api().locks().acquire("application \"" + name + "\"", LOCK_TIMEOUT);
        boolean started = false;
        try {
            node.state().catchUp();
            ApplyPlan plan = plan(request, file);
            List<Step> steps = steps(plan, request, options);
            // Claimed before they are created and released after they are deleted, so that an interruption leaves no
            // orphan.
            change(plan.application(), Set::addAll);
            Run run = new Run(Long.toString(lock.id()), node.locality().id(), State.RUNNING, 0, steps.size(), "");
            save(name, run);
            var _ = Tasks.run(() -> execute(name, run, steps, lock), threads);
            started = true;
            return new ApplicationApi.Started(
                    name, run.id(), steps.stream().map(Step::done).toList());
        } finally {
            if (!started) {
                lock.close();
            }
        }
    }

    private List<Step> steps(ApplyPlan plan, Request request, ApplicationApi.Apply options) {
        List<String> differing = plan.changes().stream()
                .filter(change -> change.adopts() && change.isNeeded())
                .map(ResourceChange::label)
                .toList();
        Refusal.unless(
                differing.isEmpty() || options.overwrite(),
                "The cluster already has " + Formats.list(differing)
                        + " with other settings. See them with diff, then correct the file or add --overwrite. Nothing was changed.");
        List<Step> steps = new ArrayList<>();
        for (ResourceChange<?> change : plan.changes()) {
            String label = change.label();
            if (change.deletesData() && !options.deleteData()) {
                steps.add(new Step(
                        "Kept " + label + ", which the file no longer has: --delete-data deletes it.", "", _ -> {}));
                continue;
            }
            if (change.adopts()) {
                steps.add(new Step("Adopted " + label + ".", "", _ -> {}));
            }
            if (change.isNeeded() || change.wanted().isEmpty()) {
                String verb = change.verb().word();
                steps.add(new Step(
                        verb + "d " + label + ".",
                        "Failed to " + verb.toLowerCase(Locale.ROOT) + " " + label + ": ",
                        waits -> {
                            change.execute(request, plan.application(), waits);
                            if (change.wanted().isEmpty()) {
                                change(plan.application().with(Set.of(change.id())), Set::removeAll);
                            }
                        }));
            }
        }
        return steps;
    }

    private void execute(String name, Run run, List<Step> steps, ClusterLocks.Lock lock) {
        try (lock) {
            for (int i = 0; i < steps.size(); i++) {
                int done = i;
                try {
                    lock.requireHeld();
                    steps.get(i).action.accept(activity -> save(name, run.with(State.RUNNING, done, activity)));
                } catch (RuntimeException e) {
                    Tasks.report(e);
                    save(
                            name,
                            run.with(
                                    State.FAILED,
                                    done,
                                    steps.get(i).failed + Api.errorOf(e).message() + CONTINUE));
                    return;
                }
                save(name, run.with(State.RUNNING, done + 1, ""));
            }
            save(name, run.with(State.SUCCEEDED, steps.size(), ""));
        }
    }

    private void change(Application application, BiConsumer<Set<String>, Set<String>> change) {
        node.state().update(txn -> row.put(txn, Inventory.of(row.get(txn)).changed(application, change)));
    }

    private JsonRow<Run[]> runsOf(String name) {
        return new JsonRow<>(node.state(), "runs/" + name, Run[].class);
    }

    private void save(String name, Run run) {
        node.state().update(txn -> {
            Stream<Run> others = runsOf(name).get(txn).stream()
                    .flatMap(Stream::of)
                    .filter(each -> !each.id().equals(run.id()));
            runsOf(name)
                    .put(
                            txn,
                            Stream.concat(Stream.of(run), others)
                                    .limit(RUNS_KEPT)
                                    .toArray(Run[]::new));
        });
    }

    private Run[] runs(String name) {
        Supplier<Stream<Run>> stored =
                () -> Stream.of(runsOf(name).get().orElseThrow(() -> Refusal.notFound("application", name)));
        Set<String> ended = stored.get()
                .filter(run -> run.state() == State.RUNNING
                        && !node.api().locks().isActive(run.node(), Long.parseLong(run.id())))
                .map(Run::id)
                .collect(Collectors.toSet());
        // A run stores its result before it releases its lock, and may have done both since the first read.
        node.state().catchUp();
        return stored.get()
                .map(run -> run.state() == State.RUNNING && ended.contains(run.id())
                        ? run.with(
                                State.FAILED, run.done(), "The run was interrupted on " + run.node() + "." + CONTINUE)
                        : run)
                .toArray(Run[]::new);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
