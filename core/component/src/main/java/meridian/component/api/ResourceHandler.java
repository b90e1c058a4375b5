package meridian.component.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import meridian.access.Authorizer;
import meridian.base.Poll;
import meridian.cluster.Survival;
import meridian.cluster.SystemState;
import meridian.cluster.VoterPlacement;
import meridian.component.NodeContext;
import meridian.server.AdminRequest;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.YamlTree;
import org.jspecify.annotations.Nullable;

/** Serves the requests for one {@link Resource}, with authorization, paging, preconditions, locks and auditing. */
public final class ResourceHandler<S, T> {
    static final int PAGE_MAX = 500;

    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration VISIBLE_TIMEOUT = Duration.ofMinutes(1);

    private final Resource<S, T> resource;
    private final ResourceKind<S, T> kind;
    private final NodeContext node;
    private final ClusterLocks locks;
    private final Api.PortCheck ports;

    ResourceHandler(Resource<S, T> resource, NodeContext node, ClusterLocks locks, Api.PortCheck ports) {
        this.ports = ports;
        this.resource = resource;
        this.kind = resource.kind();
        this.node = node;
        this.locks = locks;
    }

    public Resource<S, T> resource() {
        return resource;
    }

    public ResourceKind<S, T> kind() {
        return kind;
    }

    private void require(Request request, Resource.Use use, String name) {
        if (use != Resource.Use.SEE || resource.readsNeedLeader()) {
            Endpoints.catchUp(node);
        }
        request.require(name, resource.denial(request.user(), use, name));
    }

