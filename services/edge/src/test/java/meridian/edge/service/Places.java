package meridian.edge.service;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.edge.balance.EndpointInfo;

/** A test-controlled discovery source. */
final class Places implements EndpointResolver {
    private Consumer<List<EndpointInfo>> listener = places -> {};
    private boolean watched;

    @Override
    public Watch watch(String name, Consumer<List<EndpointInfo>> newListener) {
        listener = newListener;
        watched = true;
        return () -> watched = false;
    }

    boolean isWatched() {
        return watched;
    }

    /** Also notifies closed watches, as may happen in a race with closing. */
    void report(String... places) {
        listener.accept(Stream.of(places).map(EndpointInfo::parse).toList());
    }
}
