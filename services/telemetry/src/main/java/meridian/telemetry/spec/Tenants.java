package meridian.telemetry.spec;

import static meridian.server.Refusal.Code.INVALID;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Releases;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceKind;
import meridian.base.Amount;
import meridian.base.Bytes;
import meridian.cluster.JsonRow;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.NodeContext;
import meridian.component.Telemetry;
import meridian.node.application.ApplicationApi;
import meridian.node.application.Applications;
import meridian.server.Refusal;

/** Knows the applications that can have telemetry, with their settings and their readers. What is sent without one belongs to {@link #DEFAULT}. */
public final class Tenants implements Resource<TelemetrySpec, ResourceKind.NoStatus>, AutoCloseable {
    public static final String DEFAULT = "default";

    private static final String SPECS = "specs/";

    private final NodeContext node;
    private final TelemetryConfig config;
    private final List<Runnable> unwatch;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Map<String, ApplicationApi.Application> applications = Map.of();
    private volatile Map<String, TelemetrySpec> specs = Map.of();

    public Tenants(NodeContext node, TelemetryConfig config) {
        this.node = node;
        this.config = config;
        refresh();
        this.unwatch =
                List.of(Applications.watch(node, this::changed), node.state().watch(SPECS, this::changed));
    }

    private synchronized void refresh() {
        applications = Applications.all(node).stream()
                .collect(Collectors.toMap(ApplicationApi.Application::name, each -> each));
        specs = row("").below();
    }

    private void changed() {
        refresh();
        listeners.forEach(Runnable::run);
    }

    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Waits until this node knows of all acknowledged changes. Data may be deleted only after that. */
    public void catchUp() {
        node.state().catchUp();
        refresh();
    }

    public boolean exists(String application) {
        return application.equals(DEFAULT) || applications.containsKey(application);
    }

    /** It blocks if this node does not know the application. */
    public boolean existsAfterCatchUp(String application) {
        if (!exists(application)) {
            catchUp();
        }
        return exists(application);
    }

    /** Returns when the application was created. What was received before that belongs to a deleted one of the same name. */
    public long createdMillis(String application) {
        return Optional.ofNullable(applications.get(application))
                .map(ApplicationApi.Application::createdMillis)
                .orElse(0L);
    }

    public static ResourceId id(String application) {
        return ResourceType.APPLICATION.id(application);
    }

    public Optional<String> ownerOfResource(ResourceId id) {
        return applications.entrySet().stream()
                .filter(each -> each.getValue().resources().contains(id))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** An application owns the names that begin with its own and a dash. */
    public Optional<String> ownerOfService(String service) {
        for (int dash = service.indexOf('-'); dash > 0; dash = service.indexOf('-', dash + 1)) {
            if (applications.containsKey(service.substring(0, dash))) {
                return Optional.of(service.substring(0, dash));
            }
        }
        return Optional.empty();
    }

    /** Returns the permission by which the user may read an application's telemetry. */
    public static Optional<Permission> permissionToRead(Authorizer user, String application) {
        return Stream.of(Telemetry.PERMISSION, Releases.PERMISSION)
                .filter(kind ->
                        user.use(kind, Action.READ, Bytes.utf8(application)).isEmpty())
                .map(kind -> Permission.on(kind, Action.READ, Bytes.utf8(application)))
                .findFirst();
    }

    public Map<String, Permission> readable(Authorizer user) {
        Map<String, Permission> readable = new TreeMap<>();
        Stream.concat(applications.keySet().stream(), Stream.of(DEFAULT))
                .forEach(name -> permissionToRead(user, name).ifPresent(each -> readable.put(name, each)));
        return readable;
    }

    public Map<String, TelemetrySpec> specs() {
        return specs;
    }

    public TelemetrySpec specOf(String application) {
        return specs.getOrDefault(application, TelemetrySpec.DEFAULT);
    }

    public long retentionMillis(String application) {
        return Optional.ofNullable(specOf(application).retention())
                .map(Amount::duration)
                .orElse(config.retention())
                .toMillis();
    }

    public long quota(String application) {
        return Optional.ofNullable(specOf(application).quota())
                .map(Amount::bytes)
                .orElse(config.quota());
    }

    /** Deletes the settings of applications that no longer exist. Those that a command has created were no part of their files. */
    public void deleteOrphans() {
        specs.keySet().stream()
                .filter(name -> !existsAfterCatchUp(name))
                .forEach(name -> node.state().update(row(name)::delete));
    }

    private JsonRow<TelemetrySpec> row(String application) {
        return new JsonRow<>(node.state(), SPECS + application, TelemetrySpec.class);
    }

    @Override
    public ResourceKind<TelemetrySpec, ResourceKind.NoStatus> kind() {
        return TelemetrySpec.KIND;
    }

    /** A deploy token may change the alerts. */
    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return Denials.of(user, Releases.PERMISSION, use.isRead() ? Action.READ : Action.WRITE, name);
    }

    @Override
    public Collection<String> names() {
        return row("").below().keySet();
    }

    @Override
    public Optional<TelemetrySpec> find(String name) {
        return row(name).get();
    }

    @Override
    public ResourceKind.NoStatus status(Request request, String name) {
        return new ResourceKind.NoStatus();
    }

    @Override
    public void check(Request request, Change<TelemetrySpec> change) {
        if (!change.declared().contains(kind().id(change.name())) && !existsAfterCatchUp(change.name())) {
            throw Refusal.notFound("application", change.name());
        }
        authorizeLimits(request, change.name(), change.wanted());
        change.wanted().alerts().values().stream()
                .flatMap(rule -> rule.receivers().stream())
                .forEach(name -> Refusal.unless(
                        config.receivers().containsKey(name),
                        INVALID,
                        "the nodes' telemetry.receivers has no receiver \"" + name + "\""));
    }

    private void authorizeLimits(Request request, String name, TelemetrySpec wanted) {
        TelemetrySpec current = find(name).orElse(TelemetrySpec.DEFAULT);
        if (!Objects.equals(current.quota(), wanted.quota())
                || !Objects.equals(current.retention(), wanted.retention())) {
            request.require(
                    name,
                    Denials.ofRoot(request.user())
                            .map(_ ->
                                    "Permission denied: changing the quota or the retention requires the root role."));
        }
    }

    @Override
    public void apply(Request request, Change<TelemetrySpec> change) {
        node.state().update(txn -> row(change.name()).put(txn, change.wanted()));
    }

    @Override
    public void delete(Request request, String name) {
        authorizeLimits(request, name, TelemetrySpec.DEFAULT);
        node.state().update(row(name)::delete);
    }

    @Override
    public void close() {
        unwatch.forEach(Runnable::run);
    }
}
