package meridian.autoscale;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.access.Access;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.autoscale.policy.Policy;
import meridian.autoscale.process.InstanceLogs;
import meridian.autoscale.spec.FileErrors;
import meridian.autoscale.spec.ProcessSpec;
import meridian.autoscale.spec.Target;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.Rpc;
import meridian.cluster.Table;
import meridian.component.Formats;
import meridian.component.NodeContext;
import meridian.component.UserApi;
import meridian.component.application.Quota;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;

/** Authorizes and executes the calls of {@link ScaleApi}. */
final class ScaleOperations {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final ScaleState state;
    private final InstanceLogs logs;
    private final Controllers controllers;
    private final int targetsMax;
    private final Rpc<Boolean, Abilities> abilities;

    private record Abilities(boolean processes, Set<String> endpoints) {}

    ScaleOperations(Resources resources, Controllers controllers, AutoscaleConfig config) {
        this.node = resources.node();
        this.state = resources.state();
        this.logs = resources.agent().logs();
        this.controllers = controllers;
        this.targetsMax = config.targetsMax();
        this.abilities = node.cluster()
                .rpc(
                        Rpc.Spec.of("autoscale-abilities", Boolean.class, Abilities.class),
                        _ -> new Abilities(
                                config.process().enabled(),
                                resources.endpoints().names()));
    }

    UserApi register() {
        UserApi api = new UserApi(node, Permissions.SCALE);
        api.audited(ScaleApi.APPLY, this::apply);
        api.read(
                ScaleApi.CHECK,
                (request, declared) -> InvalidConfigException.collect(
                        () -> check(request, declared.text(), Set.of(declared.account()))));
        api.audited(ScaleApi.SET, this::set);
        api.audited(
                ScaleApi.PAUSE,
                (request, selection) -> change(request, selection, (_, _, pool) -> pool.withPaused(true)));
        api.audited(
                ScaleApi.RESUME,
                (request, selection) -> change(request, selection, (_, _, pool) -> pool.withPaused(false)));
        api.audited(ScaleApi.DELETE, this::delete);
        api.read(ScaleApi.LIST, (request, _) -> list(request));
        api.read(ScaleApi.SHOW, this::show);
        Quota.serve(
                api,
                ScaleApi.QUOTA,
                () -> new Quota("autoscale.targets-max", targetsMax, state.all().size()));
        // A process's environment may contain secrets.
        api.read(
                ScaleApi.FILE,
                (request, name) ->
                        find(request, Action.ADMIN, name).definition().text());
        api.read(ScaleApi.LOGS, this::logs);
        return api;
    }

    private ScaleState.Entry find(UserApi.Request request, Action action, String name) {
        request.require(Permissions.SCALE, action, name);
        return state.find(name).orElseThrow(() -> new Refusal("There is no target \"" + name + "\"."));
    }

    private static List<String> regions(ScaleState.Entry entry, ScaleApi.Selection selection) {
        String region = selection.region();
        if (region != null && !entry.regions().contains(region)) {
            throw new Refusal("Target \"" + entry.name() + "\" runs only in " + Formats.list(entry.regions()) + ".");
        }
        return region == null ? entry.regions() : List.of(region);
    }

    /** @param newUsers those that will be created before the target */
    private ScaleState.Entry check(UserApi.Request request, String text, Set<String> newUsers) {
        request.require(
                "",
                Optional.of("Permission denied: a role must grant `write NAME --on scale`.")
                        .filter(_ -> !request.user().hasAny(Permissions.SCALE)));
        Target target = Target.parse(text);
        String name = target.name();
        request.require(name, Permissions.denial(request.user(), target));
        Optional<ScaleState.Entry> old = state.find(name);
        List<String> regions = target.regions().isEmpty()
                ? old.map(ScaleState.Entry::regions)
                        .orElse(List.of(node.cluster().self().region()))
                : target.regions();
        FileErrors errors = new FileErrors(text);
        regions.forEach(region -> checkRegion(target, region, errors));
        errors.require(
                old.stream()
                        .allMatch(each -> each.target()
                                .workload()
                                .driver()
                                .equals(target.workload().driver())),
                target.workload().driver(),
                "the driver cannot be changed; delete the target first");

        String user = target.workload() instanceof ProcessSpec process ? process.account() : null;
        if (user != null) {
            Access access = node.access().state();
            errors.require(
                    !access.enabled()
                            || newUsers.contains(user)
                            || access.user(user).isPresent(),
                    "process.account",
                    "there is no user " + user);
        }
        checkOthers(target, errors);
        errors.throwIfAny();
        return new ScaleState.Entry(new ScaleState.Definition(text, request.owner(), regions), target);
    }

