package meridian.edge.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import meridian.testkit.SeededRandomness;

/** Clients that each send requests sequentially until stopped. */
final class Crowd implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Testimony testimony;
    private final SeededRandomness randomness;
    private final List<Thread> clients = new ArrayList<>();
    private volatile boolean isEnough;

    Crowd(Testimony testimony, SeededRandomness randomness) {
        this.testimony = testimony;
        this.randomness = randomness;
    }

    void add(int number, Supplier<SequentialClient> askers) {
        for (int i = 0; i < number; i++) {
            String name = "client-" + clients.size();
            SeededRandomness own = randomness.fork();
            clients.add(Thread.ofVirtual().name(name).start(() -> request(name, own, askers)));
        }
    }

    private void request(String name, SeededRandomness own, Supplier<SequentialClient> askers) {
        try (SequentialClient asker = askers.get()) {
            for (int i = 0; !isEnough; i++) {
                TracedRequest question = TracedRequest.any(name + "-" + i, own);
                long begin = testimony.now();
                Outcome outcome = asker.request(question);
                testimony.saw(question, outcome, begin);
                if (outcome instanceof Outcome.Broken) {
                    // The gateway may be down.
                    Misfortune.last(PAUSE);
                }
            }
        }
    }

    /** A client that has not finished by then is hung. */
    void end(Duration timeout) throws InterruptedException {
        isEnough = true;
        for (Thread client : clients) {
            if (!client.join(timeout)) {
                throw new AssertionError(client.getName() + " still waits for an answer");
            }
        }
    }

    @Override
    public void close() {
        isEnough = true;
    }
}
