package meridian.api;

import static meridian.server.Refusal.Code.ALREADY_EXISTS;
import static meridian.server.Refusal.Code.CHANGED;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNKNOWN_OUTCOME;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.base.Poll;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.Survival;
import meridian.cluster.SystemState;
import meridian.cluster.VoterPlacement;
import meridian.server.AdminRequest;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;
import org.jspecify.annotations.Nullable;

/** Serves the requests for one {@link Resource}, with authorization, paging, preconditions, locks and auditing. */
public final class ResourceHandler<S, T> {
    static final int PAGE_MAX = 500;

    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration VISIBLE_TIMEOUT = Duration.ofMinutes(1);

    private final Resource<S, T> resource;
    private final ResourceKind<S, T> kind;
    private final ApiContext node;
    private final Api api;

    /** @param versions the resource must have each of these, where {@code *} is any */
    private record Preconditions(boolean mustBeNew, List<String> versions) {
        static Preconditions of(AdminRequest http) {
            return new Preconditions(
                    http.header("if-none-match").isPresent(),
                    http.header("if-match").map(tag -> tag.replace("\"", "")).stream()
                            .toList());
        }

        Preconditions and(Optional<String> version) {
            return new Preconditions(
                    mustBeNew,
                    Stream.concat(versions.stream(), version.stream()).toList());
        }
    }

    ResourceHandler(Resource<S, T> resource, ApiContext node, Api api) {
        this.resource = resource;
        this.kind = resource.kind();
        this.node = node;
        this.api = api;
    }

    public Resource<S, T> resource() {
        return resource;
    }

    public ResourceKind<S, T> kind() {
        return kind;
    }

    public Residency residencyOf(String name) {
        return kind.hasResidency() ? node.residencies().of(kind.id(name)) : Residency.ANYWHERE;
    }

    /** Returns the keys of a spec together with those of a residency. */
    public ObjectNode keys(S spec, Residency residency) {
        return written(kind.keys(spec)).setAll(ResidencyKeys.write(residency));
    }

    /** A new resource may be to survive a node, which it reports in the words that users can write. */
    private ObjectNode written(ObjectNode keys) {
        return keys.path(Declaration.SURVIVE).asText().equals(Survival.NODE.word())
                ? keys.put(Declaration.SURVIVE, Declaration.written(Survival.NODE, node.cluster()))
                : keys;
    }

    private Item<T> withResidency(Item<T> item, Residency residency) {
        if (!residency.restricts() || !(item.spec() instanceof ObjectNode spec)) {
            return item;
        }
        ObjectNode keys = spec.deepCopy().setAll(ResidencyKeys.write(residency));
        return new Item<>(item.name(), keys, item.status(), Specs.version(keys));
    }

    private void require(Request request, Resource.Use use, String name) {
        if (use != Resource.Use.SEE || resource.readsNeedLeader()) {
            node.catchUp();
        }
        request.require(name, resource.denial(request.user(), use, name));
    }

    Item.Page<T> list(Request request, AdminRequest http) {
        String limit = http.parameter("limit").orElse(Integer.toString(PAGE_MAX));
        if (!limit.matches("[1-9]\\d{0,8}")) {
            throw RequestBody.invalid("limit", "is not a whole number from 1");
        }
        if (resource.readsNeedLeader()) {
            node.catchUp();
        }
        int size = Math.min(Integer.parseInt(limit), PAGE_MAX);
        String after = http.parameter("after").orElse("");
        Authorizer user = request.user();
        // Asking for the names may start the component.
        List<String> names = !kind.permission().isEmpty() && !user.hasAny(kind.permission())
                ? List.of()
                : resource.names().stream()
                        .filter(name -> name.compareTo(after) > 0
                                && resource.denial(user, Resource.Use.SEE, name).isEmpty())
                        .sorted()
                        .limit(size + 1L)
                        .toList();
        boolean more = names.size() > size;
        ObjectNode schema = kind.schema();
        return new Item.Page<>(
                (names.isEmpty()
                                ? List.<Item<T>>of()
                                : resource.describe(request, more ? names.subList(0, size) : names))
                        .stream()
                                .sorted(Comparator.comparing(Item::name))
                                .map(item -> visible(user, withResidency(item, residencyOf(item.name())), schema))
                                .toList(),
                more ? names.get(size - 1) : "");
    }

