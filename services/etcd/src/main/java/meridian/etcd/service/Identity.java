package meridian.etcd.service;

import io.etcd.jetcd.api.ResponseHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiFunction;
import java.util.function.Function;
import meridian.base.Address;
import meridian.base.Hashes;
import meridian.base.NodeId;
import meridian.etcd.EtcdErrors;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.store.Reply;
import meridian.store.Store;

/**
 * The responding node's identity in etcd's terms: cluster and member IDs are 64-bit numbers derived from their names.
 */
public final class Identity {
    private static final long UNKNOWN = 0;

    private final Store store;
    private final long cluster;

    /** Several threads may look it up and store the same number. */
    private volatile long self = UNKNOWN;

    public Identity(String cluster, Store store) {
        this.store = store;
        this.cluster = number("cluster " + cluster);
    }

    ResponseHeader header(Reply.Header header) {
        return header(header.revision(), header.term());
    }

    /** Returns a function that builds the response to a successful reply, and throws etcd's error for any other. */
    <T, R> Function<Reply<T>, R> responding(BiFunction<ResponseHeader, T, R> response) {
        return reply -> {
            Reply.Done<T> done = EtcdErrors.done(reply);
            return response.apply(header(done.header()), done.value());
        };
    }

    ResponseHeader header(long revision, long term) {
        return ResponseHeader.newBuilder()
                .setClusterId(cluster)
                .setMemberId(self())
                .setRevision(revision)
                .setRaftTerm(term)
                .build();
    }

    /** For responses without a header from the store. */
    ResponseHeader header() {
        Store.StoreStatus status = store.status();
        return header(status.revision(), status.group().term());
    }

    /** This node's member ID; while it is not a member, derived from its name alone. */
    long self() {
        long known = self;
        return known != UNKNOWN ? known : find();
    }

    private long find() {
        Replicator.Status group = store.status().group();
        long found = number(group, group.self());
        if (found != UNKNOWN) {
            self = found;
            return found;
        }
        return number("node " + group.self());
    }

    /** A member's ID, or 0 if the node is not a member. */
    public static long number(Replicator.Status group, NodeId node) {
        for (Member member : group.members()) {
            if (member.node().equals(node)) {
                return number(member.peer());
            }
        }
        return UNKNOWN;
    }

    /** Members keep their address for life, and have it before they start. */
    public static long number(Address peer) {
        return number("member at " + peer);
    }

    private static long number(String text) {
        byte[] hash = Hashes.sha256().digest(text.getBytes(StandardCharsets.UTF_8));
        long number = ByteBuffer.wrap(hash).getLong();
        return number == UNKNOWN ? 1 : number;
    }
}
