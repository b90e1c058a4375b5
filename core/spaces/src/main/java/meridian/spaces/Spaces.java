package meridian.spaces;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.protocol.CreateSpaceRequest;
import meridian.spaces.catalogue.Space;
import meridian.store.Reply;
import meridian.store.Store;

/** The cluster's spaces, for protocol adapters and for components that need their own group. Does no authentication. */
public interface Spaces {
    /** The system group's space. */
    String DEFAULT = "default";

    /** Returns the id under which a space's residency is found. */
    static ResourceId id(String space) {
        return ResourceType.SPACE.id(space);
    }

    /** Returns the resource kind of a space's keys in permissions. */
    static String kindOf(String space) {
        return space.equals(DEFAULT) ? Permission.KEYS : Space.KIND_PREFIX + space;
    }

    static boolean isKindOfKeys(String kind) {
        return kind.equals(Permission.KEYS) || kind.startsWith(Space.KIND_PREFIX);
    }

    /** Name prefix of components' own spaces. Clients cannot create, use or delete these. */
    String INTERNAL = "meridian-";

    /** The regular expression for names. */
    String NAME = "[a-z][a-z0-9-]{0,25}";

    int PORT_MAX = 65_000;

    /**
     * Completes when the space is in the catalogue; nodes open it shortly after. An invalid request is not applied,
     * with the reason.
     */
    CompletableFuture<Reply<Boolean>> create(CreateSpaceRequest request);

    CompletableFuture<Reply<Boolean>> delete(String name);

    CompletableFuture<Reply<Boolean>> setHome(String name, String region);

    /** Moves only the shard that has the key. */
    CompletableFuture<Reply<Boolean>> setHome(String name, Bytes key, String region);

    /** Applies to all its shards. Completes when the setting is in the catalogue; nodes adopt it shortly after. */
    CompletableFuture<Reply<Boolean>> setReadLeases(String name, boolean enabled);

    /**
     * Completes when the split is in the catalogue.
     *
     * @param key the first of the upper half; empty for the median of the largest shard
     */
    CompletableFuture<Reply<Boolean>> split(String name, Bytes key);

    /** Returns the restrictions of a space in this node's catalogue. */
    List<Restriction> restrictions(String name);

    /** Sets the restriction of a range in a component's sharded space, or removes it if it has no regions. The range then gets shards of its own, and these move. */
    CompletableFuture<Reply<Boolean>> restrict(String name, Restriction restriction);

    /** Returns why new keys in the range could still be stored in other regions. */
    Optional<String> pendingRestriction(String name, Restriction restriction);

    CompletableFuture<Survey> survey();

    static boolean isVisible(String name, Authorizer user) {
        return name.equals(DEFAULT) || user.hasAny(kindOf(name));
    }

    /** Returns whether a majority has not reached the member for {@code spaces.replace-after}, so that its replicas are replaced. */
    boolean isLost(NodeId member);

    /** Returns whether this node's catalogue has the space. */
    boolean exists(String name);

    /** Reports the spaces that this node can serve, now and later. */
    void listen(Listener listener);

    /** Learns when spaces open and close on this node. Its methods may block. */
    interface Listener {
        /** @param port on which this node is to serve it; 0 for none */
        void opened(String name, Store store, int port);

        /** Announces that the space's store will be closed when this returns. */
        void closing(String name);
    }
}