    private ScaleApi.Applied apply(UserApi.Request request, String text) {
        ScaleState.Entry entry = check(request, text, Set.of());
        boolean created = state.find(entry.name()).isEmpty();
        boolean paused = node.state().transact(txn -> {
            txn.scan(KeyRange.prefix(Bytes.utf8(ScaleState.TARGETS)), Integer.MAX_VALUE);
            FileErrors errors = new FileErrors(text);
            errors.require(
                    state.all().size() < targetsMax || state.find(entry.name()).isPresent(),
                    "name",
                    "the cluster has reached autoscale.targets-max (" + targetsMax + ")");
            checkOthers(entry.target(), errors);
            errors.throwIfAny();
            return save(txn, entry);
        });
        controllers.wake(entry);
        return new ScaleApi.Applied(entry.name(), entry.regions(), created, paused);
    }

    /** Returns whether it stays paused in a region. */
    private boolean save(Table.Txn txn, ScaleState.Entry entry) {
        deleteRegions(txn, entry.name(), entry.regions());
        state.definition(entry.name()).put(txn, entry.definition());
        boolean paused = false;
        for (String region : entry.regions()) {
            ScaleState.Rows rows = state.rows(entry.name(), region);
            paused |= rows.save(txn, rows.pool.get(txn).orElse(Pool.NEW)).paused();
        }
        return paused;
    }

    private void deleteRegions(Table.Txn txn, String name, List<String> kept) {
        state.definition(name).get(txn).stream()
                .flatMap(old -> old.regions().stream())
                .filter(region -> !kept.contains(region))
                .forEach(region -> state.rows(name, region).delete(txn));
    }

    /** A region that does not respond is not checked: its outage must not block changes for the others. */
    private void checkRegion(Target target, String region, FileErrors errors) {
        Set<NodeId> members = node.cluster().nodes(each -> each.site().region().equals(region));
        errors.require(!members.isEmpty(), "regions", "the cluster has no node in " + region);
        Map<NodeId, Abilities> known =
                abilities.callEach(members, true, TIMEOUT).join();
        errors.require(
                !(target.workload() instanceof ProcessSpec)
                        || known.isEmpty()
                        || known.values().stream().anyMatch(Abilities::processes),
                "process",
                "no node in " + region + " has autoscale.process.enabled");
        for (Permission needed : Permissions.of(target)) {
            String endpoint = needed.name().toUtf8();
            List<String> lacking = known.entrySet().stream()
                    .filter(each -> needed.kind().equals(Permissions.ENDPOINT)
                            && !each.getValue().endpoints.contains(endpoint))
                    .map(each -> each.getKey().name())
                    .toList();
            errors.require(
                    lacking.isEmpty(),
                    (needed.action() == Action.READ
                                    ? "signals.promql"
                                    : target.workload().driver()) + ".endpoint",
                    "autoscale.endpoints." + endpoint + " is not configured on " + Formats.list(lacking));
        }
    }

    private void checkOthers(Target target, FileErrors errors) {
        List<ScaleState.Entry> others = state.all().stream()
                .filter(each -> !each.name().equals(target.name()))
                .toList();

        errors.require(
                target.exclusiveResource().isEmpty()
                        || others.stream()
                                .noneMatch(each ->
                                        each.target().exclusiveResource().equals(target.exclusiveResource())),
                target.workload().driver(),
                "another target scales it already");
    }

