package meridian.chaos.load;

import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Bytes;
import meridian.testkit.SeededRandomness;

/** Repeatedly changes several keys atomically, on any node. */
final class WatchWriter {
    private static final Duration TIMEOUT = Duration.ofMillis(1500);
    private static final Duration THINKING_MIN = Duration.ofMillis(50);
    private static final Duration THINKING_MAX = Duration.ofMillis(200);
    private static final int KEYS_PER_WRITE = 3;
    private static final double DELETES = 0.2;

    private final String name;
    private final List<Bytes> keys;
    private final List<StoreClient> nodes;
    private final WorkloadContext stage;
    private final SeededRandomness randomness;
    private int values;

    WatchWriter(String name, List<Bytes> keys, List<StoreClient> nodes, WorkloadContext stage) {
        this.name = name;
        this.keys = keys;
        this.nodes = nodes;
        this.stage = stage;
        this.randomness = stage.randomness().fork();
    }

    void think() {
        stage.think(randomness.between(THINKING_MIN, THINKING_MAX));
    }

    Reply<TxnResponse> step() {
        StoreClient node = randomness.pick(nodes);
        node.retryNow();
        return node.transact(change(), TIMEOUT);
    }

    private TxnRequest change() {
        List<Bytes> left = new ArrayList<>(keys);
        TxnRequest.Builder transaction = TxnRequest.newBuilder();
        for (int i = 0; i < KEYS_PER_WRITE; i++) {
            Bytes key = left.remove(randomness.nextInt(left.size()));
            transaction.addSuccess(
                    randomness.chance(DELETES)
                            ? EtcdMessages.delete(key)
                            : EtcdMessages.put(key, Bytes.utf8(name + " " + values++)));
        }
        return transaction.build();
    }
}
