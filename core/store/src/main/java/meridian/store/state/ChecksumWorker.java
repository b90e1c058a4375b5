package meridian.store.state;

import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import meridian.base.OnDemandThread;

/** Computes one {@link StateChecksum} at a time in the background, so that applying never waits for it. */
final class ChecksumWorker implements AutoCloseable {
    private final ExecutorService thread = OnDemandThread.named("store-checksum");
    private volatile Optional<Request> newest = Optional.empty();

    private record Request(long index, FutureTask<StateChecksum> result) {}

    /** Cancels the previous request. It closes the view. */
    void start(View view, long bytesPerSecond) {
        cancel();
        FutureTask<StateChecksum> task = new FutureTask<>(() -> view.checksum(bytesPerSecond));
        newest = Optional.of(new Request(view.state().applied().index(), task));
        thread.execute(() -> {
            try (view) {
                task.run();
            }
        });
    }

    Optional<Future<StateChecksum>> at(long index) {
        return newest.filter(request -> request.index == index).map(Request::result);
    }

    private void cancel() {
        newest.ifPresent(request -> request.result.cancel(true));
    }

    @Override
    public void close() {
        cancel();
        thread.close();
    }
}