    private boolean set(UserApi.Request request, ScaleApi.Resize resize) {
        Policy policy =
                find(request, Action.WRITE, resize.selection().name()).target().policy();
        if (resize.size() < policy.min() || resize.size() > policy.max()) {
            throw new Refusal("The size must be from " + policy.min() + " to " + policy.max()
                    + "; change min or max in the file first.");
        }
        String reason = "set by " + (request.owner().isEmpty() ? "a user" : request.owner());
        return change(
                request,
                resize.selection(),
                (txn, rows, pool) -> rows.record(
                        txn,
                        pool.withPaused(true),
                        new ScaleApi.Decision(
                                node.environment().clock().unixMillis(),
                                node.cluster().self().node().name(),
                                Objects.requireNonNullElse(pool.desired(), 0),
                                resize.size(),
                                reason,
                                List.of(),
                                0,
                                0)));
    }

    private interface Change {
        Pool apply(Table.Txn txn, ScaleState.Rows rows, Pool pool);
    }

    private boolean change(UserApi.Request request, ScaleApi.Selection selection, Change change) {
        ScaleState.Entry entry = find(request, Action.WRITE, selection.name());
        Permissions.ownerDenial(node, entry).ifPresent(reason -> {
            throw new Refusal("Target \"" + entry.name() + "\" is not scaled: " + reason);
        });
        if (node.cluster()
                .nodes(each -> regions(entry, selection).contains(each.site().region()))
                .isEmpty()) {
            throw new Refusal("The cluster has no node in " + Formats.list(regions(entry, selection))
                    + "; apply the file with other regions.");
        }
        node.state().update(txn -> {
            if (!state.definition(entry.name()).get(txn).equals(Optional.of(entry.definition()))) {
                throw new Refusal("Target \"" + entry.name() + "\" was changed meanwhile; try again.");
            }
            for (String region : regions(entry, selection)) {
                ScaleState.Rows rows = state.rows(entry.name(), region);
                rows.save(txn, change.apply(txn, rows, rows.pool.get(txn).orElse(Pool.NEW)));
            }
        });
        controllers.wake(entry);
        return true;
    }

    private boolean delete(UserApi.Request request, String name) {
        find(request, Action.ADMIN, name);
        node.state().update(txn -> {
            deleteRegions(txn, name, List.of());
            state.definition(name).delete(txn);
        });
        return true;
    }

    private ScaleApi.Status[] list(UserApi.Request request) {
        List<Supplier<ScaleApi.Status>> requested = new ArrayList<>();
        for (ScaleState.Entry entry : state.all()) {
            if (request.may(Permissions.SCALE, Action.READ, entry.name())) {
                entry.regions().forEach(region -> {
                    CompletableFuture<ScaleApi.Live> live = controllers.live(entry.name(), region, false);
                    requested.add(() -> status(entry.target(), region, live.join()));
                });
            }
        }
        return requested.stream().map(Supplier::get).toArray(ScaleApi.Status[]::new);
    }

    private ScaleApi.Details[] show(UserApi.Request request, ScaleApi.Selection selection) {
        ScaleState.Entry entry = find(request, Action.READ, selection.name());
        return regions(entry, selection).stream()
                .map(region -> {
                    ScaleApi.Live live =
                            controllers.live(entry.name(), region, true).join();
                    return new ScaleApi.Details(
                            status(entry.target(), region, live),
                            entry.definition().owner(),
                            live,
                            state.rows(entry.name(), region).decisions());
                })
                .toArray(ScaleApi.Details[]::new);
    }

    private ScaleApi.Status status(Target target, String region, ScaleApi.Live live) {
        Pool pool = state.rows(target.name(), region).pool.get().orElse(Pool.NEW);
        return new ScaleApi.Status(
                target.name(),
                region,
                target.workload().driver(),
                target.policy().min(),
                target.policy().max(),
                pool.desired(),
                live.ready(),
                live.condition().state(),
                live.condition().reason(),
                pool.controller());
    }

    private String[] logs(UserApi.Request request, ScaleApi.Tail tail) {
        if (!(find(request, Action.READ, tail.name()).target().workload() instanceof ProcessSpec)) {
            throw new Refusal("Only the process driver keeps logs.");
        }
        return logs.read(tail.name(), tail.lines()).toArray(String[]::new);
    }
}
