package meridian.node.application;

import static meridian.server.Refusal.Code.CHANGED;
import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.access.Permission.Action;
import meridian.api.Api;
import meridian.api.ClusterLocks;
import meridian.api.Declaration;
import meridian.api.Denials;
import meridian.api.Endpoints;
import meridian.api.Releases;
import meridian.api.Request;
import meridian.base.Formats;
import meridian.cluster.JsonRow;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.SystemState;
import meridian.cluster.VoterPlacement;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.RunningComponent;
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
public final class Applications implements RunningComponent {
    /** The prefix of its system state. */
    public static final String NAME = "applications";

    private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PURGE_INTERVAL = Duration.ofMinutes(10);
    private static final String INVENTORY = "all";
    private static final int RUNS_KEPT = 10;

    private final NodeContext node;
    private final PortCheck ports;
    private final JsonRow<Application[]> row;
    private final DeletedApplications deleted;
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Tasks.virtualThreads("apply-"));

    /** The last step of an apply or a deletion, which is taken only if all others have succeeded. */
    private enum Ending {
        SAVES_RESULT,
        FORGETS_RUNS,
        FORGETS_APPLICATION
    }

    public Applications(NodeContext node, NodeConfig config) {
        this.node = node;
        this.ports = new PortCheck(node, config);
        node.api().checkPortsWith((wanted, open) -> new DeclaredPorts(ports).add(wanted.path(), wanted, open));
        this.row = inventoryRow(node.state());
        this.deleted = new DeletedApplications(node.state());
        node.api().findApplicationsWith(id -> inventory().otherOwner("", id));
    }

    private static JsonRow<Application[]> inventoryRow(SystemState state) {
        return new JsonRow<>(state, INVENTORY, Application[].class);
    }

    /** Returns whether this node's replica has the application. Any component may call it. */
    public static boolean exists(NodeContext node, String name) {
        return new Inventory(all(node)).find(name).isPresent();
    }

    /** Returns the applications in this node's replica. */
    public static List<Application> all(NodeContext node) {
        return Inventory.of(inventoryRow(new SystemState(node.group(), NAME)).get())
                .applications();
    }

    /** Returns the resources of one application; none if it does not exist. */
    public static List<ResourceId> resourcesOf(NodeContext node, String application) {
        return all(node).stream()
                .filter(each -> each.name().equals(application))
                .flatMap(each -> each.resources().stream())
                .toList();
    }

    /** Calls the listener soon, and after each change of {@link #all}. Returns the cancel action. */
    public static Runnable watch(NodeContext node, Runnable listener) {
        return new SystemState(node.group(), NAME).watch(INVENTORY, listener);
    }

    /** Call it after the components have started, since a plan needs their resources. */
    public Applications register() {
        node.api()
                .forAllUsers()
                .read(
                        ApplicationApi.LIST,
                        (request, _) -> inventory().applications().stream()
                                .filter(each -> request.may(Releases.PERMISSION, Action.READ, each.name())
                                        && !deleted.has(each.name()))
                                .toArray(Application[]::new));

        Endpoints deployers = node.api().forUsersOf(Releases.PERMISSION);
        deployers.read(ApplicationApi.DIFF, (request, file) -> {
            ApplicationFile parsed = parse(request, file.text(), false);
            deleted.requireNot(parsed.hasValidName() ? parsed.name() : "");
            ApplyPlan plan = plan(request, parsed);
            return Stream.concat(
                            plan.residency().differences(),
                            plan.changes().stream().flatMap(ResourceChange::differences))
                    .toArray(ApplicationApi.Difference[]::new);
        });
        deployers.audited(ApplicationApi.APPLY, this::apply);
        deployers.read(ApplicationApi.RUNS, (request, name) -> {
            request.require(Releases.PERMISSION, Action.READ, name);
            return runs(name);
        });
        deployers.read(ApplicationApi.RUN_OUTPUT, (request, wanted) -> {
            request.require(Releases.PERMISSION, Action.READ, wanted.name());
            Run run = Stream.of(runs(wanted.name()))
                    .filter(each -> each.id().equals(wanted.run()))
                    .findFirst()
                    .orElseThrow(() -> Refusal.notFound("run", wanted.run()));
            return node.api()
                    .releases()
                    .map(releases -> releases.showOutput(wanted.name(), run.activity()))
                    .orElse("");
        });
        deployers.read(ApplicationApi.EXPORT, (request, wanted) -> {
            request.require(Releases.PERMISSION, Action.WRITE, wanted.name());
            if (wanted.all() || inventory().find(wanted.name()).isEmpty()) {
                request.requireRoot(wanted.name());
            }
            return new ApplicationApi.File(new Export(node, inventory(), wanted).text());
        });

        Endpoints root = node.api().forRoot();
        root.audited(ApplicationApi.DELETE, (request, options) -> delete(request, options, () -> {}));
        root.audited(ApplicationApi.UNDELETE, this::undelete);
        root.read(ApplicationApi.DELETED, (_, _) -> deleted.all().toArray(ApplicationApi.Deleted[]::new));
        Duration kept = node.settings().keepDeleted();
        node.jobs()
                .onLeader(
                        "purge",
                        kept.isZero() || kept.compareTo(PURGE_INTERVAL) > 0 ? PURGE_INTERVAL : kept,
                        _ -> purgeExpired());
        root.audited(ApplicationApi.DEPLOYER, (request, name) -> {
            var _ = require(name);
            accounts().createDeployer(request, name);
            return new ApplicationApi.Account(
                    AccountResource.deployerOf(name), node.access().state().enabled());
        });
        root.read(ApplicationApi.ACCOUNT, (_, name) -> {
            var _ = require(name);
            AccountResource.requireNoOtherPermissions(node.access().state(), name);
            return new ApplicationApi.Account(
                    ApplicationFile.accountOf(name), node.access().state().enabled());
        });
        return this;
    }

    private Application require(String name) {
        deleted.requireNot(name);
        return find(name);
    }

    private Application find(String name) {
        return inventory().find(name).orElseThrow(() -> Refusal.notFound("application", name));
    }

    private AccountResource accounts() {
        return new AccountResource(node, new AccountKind(node.report().components(), List.of()));
    }

    private Inventory inventory() {
        return Inventory.of(row.get());
    }

    private ApplicationFile parse(Request request, String text, boolean singleNode) {
        ApplicationFile file = new ApplicationFile(
                text,
                node.report().components(),
                Declaration.awaitSites(node.cluster()),
                node.cluster().self().region(),
                inventory(),
                singleNode);
        String name = file.hasValidName() ? file.name() : "";
        request.require(Releases.PERMISSION, Action.WRITE, name);
        if (inventory().find(name).isEmpty()) {
            request.requireRoot(name);
        }
        return file;
    }

    private ApplyPlan plan(Request request, ApplicationFile file) {
        return new ApplyPlan(file, node, request, inventory(), new DeclaredPorts(ports));
    }

    private ApplicationApi.Started apply(Request request, ApplicationApi.Apply options) {
        ApplicationFile file = parse(request, options.text(), options.dev());
        return start(file.hasValidName() ? file.name() : "", Ending.SAVES_RESULT, () -> {
            deleted.requireNot(file.hasValidName() ? file.name() : "");
            ApplyPlan plan = plan(request, file);
            List<Step> steps = steps(plan, request, options);
            // Claimed before they are created and released after they are deleted, so that an interruption leaves no
            // orphan.
            change(plan.application(), Set::addAll);
            return steps;
        });
    }

    /** @param precondition runs with the application's lock */
    private ApplicationApi.Started delete(Request request, ApplicationApi.Delete options, Runnable precondition) {
        String name = options.name();
        request.require(name, Denials.ofOwner(request.user(), "deleting an application"));
        Refusal.unless(!options.keepData() || !options.purge(), INVALID, "--keep-data and --purge exclude each other.");
        Duration kept = node.settings().keepDeleted();
        boolean isFinal = options.purge() || options.keepData() || kept.isZero();
        return start(name, isFinal ? Ending.FORGETS_APPLICATION : Ending.FORGETS_RUNS, () -> {
            precondition.run();
            Deletion deletion = new Deletion(node, request, find(name));
            if (isFinal) {
                return deletion.erasing(options.keepData());
            }
            // A repeated deletion must not replace the file with that of what is left.
            DeletedApplications.Kept entry = deleted.row(name)
                    .get()
                    .orElseGet(() -> new DeletedApplications.Kept(
                            new Export(node, inventory(), new ApplicationApi.Export(name, false)).text(),
                            node.environment().clock().unixMillis() + kept.toMillis()));
            List<Step> steps = deletion.keepingUntil(entry.untilMillis());
            node.state().update(txn -> deleted.row(name).put(txn, entry));
            return steps;
        });
    }

    private ApplicationApi.Started undelete(Request request, String name) {
        request.require(name, Denials.ofOwner(request.user(), "bringing back an application"));
        return start(name, Ending.SAVES_RESULT, () -> {
            String text = deleted.row(name)
                    .get()
                    .orElseThrow(() -> Refusal.notFound("deleted application", name))
                    .file();
            ApplyPlan plan = plan(request, parse(request, text, false));
            List<Step> steps =
                    new ArrayList<>(steps(plan, request, new ApplicationApi.Apply(text, false, false, false)));
            steps.addAll(new Deletion(node, request, find(name)).resuming());
            // From here on it is an ordinary application, so it is not erased if a step fails.
            node.state().update(deleted.row(name)::delete);
            return steps;
        });
    }

    private void purgeExpired() {
        if (node.restore().isPending()) {
            return;
        }
        for (ApplicationApi.Deleted each : deleted.all()) {
            if (each.untilMillis() <= node.environment().clock().unixMillis()) {
                var _ = delete(
                        node.api().forwarded(Caller.NODE, "", "Applications/purge"),
                        new ApplicationApi.Delete(each.name(), false, true),
                        () -> Refusal.unless(deleted.all().contains(each), CHANGED, "It was brought back meanwhile."));
            }
        }
    }

    /** @param planner runs with the application's lock */
    private ApplicationApi.Started start(String name, Ending ending, Supplier<List<Step>> planner) {
        ClusterLocks.Lock lock = node.api().locks().acquire("application \"" + name + "\"", LOCK_TIMEOUT);
        boolean started = false;
        try {
            node.state().catchUp();
            List<Step> steps = planner.get();
            Run run = new Run(Long.toString(lock.id()), node.locality().id(), State.RUNNING, 0, steps.size(), "");
            save(name, run);
            var _ = Tasks.run(
                    () -> {
                        try (lock) {
                            execute(name, run, steps, lock).ifPresent(result -> {
                                switch (ending) {
                                    case SAVES_RESULT -> save(name, run.with(State.SUCCEEDED, steps.size(), result));
                                    case FORGETS_RUNS -> node.state().update(runsOf(name)::delete);
                                    case FORGETS_APPLICATION -> forget(name);
                                }
                            });
                        }
                    },
                    threads);
            started = true;
            return new ApplicationApi.Started(
                    name, run.id(), steps.stream().map(Step::done).toList(), ending != Ending.SAVES_RESULT);
        } finally {
            if (!started) {
                lock.close();
            }
        }
    }

    private void forget(String name) {
        node.state().update(txn -> {
            row.put(txn, Inventory.of(row.get(txn)).without(name));
            runsOf(name).delete(txn);
            deleted.row(name).delete(txn);
        });
        node.residencies().delete(ResourceType.APPLICATION.id(name));
    }

    private List<Step> steps(ApplyPlan plan, Request request, ApplicationApi.Apply options) {
        List<String> differing = plan.changes().stream()
                .filter(change -> change.adopts() && change.isNeeded())
                .map(ResourceChange::label)
                .toList();
        Refusal.unless(
                differing.isEmpty() || options.overwrite(),
                REFUSED,
                "The cluster already has " + Formats.list(differing)
                        + " with other settings. See them with diff, then correct the file or add --overwrite. Nothing was changed.");
        List<String> differences = plan.changes().stream()
                .flatMap(ResourceChange::differences)
                .filter(each -> !each.deletesData() || options.deleteData())
                .flatMap(ApplicationApi.Difference::lines)
                .toList();
        List<Step> steps = new ArrayList<>();
        if (plan.residency().isNeeded()) {
            steps.add(Step.of(
                    ApplicationApi.Verb.UPDATE,
                    plan.residency().label(),
                    _ -> plan.residency().apply()));
        }
        for (ResourceChange<?> change : plan.changes()) {
            String label = change.label();
            if (change.deletesData() && !options.deleteData()) {
                steps.add(Step.note("Kept " + label + ", which the file no longer has: --delete-data deletes it."));
                continue;
            }
            request.require(change.name(), change.denial(request.user()));
            request.require(change.name(), change.executionDenial(request.user()));
            if (change.adopts()) {
                steps.add(Step.note("Adopted " + label + "."));
            }
            if (change.isRelease()) {
                steps.add(new Step(
                        "",
                        UnaryOperator.identity(),
                        waits -> change.release(request, plan.application(), differences, waits)));
            } else if (change.isNeeded() || change.wanted().isEmpty()) {
                steps.add(Step.of(change.verb(), label, waits -> {
                    change.execute(request, plan.application(), waits);
                    if (change.wanted().isEmpty()) {
                        change(plan.application().with(Set.of(change.id())), Set::removeAll);
                    }
                }));
            }
        }
        return steps;
    }

    /** Returns the result, or nothing if a step has failed. */
    private Optional<String> execute(String name, Run run, List<Step> steps, ClusterLocks.Lock lock) {
        StringBuilder result = new StringBuilder();
        for (int i = 0; i < steps.size(); i++) {
            int done = i;
            try {
                lock.requireHeld();
                result.append(steps.get(i)
                        .action()
                        .apply(activity -> report(name, run.with(State.RUNNING, done, activity))));
            } catch (RuntimeException e) {
                if (threads.isShutdown()) {
                    // The node is stopping. Without a result, the run counts as interrupted.
                    return Optional.empty();
                }
                Tasks.report(e);
                save(
                        name,
                        run.with(
                                State.FAILED,
                                done,
                                steps.get(i).failed().apply(Api.errorOf(e).message())));
                return Optional.empty();
            }
            report(name, run.with(State.RUNNING, done + 1, ""));
        }
        return Optional.of(result.toString());
    }

    private void report(String name, Run progress) {
        try {
            save(name, progress);
        } catch (SystemState.Unavailable _) {
            // An election must not fail the run, and the next report replaces this one.
        }
    }

    private void change(Application application, BiConsumer<Set<ResourceId>, Set<ResourceId>> change) {
        Application ifNew = application.createdAt(node.environment().clock().unixMillis());
        node.state().update(txn -> row.put(txn, Inventory.of(row.get(txn)).changed(ifNew, change)));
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
                                State.FAILED, run.done(), ApplicationApi.INTERRUPTED + run.node() + "." + Step.CONTINUE)
                        : run)
                .toArray(Run[]::new);
    }

    /** Their data gains replicas by itself, but more instances cost memory, so those wait for an {@code apply}. */
    @Override
    public Optional<ComponentStatus> status() {
        List<Site> sites = Declaration.sites(node.cluster());
        if (sites.size() < VoterPlacement.DOMAINS) {
            return Optional.empty();
        }
        long behind = inventory().applications().stream()
                .filter(each -> each.growsWithCluster()
                        && !deleted.has(each.name())
                        && !each.survive().equals(Survival.REGION.word()))
                .filter(each -> ApplicationFile.bestSurvival(
                                each.home(),
                                node.residencies()
                                        .of(ResourceType.APPLICATION.id(each.name()))
                                        .allowed(sites))
                        == Survival.REGION)
                .count();
        if (behind == 0) {
            return Optional.empty();
        }
        return Optional.of(new ComponentStatus(ComponentStatus.State.READY, behind + " in one region")
                .with(Problem.warning(
                        "The services of " + Formats.count(behind, "application") + " cannot use the new regions yet",
                        "Apply their files again. `meridian app list` shows that they survive no region.")));
    }

    /** An application whose regions are gone moves to this one, and grows with the cluster from here. */
    @Override
    public List<String> continueAlone() {
        Site self = node.cluster().self();
        for (Application each : inventory().applications()) {
            if (node.residencies().of(ResourceType.APPLICATION.id(each.name())).allows(self)) {
                boolean grows = each.growsWithCluster() || !each.survive().equals(Survival.NONE.word());
                change(new Application(each.name(), self.region(), Survival.NONE, Set.of(), grows), Set::addAll);
            }
        }
        return List.of();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