    private Item<T> visible(Authorizer user, Item<T> item, ObjectNode schema) {
        return item.spec() != null
                        && resource.denial(user, Resource.Use.READ_SPEC, item.name())
                                .isEmpty()
                ? new Item<>(item.name(), Specs.typed(item.spec(), schema), item.status(), item.version())
                : new Item<>(item.name(), null, item.status(), null);
    }

    Item<T> get(Request request, String name) {
        require(request, Resource.Use.SEE, name);
        return observe(request, name, resource.find(name).orElseThrow(() -> Refusal.notFound(kind.noun(), name)));
    }

    private Item<T> observe(Request request, String name, S spec) {
        return visible(
                request.user(),
                withResidency(kind.item(name, spec, resource.status(request, name)), residencyOf(name)),
                kind.schema());
    }

    /** With {@code ?dry-run} it only checks the request. */
    Item<T> put(Request request, String name, AdminRequest http) {
        require(request, Resource.Use.PUT, name);
        PutBody body = PutBody.of(name, RequestBody.parse(http.body()));
        Preconditions preconditions = Preconditions.of(http).and(body.version());
        boolean isDryRun = !http.parameter("dry-run").orElse("false").equals("false");
        if (isDryRun) {
            Change<S> planned = plan(request, name, body.spec(), preconditions);
            return visible(
                    request.user(),
                    withResidency(kind.item(name, planned.wanted(), null), planned.residency()),
                    kind.schema());
        }
        try (ClusterLocks.Lock _ = resource.changesWhileFull() ? lockIfPossible(name) : lock(name)) {
            Change<S> change = plan(request, name, body.spec(), preconditions);
            return observe(
                    request,
                    name,
                    hasEffect(change)
                            ? execute(request, change)
                            : change.current().orElseThrow());
        }
    }

    private ClusterLocks.Lock lock(String name) {
        return node.locks().acquire(kind.label(name), LOCK_TIMEOUT);
    }

    private Optional<S> requireVersion(String name, Preconditions preconditions) {
        Optional<S> current = resource.find(name);
        if (current.isPresent() && preconditions.mustBeNew) {
            throw new Refusal(ALREADY_EXISTS, "There is a " + kind.label(name) + " already.");
        }
        for (String tag : preconditions.versions) {
            S spec = current.orElseThrow(() -> Refusal.notFound(kind.noun(), name));
            if (!tag.equals("*")
                    && !tag.equals(withResidency(kind.item(name, spec, null), residencyOf(name))
                            .version())) {
                throw new Refusal(
                        CHANGED, "The " + kind.label(name) + " was changed meanwhile: read it, and try again.");
            }
        }
        return current;
    }

    private Change<S> plan(Request request, String name, Tree settings, Preconditions preconditions) {
        Optional<S> current = requireVersion(name, preconditions);
        if (current.isEmpty()) {
            kind.nameProblem(name).ifPresent(problem -> {
                throw RequestBody.invalid("name", problem);
            });
        }
        Declaration declaration = current.map(spec -> declareUpdate(name, settings, kind.keys(spec)))
                .orElseGet(() -> declareNew(name, settings));
        S wanted = resource.complete(kind.parse(declaration), current);
        Residency residency = declaration.residency().orThrow();
        Residency bound = kind.hasResidency() ? api.residencyOfApplicationWith(kind.id(name)) : Residency.ANYWHERE;
        Refusal.unless(
                residency.isWithin(bound),
                REFUSED,
                "Its residency must be within that of its application: " + bound.describe() + ".");
        Change<S> change = new Change<>(
                name,
                current,
                wanted,
                Declaration.isPlaced(settings) || residency.restricts(),
                Set.of(),
                Set.of(),
                residency);
        InvalidConfigException.throwIfAny(conflicts(request, change).entrySet().stream()
                .map(each -> InvalidConfigException.Problem.at(0, each.getKey(), each.getValue()))
                .toList());
        if (current.isEmpty()) {
            resource.quota()
                    .ifPresent(quota -> Refusal.unless(
                            quota.used() < quota.max(),
                            REFUSED,
                            "The " + kind.label(name) + " " + quota.exceeded() + "."));
        }
        if (hasEffect(change)) {
            ResidencyTable next = withResidencyOf(change, node.residencies().table());
            DataFlow.requireAllowed(
                    Stream.concat(
                            resource.flows(name, wanted, next),
                            api.flowsAffectedBy(next).filter(flow -> !flow.by().equals(kind.id(name)))),
                    next);
            resource.check(request, change);
            List<ResourceKind.Port> open = current.map(spec -> kind.ports(declaration.with(Tree.of(kind.keys(spec)))))
                    .orElse(List.of());
            for (ResourceKind.Port port : kind.ports(declaration)) {
                api.portProblem(port, open).ifPresent(problem -> {
                    throw RequestBody.invalid(port.path(), problem);
                });
            }
        }
        return change;
    }

