package meridian.testkit;

import java.nio.file.Path;

/**
 * A deterministic simulation scenario.
 *
 * @param name one word, by which a run is replayed
 */
public record Scenario(String name, Beginning beginning) {
    /** Creates a run. */
    @FunctionalInterface
    public interface Beginning {
        /** @param folder the run's own, which does not exist yet and is deleted when it is over */
        Run begin(long seed, Path folder);
    }

    Run begin(long seed, Path folder) {
        return beginning.begin(seed, folder);
    }

    /** One run, from its start to the last check. */
    public interface Run extends AutoCloseable {
        Simulation simulation();

        /** Runs and checks everything. Throws on a violation. */
        void play();

        Traffic traffic();

        @Override
        void close();
    }

    /**
     * Client operation counts.
     *
     * @param operations all requests
     * @param unknown those with an unknown outcome
     */
    public record Traffic(long operations, long unknown) {
        /** The counts of a history. */
        public static Traffic of(History<?, ?> history) {
            return history.everything().stream().reduce(new Traffic(0, 0), Traffic::with, Traffic::plus);
        }

        private Traffic with(History.Operation<?, ?> operation) {
            return plus(new Traffic(1, operation.ending() instanceof History.Completion.Unknown<?> ? 1 : 0));
        }

        public Traffic plus(Traffic more) {
            return new Traffic(operations + more.operations, unknown + more.unknown);
        }
    }
}
