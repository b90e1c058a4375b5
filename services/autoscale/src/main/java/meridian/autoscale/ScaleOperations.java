package meridian.autoscale;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.api.Change;
import meridian.api.Declaration;
import meridian.api.Denials;
import meridian.api.EmbeddedFile;
import meridian.api.Item;
import meridian.api.PlacementOptions;
import meridian.api.Quota;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.autoscale.policy.Policy;
import meridian.autoscale.spec.FileErrors;
import meridian.autoscale.spec.Target;
import meridian.autoscale.spec.Workload;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.Rpc;
import meridian.cluster.Table;
import meridian.cluster.VoterPlacement;
import meridian.component.NodeContext;
import meridian.run.GroupName;
import meridian.run.ProcessRuntime;
import meridian.run.ProcessTemplate;
import meridian.run.local.ProcessConfig;
import meridian.server.Refusal;
import meridian.server.config.ConfigFile;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;

/** Serves {@link TargetKind} and {@link ScaleApi}. */
final class ScaleOperations implements Resource<EmbeddedFile, ScaleApi.Regions> {
    private static final int LOG_LINES = 200;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final ScaleState state;
    private final ProcessRuntime runtime;
    private final Controllers controllers;
    private final int targetsMax;
    private final Rpc<Boolean, Abilities> abilities;

    private record Abilities(boolean processes, Set<String> endpoints) {}

    ScaleOperations(Resources resources, Controllers controllers, AutoscaleConfig config) {
        this.node = resources.node();
        this.state = resources.state();
        this.runtime = resources.runtime();
        this.controllers = controllers;
        this.targetsMax = config.targetsMax();
        this.abilities = node.cluster()
                .rpc(
                        Rpc.Spec.of("autoscale-abilities", Boolean.class, Abilities.class),
                        _ -> new Abilities(
                                config.process().enabled(),
                                resources.endpoints().names()));
    }

    void register() {
        node.api().serve(this);
        var api = node.api().forUsersOf(Permissions.SCALE);
        api.audited(ScaleApi.APPLY, (request, file) -> {
            String text = placed(file);
            return apply(request, YamlText.parseUntrusted(text), text);
        });
        api.audited(ScaleApi.RESIZE, this::set);
        api.audited(
                ScaleApi.PAUSE,
                (request, selection) -> change(request, selection, (_, _, pool) -> pool.withPaused(true)));
        api.audited(
                ScaleApi.RESUME,
                (request, selection) -> change(request, selection, (_, _, pool) -> pool.withPaused(false)));
        api.read(
                ScaleApi.FILE,
                (request, name) ->
                        find(request, Action.ADMIN, name).definition().text());
        api.read(ScaleApi.LOGS, this::logs);
    }

    @Override
    public TargetKind kind() {
        return TargetKind.KIND;
    }