    /** Returns the problems of the keys that the user cannot change in this way, by key. */
    public Map<String, String> conflicts(Request request, Change<S> change) {
        Map<String, String> conflicts = new LinkedHashMap<>();
        change.current().ifPresent(spec -> conflicts.putAll(kind.conflicts(spec, change.wanted())));
        Residency before = residencyOf(change.name());
        if (before.equals(change.residency())) {
            return conflicts;
        }
        if (!before.regions().equals(change.residency().regions())) {
            // Other regions may need another placement.
            conflicts.keySet().removeAll(Set.of(Declaration.HOME, Declaration.SURVIVE));
        }
        ResourceId id = kind.id(change.name());
        ResourceId owner = node.residencies().table().ownerOf(id);
        Optional<String> problem = Denials.ofRoot(request.user());
        if (problem.isEmpty()) {
            problem = owner.equals(id)
                    ? ResidencyKeys.unknownRegion(change.residency(), before, Declaration.sites(node.cluster()))
                    : Optional.of("it has the residency of " + owner);
        }
        problem.ifPresent(text -> conflicts.put(ResidencyKeys.REGIONS, text));
        return conflicts;
    }

    private ResidencyTable withResidencyOf(Change<S> change, ResidencyTable table) {
        return change.residency().equals(residencyOf(change.name()))
                ? table
                : table.with(kind.id(change.name()), change.residency(), kind.residencyParts(change.name()));
    }

    /** A name keeps its residency if a client has deleted the resource through its own protocol. */
    private Declaration declareNew(String name, Tree settings) {
        Tree all = settings;
        if (!settings.has(ResidencyKeys.REGIONS)) {
            for (Map.Entry<String, JsonNode> kept :
                    ResidencyKeys.write(residencyOf(name)).properties()) {
                if (settings.get(kept.getKey()).isNothing()) {
                    all = all.with(kept.getKey(), kept.getValue());
                }
            }
        }
        return Declaration.ofNew(node.cluster(), name, all);
    }

    private boolean hasEffect(Change<S> change) {
        return isNeeded(change) || kind.appliesUnchanged(change.wanted());
    }

    /** A resource stays where it is, unless the request says otherwise. */
    private Declaration declareUpdate(String name, Tree settings, JsonNode current) {
        VoterPlacement placement = new VoterPlacement(
                current.path(Declaration.HOME).asText(),
                Survival.parse(current.path(Declaration.SURVIVE).asText(Survival.NONE.word())));
        // A request that names the regions states the whole residency.
        Residency inherited = settings.has(ResidencyKeys.REGIONS)
                ? Residency.in(residencyOf(name).regions())
                : residencyOf(name);
        return new Declaration(name, settings, placement.within(inherited), Declaration.sites(node.cluster()), false);
    }

    public boolean isNeeded(Change<S> change) {
        return changesSpec(change) || !change.residency().equals(residencyOf(change.name()));
    }

    private boolean changesSpec(Change<S> change) {
        return !isSame(change.current(), Optional.of(change.wanted()));
    }

