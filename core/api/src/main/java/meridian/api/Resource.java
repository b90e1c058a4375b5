package meridian.api;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission.Action;
import meridian.cluster.ResidencyTable;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;

/**
 * Reads and changes the resources of one kind, on a node. {@link ResourceHandler} has authorized the caller with {@link #denial} before
 * it calls another method, and audits the changes.
 *
 * <p>Errors are a {@link Refusal}, or an {@link InvalidConfigException} with the keys at fault.
 */
public interface Resource<S, T> {
    /** The kinds of access to a resource, which {@link #denial} authorizes separately. */
    enum Use {
        /** Sees its name and its status. */
        SEE,
        READ_SPEC,
        PUT,
        DELETE;

        public boolean isRead() {
            return this == SEE || this == READ_SPEC;
        }
    }

    ResourceKind<S, T> kind();

    /** Returns why the user lacks this access. By default reading needs {@code read}, and a change {@code admin}. */
    default Optional<String> denial(Authorizer user, Use use, String name) {

        return kind().permission().isEmpty()
                ? Denials.ofRoot(user)
                : Denials.of(user, kind().permission(), use.isRead() ? Action.READ : Action.ADMIN, name);
    }

    /** Returns whether reading needs the default space's leader. Without it, a node may lag behind an acknowledged change. */
    default boolean readsNeedLeader() {
        return true;
    }

    /** Returns whether it must be possible to change it while the store is full, and so without a lock. */
    default boolean changesWhileFull() {
        return false;
    }

    /** Returns the names of all resources. It is not called for a user who has no permission of the kind. */
    Collection<String> names();

    Optional<S> find(String name);

    /** Returns the status of a resource that {@link #find} has just found. */
    T status(Request request, String name);

    /** Returns those of the resources that still exist. Override it if one request for all of them is cheaper. */
    default List<Item<T>> describe(Request request, List<String> names) {
        return names.stream()
                .flatMap(name -> find(name).map(spec -> kind().item(name, spec, status(request, name))).stream())
                .toList();
    }

    /** Returns itself if it is {@link Releases}. */
    default Optional<Releases<S>> releases() {
        return Optional.empty();
    }

    default Optional<Quota> quota() {
        return Optional.empty();
    }

    /** Adds the defaults that depend on the cluster, or on the current spec. */
    default S complete(S wanted, Optional<S> current) {
        return wanted;
    }

    /** Returns what the resource would copy with this spec. Those that exist are listed through {@link Api#addFlows}. */
    default Stream<DataFlow> flows(String name, S spec, ResidencyTable table) {
        return Stream.empty();
    }

    /** Finds the errors that need the cluster, and changes nothing. */
    default void check(Request request, Change<S> change) {}

    /** Creates or updates a resource. If it is interrupted, {@link #find} must differ from the wanted spec, or the cluster must finish it. */
    void apply(Request request, Change<S> change);

    void delete(Request request, String name);

    /** Erases what {@link #delete} has kept of the resources with this name. */
    default void purge(String name) {}

    /** Stops or continues what it does by itself, while its application is deleted and its data is kept. */
    default void setSuspended(Request request, String name, boolean suspended) {}
}
