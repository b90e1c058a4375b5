package meridian.node.application;

import static meridian.server.Refusal.Code.UNKNOWN_OUTCOME;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.api.Change;
import meridian.api.DataFlow;
import meridian.api.Releases;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceHandler;
import meridian.api.ResourceKind;
import meridian.base.Poll;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.node.application.ApplicationApi.Application;
import meridian.node.application.ApplicationApi.Difference;
import meridian.node.application.ApplicationApi.Verb;
import meridian.server.Json;
import meridian.server.Refusal;

/**
 * The difference between a resource and its declaration.
 *
 * @param current empty if it does not exist
 * @param wanted empty if the file no longer has it
 * @param owned whether it belongs to the application already
 */
record ResourceChange<S>(
        ResourceHandler<S, ?> handler,
        String name,
        Optional<S> current,
        Optional<S> wanted,
        boolean owned,
        Residency residency) {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);

    ResourceKind<S, ?> kind() {
        return handler.kind();
    }

    ObjectNode currentKeys() {
        return current.map(kind()::keys).orElseGet(Json::object);
    }

    ResourceId id() {
        return kind().id(name);
    }

    String label() {
        return kind().label(name);
    }

    boolean isNeeded() {
        return !handler.isSame(current, wanted) || changesResidency();
    }

    boolean changesResidency() {
        return wanted.isPresent() && !residency.equals(handler.residencyOf(name));
    }

    Stream<DataFlow> flows(ResidencyTable table) {
        return wanted.stream().flatMap(spec -> handler.resource().flows(name, spec, table));
    }

    boolean isRelease() {
        return handler.resource().releases().isPresent();
    }

    /** A user other than root may change only what the application has, and only as far as the user could without the file. */
    Optional<String> denial(Authorizer user) {
        if (user.isUnlimited() || isRelease()) {
            return Optional.empty();
        }
        if (!owned) {
            return Optional.of("Permission denied: adding a resource to an application requires the root role.");
        }
        return executionDenial(user);
    }

    /** Without access control everyone is unlimited, and may compare a file. Some changes still need the owner's secret. */
    Optional<String> executionDenial(Authorizer user) {
        if (isRelease() || !isNeeded()) {
            return Optional.empty();
        }
        return handler.resource().denial(user, wanted.isEmpty() ? Resource.Use.DELETE : Resource.Use.PUT, name);
    }

    /** Returns whether the resource exists, and now becomes a part of the application. */
    boolean adopts() {
        return current.isPresent() && !owned;
    }

    boolean deletesData() {
        return isNeeded() && wanted.isEmpty() && kind().holdsData();
    }

    Verb verb() {
        if (wanted.isEmpty()) {
            return Verb.DELETE;
        }
        return current.isEmpty() ? Verb.CREATE : Verb.UPDATE;
    }

    Stream<Difference> differences() {
        List<String> values = ValueDiff.compare(
                current.map(spec -> handler.keys(spec, handler.residencyOf(name)))
                        .orElseGet(Json::object),
                wanted.map(spec -> handler.keys(spec, residency)).orElseGet(Json::object));
        List<Difference> differences = new ArrayList<>();
        if (adopts()) {
            differences.add(new Difference(Verb.ADOPT, id(), label(), false, List.of()));
        }
        if (isNeeded()) {
            differences.add(new Difference(verb(), id(), label(), deletesData(), values));
        }
        return differences.stream();
    }

    Change<S> to(S spec, Application application) {
        return new Change<>(
                name,
                current,
                spec,
                true,
                application.resources(),
                Set.of(ApplicationFile.accountOf(application.name())),
                residency);
    }

    /** See {@link Releases#release}. */
    String release(Request request, Application application, List<String> differences, Consumer<String> waits) {
        return handler.resource()
                .releases()
                .orElseThrow()
                .release(request, to(wanted.orElseThrow(), application), differences, waits);
    }

    /**
     * Returns when the cluster reports the wanted state, and a new resource can be used.
     *
     * @param waits is told what it is waiting for
     */
    void execute(Request request, Application application, Consumer<String> waits) {
        if (wanted.isPresent()) {
            handler.apply(request, to(wanted.get(), application));
        } else if (current.isPresent()) {
            handler.delete(request, name);
        }
        AtomicReference<String> last = new AtomicReference<>("");
        boolean ready = verb() != Verb.CREATE
                || Poll.until(READY_TIMEOUT, () -> {
                    Optional<String> pending = handler.pending(request, name);
                    pending.filter(now -> !now.equals(last.getAndSet(now))).ifPresent(waits);
                    return pending.isEmpty();
                });
        Refusal.unless(ready, UNKNOWN_OUTCOME, "Timed out. " + last.get());
    }
}