    /** A file may have one value where the API returns a list of one, so texts that differ are compared by the schema. */
    public boolean isSame(Optional<S> one, Optional<S> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.isEmpty() == other.isEmpty();
        }
        JsonNode first = written(kind.keys(one.get()));
        JsonNode second = written(kind.keys(other.get()));
        if (first.equals(second)) {
            return true;
        }
        ObjectNode schema = kind.schema();
        return Specs.typed(first, schema).equals(Specs.typed(second, schema));
    }

    /** Executes a change that was planned earlier, and returns when the cluster reports the wanted spec. */
    public void apply(Request request, Change<S> change) {
        try (ClusterLocks.Lock _ = lock(change.name())) {
            Optional<S> current = resource.find(change.name());
            Change<S> fresh = new Change<>(
                    change.name(),
                    current,
                    change.wanted(),
                    true,
                    change.declared(),
                    change.accounts(),
                    change.residency());
            if (isNeeded(fresh)) {
                Refusal.unless(
                        isSame(current, change.current())
                                && (request.user().isUnlimited()
                                        || change.residency().equals(residencyOf(change.name()))),
                        REFUSED,
                        "It was changed meanwhile.");
                var _ = execute(request, fresh);
                var _ = await(change.name(), found -> isSame(found, Optional.of(change.wanted())));
            }
        }
    }

    /** Returns why a new resource cannot be used yet. */
    public Optional<String> pending(Request request, String name) {
        return kind.pending(resource.status(request, name));
    }

    private S execute(Request request, Change<S> change) {
        audited(request, change.current().isEmpty() ? "create" : "set", change.name(), () -> {
            if (!change.residency().equals(residencyOf(change.name()))) {
                node.residencies()
                        .set(
                                kind.id(change.name()),
                                change.residency(),
                                kind.residencyParts(change.name()),
                                change.current().isPresent());
            }
            resource.apply(request, change);
        });
        return await(
                        change.name(),
                        found -> found.isPresent() && !(changesSpec(change) && isSame(found, change.current())))
                .orElseThrow();
    }

    Boolean delete(Request request, String name, AdminRequest http) {
        require(request, Resource.Use.DELETE, name);
        try (ClusterLocks.Lock _ = lockForDeletion(name, http.header("if-match").isPresent())) {
            if (requireVersion(name, Preconditions.of(http)).isEmpty()) {
                // A failed creation, or a deletion through its own protocol, leaves its residency behind.
                forgetResidency(request, name);
                throw Refusal.notFound(kind.noun(), name);
            }
            executeDeletion(request, name);
        }
        return true;
    }

    /** A lock is a write. A deletion does without one if possible, so that it can free a full disk. */
    private ClusterLocks.@Nullable Lock lockForDeletion(String name, boolean isConditional) {
        return isConditional ? lock(name) : kind.holdsData() ? null : lockIfPossible(name);
    }

    /** Returns null if the store is full. */
    private ClusterLocks.@Nullable Lock lockIfPossible(String name) {
        try {
            return lock(name);
        } catch (SystemState.Unavailable _) {
            return null;
        }
    }

    /** Returns when the cluster no longer reports the resource. */
    public void delete(Request request, String name) {
        try (ClusterLocks.Lock _ = lockForDeletion(name, false)) {
            executeDeletion(request, name);
        }
    }

    private void executeDeletion(Request request, String name) {
        audited(request, "delete", name, () -> resource.delete(request, name));
        var _ = await(name, Optional::isEmpty);
        forgetResidency(request, name);
    }

    /** Other users could otherwise remove a residency by creating the resource again. */
    private void forgetResidency(Request request, String name) {
        if (request.user().isUnlimited()) {
            node.residencies().delete(kind.id(name));
        }
    }

    private void audited(Request request, String verb, String name, Runnable work) {
        request.audited(
                Character.toUpperCase(kind.plural().charAt(0)) + kind.plural().substring(1) + "/" + verb, name, () -> {
                    work.run();
                    return true;
                });
    }

    private Optional<S> await(String name, Predicate<Optional<S>> expected) {
        AtomicReference<Optional<S>> found = new AtomicReference<>(Optional.empty());
        if (!Poll.until(VISIBLE_TIMEOUT, () -> expected.test(found.updateAndGet(_ -> resource.find(name))))) {
            throw new Refusal(
                    UNKNOWN_OUTCOME, "The change was accepted, but the cluster has not confirmed it within a minute.");
        }
        return Objects.requireNonNull(found.get());
    }
}
