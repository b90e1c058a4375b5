package meridian.edge.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import meridian.testkit.SeededRandomness;

/** Clients that each ask one thing after the other, until they are told to stop. */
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

    void add(int number, Supplier<Asker> askers) {
        for (int i = 0; i < number; i++) {
            String name = "client-" + clients.size();
            SeededRandomness own = randomness.fork();
            clients.add(Thread.ofVirtual().name(name).start(() -> ask(name, own, askers)));
        }
    }

    private void ask(String name, SeededRandomness own, Supplier<Asker> askers) {
        try (Asker asker = askers.get()) {
            for (int i = 0; !isEnough; i++) {
                Question question = Question.any(name + "-" + i, own);
                long begin = testimony.now();
                Outcome outcome = asker.ask(question);
                testimony.saw(question, outcome, begin);
                if (outcome instanceof Outcome.Broken) {
                    // Perhaps nobody is there any more.
                    Misfortune.last(PAUSE);
                }
            }
        }
    }

    /** Whoever is not done by then waits for something that will never come. */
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