    /** Reading the spec needs more than changing it, because a process's environment may contain secrets. */
    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        Action needed = switch (use) {
            case SEE -> Action.READ;
            case PUT -> Action.WRITE;
            case READ_SPEC, DELETE -> Action.ADMIN;
        };
        return Denials.of(user, Permissions.SCALE, needed, name);
    }

    @Override
    public Collection<String> names() {
        return state.all().stream().map(ScaleState.Entry::name).toList();
    }

    @Override
    public Optional<EmbeddedFile> find(String name) {
        return state.find(name).map(ScaleOperations::file);
    }

    private static EmbeddedFile file(ScaleState.Entry entry) {
        return EmbeddedFile.parse(entry.definition().text()).withDefault(TargetKind.REGIONS, entry.regions());
    }

    @Override
    public EmbeddedFile complete(EmbeddedFile wanted, Optional<EmbeddedFile> current) {
        if (current.isEmpty()) {
            return wanted;
        }
        return wanted.withDefault(
                TargetKind.REGIONS,
                current.get().settings().get(TargetKind.REGIONS).json());
    }

    @Override
    public Optional<Quota> quota() {
        return Optional.of(
                new Quota("autoscale.targets-max", targetsMax, state.all().size()));
    }

    @Override
    public void check(Request request, Change<EmbeddedFile> change) {
        requireOwnFile(change.name());
        EmbeddedFile file = change.wanted().named(change.name());
        var _ = check(request, file.settings(), file.text(), change.accounts());
    }

    @Override
    public void apply(Request request, Change<EmbeddedFile> change) {
        EmbeddedFile file = change.wanted().named(change.name());
        apply(request, file.settings(), file.text());
    }

    private String placed(ScaleApi.File file) {
        if (file.home() == null && file.survive() == null) {
            return file.text();
        }
        Target target = Target.parse(file.text());
        if (!(target.workload() instanceof Workload.Processes)) {
            Refusal.unless(
                    file.survive() == null, REFUSED, "Only the process driver places instances: remove --survive.");
            return YamlText.withKey(
                    file.text(),
                    TargetKind.REGIONS,
                    Stream.ofNullable(file.home()).toList());
        }
        Declaration declaration = Declaration.ofNew(
                node.cluster(), target.name(), Tree.of(PlacementOptions.keys(file.home(), file.survive())));
        VoterPlacement placement = ConfigFile.read(declaration.settings(), declaration::placement);
        return YamlText.withKey(
                file.text(), TargetKind.REGIONS, TargetKind.regions(target, placement, declaration.sites()));
    }

    private ScaleState.Entry find(Request request, Action action, String name) {
        request.require(Permissions.SCALE, action, name);
        return state.find(name).orElseThrow(() -> Refusal.notFound("target", name));
    }

    private static List<String> regions(ScaleState.Entry entry, ScaleApi.Selection selection) {
        String region = selection.region();
        if (region != null && !entry.regions().contains(region)) {
            throw new Refusal(
                    REFUSED, "Target \"" + entry.name() + "\" runs only in " + Formats.list(entry.regions()) + ".");
        }
        return region == null ? entry.regions() : List.of(region);
    }

    /** @param newUsers those that will be created before the target */
    private ScaleState.Entry check(Request request, Tree file, String text, Set<String> newUsers) {
        Target target = Target.of(file);
        String name = target.name();
        request.require(name, Permissions.denial(request.user(), target));
        Optional<ScaleState.Entry> old = state.find(name);
        List<String> regions = target.regions().isEmpty()
                ? old.map(ScaleState.Entry::regions)
                        .orElse(List.of(node.cluster().self().region()))
                : target.regions();
        FileErrors errors = new FileErrors(file);
        regions.forEach(region -> checkRegion(target, region, errors));
        errors.require(
                old.stream()
                        .allMatch(each -> each.target()
                                .workload()
                                .driver()
                                .equals(target.workload().driver())),
                target.workload().driver(),
                "the driver cannot be changed; delete the target first");

        if (target.workload() instanceof Workload.Processes(ProcessTemplate process)) {
            runtime.requireNoCredentials(process);
            String user = process.account();
            Access access = node.access().state();
            errors.require(
                    user == null
                            || !access.enabled()
                            || newUsers.contains(user)
                            || access.user(user).isPresent(),
                    "process.account",
                    "there is no user " + user);
        }
        checkOthers(target, errors);
        errors.throwIfAny();
        return new ScaleState.Entry(new ScaleState.Definition(text, request.owner(), regions, null), target);
    }

    private ScaleApi.Applied apply(Request request, Tree file, String text) {
        ScaleState.Entry entry = check(request, file, text, Set.of());
        boolean created = state.find(entry.name()).isEmpty();
        boolean paused = node.state().transact(txn -> {
            txn.scan(KeyRange.prefix(Bytes.utf8(ScaleState.TARGETS)), Integer.MAX_VALUE);
            FileErrors errors = new FileErrors(file);
            errors.require(
                    state.all().size() < targetsMax || state.find(entry.name()).isPresent(),
                    "name",
                    "the cluster has reached autoscale.targets-max (" + targetsMax + ")");
            checkOthers(entry.target(), errors);
            errors.throwIfAny();
            return state.save(txn, entry.name(), entry.definition());
        });
        controllers.wake(entry);
        return new ScaleApi.Applied(entry.name(), entry.regions(), created, paused);
    }

    /** A region that does not respond is not checked: its outage must not block changes for the others. */
    private void checkRegion(Target target, String region, FileErrors errors) {
        Set<NodeId> members = node.cluster().nodes(each -> each.site().region().equals(region));
        errors.require(!members.isEmpty(), "regions", "the cluster has no node in " + region);
        Map<NodeId, Abilities> known =
                abilities.callEach(members, true, TIMEOUT).join();
        errors.require(
                !(target.workload() instanceof Workload.Processes)
                        || known.isEmpty()
                        || known.values().stream().anyMatch(Abilities::processes),
                "process",
                ProcessConfig.disabledIn(region));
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

    private boolean set(Request request, ScaleApi.Resize resize) {
        Policy policy = find(request, Action.WRITE, resize.name()).target().policy();
        if (resize.size() < policy.min() || resize.size() > policy.max()) {
            throw new Refusal(
                    REFUSED,
                    "The size must be from " + policy.min() + " to " + policy.max()
                            + "; change min or max in the file first.");
        }
        String reason = "set by " + (request.owner().isEmpty() ? "a user" : request.owner());
        return change(
                request,
                new ScaleApi.Selection(resize.name(), resize.region()),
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

    private interface PoolChange {
        Pool apply(Table.Txn txn, ScaleState.Rows rows, Pool pool);
    }

    private boolean change(Request request, ScaleApi.Selection selection, PoolChange change) {
        ScaleState.Entry entry = find(request, Action.WRITE, selection.name());
        Permissions.ownerDenial(node, entry).ifPresent(reason -> {
            throw new Refusal(REFUSED, "Target \"" + entry.name() + "\" is not scaled: " + reason);
        });
        if (node.cluster()
                .nodes(each -> regions(entry, selection).contains(each.site().region()))
                .isEmpty()) {
            throw new Refusal(
                    REFUSED,
                    "The cluster has no node in " + Formats.list(regions(entry, selection))
                            + "; apply the file with other regions.");
        }
        node.state().update(txn -> {
            if (!state.definition(entry.name()).get(txn).equals(Optional.of(entry.definition()))) {
                throw new Refusal(BUSY, "Target \"" + entry.name() + "\" was changed meanwhile; try again.");
            }
            for (String region : regions(entry, selection)) {
                ScaleState.Rows rows = state.rows(entry.name(), region);
                rows.save(txn, change.apply(txn, rows, rows.pool.get(txn).orElse(Pool.NEW)));
            }
        });
        controllers.wake(entry);
        return true;
    }

    @Override
    public void delete(Request request, String name) {
        requireOwnFile(name);
        node.state().update(txn -> state.delete(txn, name));
    }

    private void requireOwnFile(String name) {
        Refusal.unless(
                !state.find(name).map(ScaleState.Entry::isService).orElse(false),
                REFUSED,
                "Target \"" + name + "\" is a service of an application: change the application's file.");
    }

    @Override
    public List<Item<ScaleApi.Regions>> describe(Request request, List<String> names) {
        // All controllers are asked before the first response is awaited.
        Map<ScaleState.Entry, Supplier<ScaleApi.Regions>> requested = new LinkedHashMap<>();
        names.forEach(name -> state.find(name).ifPresent(entry -> requested.put(entry, observe(entry, false))));
        return requested.entrySet().stream()
                .map(each -> kind().item(
                                each.getKey().name(),
                                file(each.getKey()),
                                each.getValue().get()))
                .toList();
    }

    @Override
    public ScaleApi.Regions status(Request request, String name) {
        return observe(state.find(name).orElseThrow(() -> Refusal.notFound("target", name)), true)
                .get();
    }

    private Supplier<ScaleApi.Regions> observe(ScaleState.Entry entry, boolean detailed) {
        List<CompletableFuture<ScaleApi.Live>> requested = entry.regions().stream()
                .map(region -> controllers.live(entry.name(), region, detailed))
                .toList();
        return () -> new ScaleApi.Regions(IntStream.range(0, requested.size())
                .mapToObj(i -> new ScaleApi.Details(
                        status(
                                entry.target(),
                                entry.regions().get(i),
                                requested.get(i).join()),
                        entry.definition().owner(),
                        requested.get(i).join(),
                        detailed
                                ? state.rows(entry.name(), entry.regions().get(i))
                                        .decisions()
                                : List.of()))
                .toList());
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
                live.condition()
                        .withLastLine(runtime.logs(), GroupName.parse(target.name()), live.instances())
                        .reason(),
                pool.controller());
    }

    private String[] logs(Request request, ScaleApi.Tail tail) {
        if (!(find(request, Action.READ, tail.name()).target().workload() instanceof Workload.Processes)) {
            throw new Refusal(REFUSED, "Only the process driver keeps logs.");
        }
        return runtime.logs()
                .read(GroupName.parse(tail.name()), "", 0, Objects.requireNonNullElse(tail.lines(), LOG_LINES))
                .toArray(String[]::new);
    }
}
