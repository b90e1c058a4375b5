package meridian.etcd.service;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import meridian.etcd.EtcdErrors;
import meridian.store.StoreError;
import meridian.store.WatchEvent;
import meridian.store.Watcher;

/** Builds a watch stream's responses. */
public record WatchReplies(Identity identity, LeaderWatch leader, int fragmentBytesMax) {
    /** The ID in responses that belong to no watch, or to the whole stream. */
    static final long NO_WATCH = -1;

    WatchResponse created(Watch watch) {
        return response(watch.id, watch.watcher.createdRevision())
                .setCreated(true)
                .build();
    }

    WatchResponse refused(String reason) {
        return WatchResponse.newBuilder()
                .setHeader(identity.header())
                .setWatchId(NO_WATCH)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build();
    }

    WatchResponse canceled(Watch watch) {
        return response(watch.id, watch.seen).setCanceled(true).build();
    }

    WatchResponse ended(Watch watch, StoreError error) {
        WatchResponse.Builder response = response(watch.id, watch.seen).setCanceled(true);
        if (error instanceof StoreError.Compacted(long compactedRevision)) {
            response.setCompactRevision(compactedRevision);
        } else if (error instanceof StoreError.TooManyEvents(long revision, var _)) {
            // After a compaction, etcd's clients read the keys again. After other errors, they would retry the same
            // revision.
            response.setCompactRevision(revision + 1);
        }
        Status status = EtcdErrors.of(error);
        return response.setCancelReason(
                        error instanceof StoreError.AccessRefused
                                ? EtcdErrors.rpcText(status)
                                : EtcdErrors.text(status))
                .build();
    }

    WatchResponse progress(long watchId, long revision) {
        return response(watchId, revision).build();
    }

    /** The progress of a stream without watches is the store's revision. */
    WatchResponse progressOfStore() {
        return WatchResponse.newBuilder()
                .setHeader(identity.header())
                .setWatchId(NO_WATCH)
                .build();
    }

    /** One response, or several if the client wants large ones in fragments. */
    List<WatchResponse> events(Watch watch, Watcher.Batch batch) {
        List<Event> events = new ArrayList<>(batch.events().size());
        for (WatchEvent event : batch.events()) {
            events.add(Replies.event(event));
        }
        WatchResponse whole =
                response(watch.id, batch.revision()).addAllEvents(events).build();
        boolean inOne = !watch.wantsFragments || events.size() == 1 || whole.getSerializedSize() < fragmentBytesMax;
        return inOne ? List.of(whole) : fragments(whole);
    }

    private List<WatchResponse> fragments(WatchResponse whole) {
        List<WatchResponse> fragments = new ArrayList<>();
        WatchResponse.Builder fragment = whole.toBuilder().clearEvents();
        int bytes = 0;
        for (Event event : whole.getEventsList()) {
            int size = event.getSerializedSize();
            if (bytes > 0 && bytes + size >= fragmentBytesMax) {
                fragments.add(LaterFields.asFragment(fragment).build());
                fragment = whole.toBuilder().clearEvents();
                bytes = 0;
            }
            fragment.addEvents(event);
            bytes += size;
        }
        fragments.add(fragment.build());
        return fragments;
    }

    private WatchResponse.Builder response(long watchId, long revision) {
        ResponseHeader header = identity.header(revision, leader.term());
        return WatchResponse.newBuilder().setHeader(header).setWatchId(watchId);
    }
}
