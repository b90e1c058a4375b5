package meridian.chaos.load;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.base.Bytes;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;
import meridian.testkit.SeededRandomness;
import org.jspecify.annotations.Nullable;

/**
 * One client of a key slot. After a request with unknown outcome it continues under a new identity, and reads before it
 * writes.
 */
final class LoadClient implements Runnable {
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(400);
    private static final Duration TIMEOUT_MAX = Duration.ofMillis(2500);
    private static final Duration THINKING_MIN = Duration.ofMillis(20);
    private static final Duration THINKING_MAX = Duration.ofMillis(100);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

    private static final double READS = 0.5;
    private static final double DELETES = 0.1;
    private static final double SWAPS = 0.4;

    private final String name;
    private final FreshKeys keys;
    private final int place;
    private final HistoryRecorder notebook;
    private final List<KeyValueClient> nodes;
    private final WorkloadContext stage;
    private final SeededRandomness randomness;
    private final BooleanSupplier over;
    private int life;
    private int values;
    private Bytes key = Bytes.EMPTY;
    private boolean inDoubt = true;
    private @Nullable Bytes seen;

    LoadClient(
            String name,
            FreshKeys keys,
            int place,
            HistoryRecorder notebook,
            List<KeyValueClient> nodes,
            WorkloadContext stage,
            BooleanSupplier over) {
        this.name = name;
        this.keys = keys;
        this.place = place;
        this.notebook = notebook;
        this.nodes = nodes;
        this.stage = stage;
        this.randomness = stage.randomness().fork();
        this.over = over;
    }

    @Override
    public void run() {
        while (!over.getAsBoolean()) {
            step();
        }
    }

    private void step() {
        KeyValueClient node = randomness.pick(nodes);
        turnTo(keys.take(place));
        Input request = inDoubt || randomness.chance(READS) ? new Input.Get(key) : write();
        switch (notebook.request(name + "." + life, node, request, randomness.between(TIMEOUT_MIN, TIMEOUT_MAX))) {
            case Reply.Responded<Output>(Output response, long _) -> {
                learn(response);
                stage.think(randomness.between(THINKING_MIN, THINKING_MAX));
            }
            case Reply.Never<Output> _ -> retreat(node);
            case Reply.Unknown<Output> _ -> {
                if (!(request instanceof Input.Get)) {
                    keys.unknownWrite(place);
                }
                life++;
                inDoubt = true;
                retreat(node);
            }
        }
    }

    private void turnTo(Bytes next) {
        if (!next.equals(key)) {
            key = next;
            inDoubt = true;
            seen = null;
        }
    }

    private Input write() {
        Bytes fresh = Bytes.utf8(name + "." + life + "=" + values++);
        if (randomness.chance(DELETES)) {
            return new Input.Delete(key);
        }
        if (!randomness.chance(SWAPS)) {
            return new Input.Put(key, fresh);
        }
        Bytes expected = seen;
        return expected == null ? new Input.PutIfAbsent(key, fresh) : new Input.CompareAndSet(key, expected, fresh);
    }

    private void learn(Output response) {
        if (response instanceof Output.Value(Optional<Bytes> value)) {
            seen = value.orElse(null);
            inDoubt = false;
        }
    }

    private void retreat(KeyValueClient node) {
        node.retryNow();
        stage.think(PAUSE_AFTER_FAILURE);
    }
}