    Item.Page<T> list(Request request, AdminRequest http) {
        String limit = http.parameter("limit").orElse(Integer.toString(PAGE_MAX));
        if (!limit.matches("[1-9]\\d{0,8}")) {
            throw RequestBody.invalid("limit", "is not a whole number from 1");
        }
        if (resource.readsNeedLeader()) {
            Endpoints.catchUp(node);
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
                                .map(item -> visible(user, item, schema))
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
        return visible(request.user(), kind.item(name, spec, resource.status(request, name)), kind.schema());
    }

    /** With {@code ?dry-run} it only checks the request. */
    Item<T> put(Request request, String name, AdminRequest http) {
        require(request, Resource.Use.PUT, name);
        Map<String, Object> settings = YamlTree.contentOf(RequestBody.parse(http.body()));
        try {
            if (http.parameter("dry-run")
                    .filter(value -> !value.equals("false"))
                    .isPresent()) {
                return visible(
                        request.user(),
                        kind.item(name, plan(request, name, settings, http).wanted(), null),
                        kind.schema());
            }
            try (ClusterLocks.Lock _ = resource.changesWhileFull() ? lockIfPossible(name) : lock(name)) {
                Change<S> change = plan(request, name, settings, http);
                return observe(request, name, hasEffect(change) ? execute(request, change) : change.wanted());
            }
        } catch (InvalidConfigException e) {
            // The lines are those of a text that the user has never seen.
            throw new InvalidConfigException(e.problems().stream()
                    .map(problem -> new InvalidConfigException.Problem(0, problem.path(), problem.text()))
                    .toList());
        }
    }

    private ClusterLocks.Lock lock(String name) {
        return locks.acquire(kind.label(name), LOCK_TIMEOUT);
    }

    private Optional<S> requireVersion(String name, AdminRequest http) {
        Optional<S> current = resource.find(name);
        if (current.isPresent() && http.header("if-none-match").isPresent()) {
            throw new Refusal(Refusal.Code.ALREADY_EXISTS, "There is a " + kind.label(name) + " already.");
        }
        http.header("if-match").map(tag -> tag.replace("\"", "")).ifPresent(tag -> {
            S spec = current.orElseThrow(() -> Refusal.notFound(kind.noun(), name));
            if (!tag.equals("*") && !tag.equals(kind.item(name, spec, null).version())) {
                throw new Refusal(
                        Refusal.Code.CHANGED,
                        "The " + kind.label(name) + " was changed meanwhile: read it, and try again.");
            }
        });
        return current;
    }

    private Change<S> plan(Request request, String name, Map<String, Object> settings, AdminRequest http) {
        Optional<S> current = requireVersion(name, http);
        if (current.isEmpty()) {
            kind.nameProblem(name).ifPresent(problem -> {
                throw RequestBody.invalid("name", problem);
            });
        }
        Declaration declaration = current.map(spec -> declareUpdate(name, settings, kind.keys(spec)))
                .orElseGet(() -> Declaration.ofNew(node.cluster(), name, settings));
        S wanted = resource.complete(kind.parse(declaration), current);
        Change<S> change = new Change<>(name, current, wanted, Declaration.isPlaced(settings), Set.of(), Set.of());
        current.ifPresentOrElse(
                spec -> InvalidConfigException.throwIfAny(kind.conflicts(spec, wanted).entrySet().stream()
                        .map(each -> InvalidConfigException.Problem.at(0, each.getKey(), each.getValue()))
                        .toList()),
                () -> resource.quota()
                        .ifPresent(quota -> Refusal.unless(
                                quota.used() < quota.max(), "The " + kind.label(name) + " " + quota.exceeded() + ".")));
        if (hasEffect(change)) {
            resource.check(request, change);
            List<ResourceKind.Port> open = current.map(spec -> kind.ports(declaration.with(kind.keys(spec))))
                    .orElse(List.of());
            for (ResourceKind.Port port : kind.ports(declaration)) {
                ports.problem(port, open).ifPresent(problem -> {
                    throw RequestBody.invalid(String.join(".", port.path()), problem);
                });
            }
        }
        return change;
    }

    private boolean hasEffect(Change<S> change) {
        return isNeeded(change) || kind.appliesUnchanged(change.wanted());
    }

    /** A resource stays where it is, unless the request says otherwise. */
    private Declaration declareUpdate(String name, Map<String, Object> settings, Map<String, Object> current) {
        VoterPlacement placement = new VoterPlacement(
                current.getOrDefault(Declaration.HOME, "").toString(),
                Survival.parse(current.getOrDefault(Declaration.SURVIVE, Survival.NONE.word())
                        .toString()));
        return new Declaration(name, settings, placement, Declaration.sites(node.cluster()), false);
    }

    public boolean isNeeded(Change<S> change) {
        return !isSame(change.current(), Optional.of(change.wanted()));
    }

    public boolean isSame(Optional<S> one, Optional<S> other) {
        return one.map(kind::keys).equals(other.map(kind::keys));
    }

    /** Executes a change that was planned earlier, and returns when the cluster reports the wanted spec. */
    public void apply(Request request, Change<S> change) {
        try (ClusterLocks.Lock _ = lock(change.name())) {
            Optional<S> current = resource.find(change.name());
            Change<S> fresh =
                    new Change<>(change.name(), current, change.wanted(), true, change.declared(), change.accounts());
            if (isNeeded(fresh)) {
                Refusal.unless(isSame(current, change.current()), "It was changed meanwhile.");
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
        audited(
                request,
                change.current().isEmpty() ? "create" : "set",
                change.name(),
                () -> resource.apply(request, change));
        return await(
                        change.name(),
                        found -> found.isPresent() && !(isNeeded(change) && isSame(found, change.current())))
                .orElseThrow();
    }

    Boolean delete(Request request, String name, AdminRequest http) {
        require(request, Resource.Use.DELETE, name);
        try (ClusterLocks.Lock _ = lockForDeletion(name, http.header("if-match").isPresent())) {
            if (requireVersion(name, http).isEmpty()) {
                throw Refusal.notFound(kind.noun(), name);
            }
            executeDeletion(request, name);
        }
        return true;
    }

    /** A lock is a write. A deletion does without one if possible, so that it can free a full disk. */
    private ClusterLocks.@Nullable Lock lockForDeletion(String name, boolean isConditional) {
        return isConditional ? lock(name) : kind.content() == ResourceKind.Content.DATA ? null : lockIfPossible(name);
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
                    Refusal.Code.UNKNOWN_OUTCOME,
                    "The change was accepted, but the cluster has not confirmed it within a minute.");
        }
        return Objects.requireNonNull(found.get());
    }
}
