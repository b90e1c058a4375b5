package meridian.files;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.protocol.CreateSpaceRequest;
import meridian.raft.Replicator;
import meridian.s3.S3Error;
import meridian.spaces.Spaces;
import meridian.store.Store;
import org.jspecify.annotations.Nullable;

/** The sharded space that holds the metadata. It is created on the first client request. */
final class MetadataSpace implements Spaces.Listener {
    static final String NAME = Spaces.INTERNAL + "files";
    private static final int POLL_MILLIS = 50;
    private static final int OPENING_MILLIS_MAX = 15_000;

    private final Spaces spaces;
    private final CompletableFuture<Store> first = new CompletableFuture<>();
    private volatile Optional<Store> store = Optional.empty();
    private volatile @Nullable Store lastOpened;
    private volatile Runnable reopened = () -> {};

    MetadataSpace(Spaces spaces) {
        this.spaces = spaces;
    }

    boolean exists() {
        return spaces.exists(NAME);
    }

    boolean isOpen() {
        return store.isPresent();
    }

    Optional<Store> ifOpen() {
        return store;
    }

    void whenOpened(Runnable action) {
        first.thenRun(action);
    }

    void onReopen(Runnable action) {
        reopened = action;
    }

    Store store() {
        return store.orElseThrow(
                () -> S3Error.ServiceUnavailable.because("The space " + NAME + " is not open on this node yet."));
    }

    /** Available once the space has been opened. A closed replica is not the leader. */
    Replicator.Status group() {
        return Objects.requireNonNull(lastOpened).group();
    }

    /** A cluster that has just started refuses spaces for a moment. */
    void open() {
        CompletableFuture<?> creation = CompletableFuture.completedFuture(true);
        for (int left = OPENING_MILLIS_MAX;
                left > 0 && !first.isDone() && !Thread.currentThread().isInterrupted();
                left -= POLL_MILLIS) {
            if (!exists() && creation.isDone()) {
                creation = spaces.create(CreateSpaceRequest.newBuilder()
                        .setName(NAME)
                        .setSurvive("node")
                        .setSharded(true)
                        .build());
            }
            first.thenApply(_ -> true)
                    .completeOnTimeout(false, POLL_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    @Override
    public void opened(String name, Store opened, int port) {
        if (name.equals(NAME)) {
            store = Optional.of(opened);
            lastOpened = opened;
            if (!first.complete(opened)) {
                reopened.run();
            }
        }
    }

    @Override
    public void closing(String name) {
        if (name.equals(NAME)) {
            store = Optional.empty();
        }
    }
}
