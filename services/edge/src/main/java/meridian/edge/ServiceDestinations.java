package meridian.edge;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import meridian.base.Ticker;
import meridian.edge.balance.Endpoint;
import meridian.edge.request.Client;
import meridian.edge.service.Attempt;
import meridian.edge.service.Service;
import meridian.edge.socket.Destinations;
import meridian.edge.telemetry.Entry.Result;
import meridian.edge.telemetry.RelayEntry;
import meridian.edge.telemetry.RequestObserver;
import org.jspecify.annotations.Nullable;

/**
 * Routes TCP connections and datagrams to a service. Outcomes are reported as HTTP statuses, so that services, metrics
 * and logs need only one model.
 */
record ServiceDestinations(
        String listener, Service service, Supplier<RequestObserver> observer, Ticker ticker, LongAdder underWay)
        implements Destinations {
    private static final int UNANSWERED = 0;
    private static final int REACHED = 200;
    private static final int UNREACHABLE = 502;
    private static final int SERVICE_UNAVAILABLE = 503;

    @Override
    public Optional<Visit> choose(Client client, List<Endpoint> tried) {
        if (tried.isEmpty()) {
            service.received(false);
        }
        int origin = client.address().getAddress().hashCode();
        if (service.choose(origin, tried) instanceof Attempt attempt) {
            return Optional.of(new Stay(client, attempt, ticker.nanos()));
        }
        report(client, null, SERVICE_UNAVAILABLE, Passed.NOTHING, 0, Result.COMPLETE);
        return Optional.empty();
    }

    private void report(
            Client client, @Nullable Endpoint endpoint, int status, Passed passed, long nanos, Result result) {
        observer.get()
                .ended(new RelayEntry(
                        client,
                        listener,
                        service.name(),
                        endpoint,
                        status,
                        passed.toOrigin(),
                        passed.toClient(),
                        nanos,
                        result));
    }

    private final class Stay implements Visit {
        private final Client client;
        private final Attempt attempt;
        private final long begun;

        Stay(Client client, Attempt attempt, long begun) {
            this.client = client;
            this.attempt = attempt;
            this.begun = begun;
            underWay.increment();
        }

        @Override
        public Endpoint endpoint() {
            return attempt.endpoint();
        }

        @Override
        public void reached() {
            attempt.responded(REACHED);
        }

        @Override
        public void ended(Ending ending, Passed passed) {
            switch (ending) {
                case COMPLETE -> over(meridian.edge.service.AttemptOutcome.COMPLETE, REACHED, passed, Result.COMPLETE);
                case CLIENT_LEFT ->
                    over(meridian.edge.service.AttemptOutcome.CLIENT_LEFT, UNANSWERED, passed, Result.CLIENT_LEFT);
                case CONNECT_FAILED ->
                    over(meridian.edge.service.AttemptOutcome.CONNECT_FAILED, UNREACHABLE, passed, Result.COMPLETE);
                case BROKEN -> over(meridian.edge.service.AttemptOutcome.BROKEN, REACHED, passed, Result.BROKEN);
            }
        }

        private void over(meridian.edge.service.AttemptOutcome ending, int status, Passed passed, Result result) {
            underWay.decrement();
            attempt.ended(ending);
            report(client, endpoint(), status, passed, ticker.nanos() - begun, result);
        }
    }
}
