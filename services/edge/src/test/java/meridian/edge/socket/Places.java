package meridian.edge.socket;

import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Invariant;
import meridian.edge.balance.Endpoint;
import meridian.edge.request.Client;
import meridian.testkit.Await;

/** Sends every client to the first untried endpoint, and records the outcomes. */
final class Places implements Destinations {
    private final List<Endpoint> endpoints;
    private final AtomicInteger open = new AtomicInteger();
    private final Queue<String> endings = new ConcurrentLinkedQueue<>();
    private final Queue<Passed> passed = new ConcurrentLinkedQueue<>();

    Places(Endpoint... endpoints) {
        this.endpoints = List.of(endpoints);
    }

    /** In order, each with "reached" before it if the endpoint was. */
    List<String> endings() {
        Await.until("all visits have ended", () -> open.get() == 0);
        return List.copyOf(endings);
    }

    List<Passed> passed() {
        Await.until("all visits have ended", () -> open.get() == 0);
        return List.copyOf(passed);
    }

    @Override
    public Optional<Visit> choose(Client client, List<Endpoint> tried) {
        return endpoints.stream()
                .filter(endpoint -> !tried.contains(endpoint))
                .findFirst()
                .map(endpoint -> {
                    open.incrementAndGet();
                    return new Noted(endpoint);
                });
    }

    private final class Noted implements Visit {
        private final Endpoint endpoint;
        private boolean reached;
        private boolean ended;

        Noted(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        public Endpoint endpoint() {
            return endpoint;
        }

        @Override
        public void reached() {
            Invariant.check(!reached && !ended, "reached comes once and before the end");
            reached = true;
        }

        @Override
        public void ended(Ending ending, Passed bytes) {
            Invariant.check(!ended, "a visit ends once");
            ended = true;
            endings.add(reached ? "reached, " + ending : ending.toString());
            passed.add(bytes);
            open.decrementAndGet();
        }
    }
}
