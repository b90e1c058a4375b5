package meridian.chaos.load;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Bytes;
import meridian.cache.cli.RespClient;
import meridian.chaos.base.Await;
import meridian.chaos.base.Folders;
import meridian.chaos.load.Workload.Count;
import meridian.testkit.History;
import meridian.testkit.KeyValueModel;
import meridian.testkit.KeyValueModel.Answer;
import meridian.testkit.KeyValueModel.Ask;
import meridian.testkit.Linearizability;
import meridian.testkit.SeededRandomness;

/**
 * Writers and readers of a few keys of the cache, on all nodes. It may forget what was written last, and must never show what
 * nobody has written; in the end all nodes show the same. Its durable keys have to be linearizable.
 */
public final class CacheWorkload implements Workload {
    private static final int CLIENTS = 4;
    private static final int KEYS = 8;
    private static final int HITS_MIN = 400;
    private static final int DURABLE_ANSWERS_MIN = 50;
    private static final Duration BETWEEN = Duration.ofMillis(2);
    private static final Duration CALM_MAX = Duration.ofSeconds(30);

    private final WorkloadContext stage;
    private final Set<String> written = ConcurrentHashMap.newKeySet();
    private final Queue<String> read = new ConcurrentLinkedQueue<>();
    private final AtomicLong answers = new AtomicLong();
    private final History<Ask, Answer> durable = new History<>();

    /** Where a client found its own counter lower than it was told before, and by how much. */
    private final Queue<String> losses = new ConcurrentLinkedQueue<>();

    private final AtomicLong broken = new AtomicLong();
    private final CountDownLatch over = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();

    public CacheWorkload(WorkloadContext stage) {
        this.stage = stage;
    }

    @Override
    public String name() {
        return stage.name();
    }

    private String key(int number) {
        return stage.prefix() + number;
    }

    @Override
    public void start() {
        for (int i = 0; i < CLIENTS; i++) {
            int number = i;
            SeededRandomness randomness = stage.randomness().fork();
            threads.add(Thread.ofPlatform().start(() -> go(number, randomness)));
        }
    }

    /** Connects to another node whenever a connection ends. */
    private void go(int client, SeededRandomness randomness) {
        long count = 0;
        long counted = 0;
        for (int node = client; over.getCount() > 0; node++) {
            Endpoint endpoint = stage.endpoints().get(node % stage.endpoints().size());
            try (RespClient cache = new RespClient(endpoint.port("cache").port())) {
                while (!over.await(BETWEEN.toNanos(), TimeUnit.NANOSECONDS)) {
                    String key = key(randomness.nextInt(KEYS));
                    if (randomness.nextInt(8) == 0) {
                        askDurable(cache, client, "durable/" + key, client + "-" + count++, randomness);
                    } else if (randomness.nextInt(8) == 0) {
                        counted = increment(cache, client, counted);
                    } else if (randomness.nextInt(2) == 0) {
                        String value = key + "=" + client + "-" + count++;
                        written.add(value);
                        cache.ask("set", key, value);
                    } else {
                        read.add(key + " " + cache.ask("get", key));
                    }
                    answers.incrementAndGet();
                }
            } catch (UncheckedIOException _) {
                broken.incrementAndGet();
                Await.pause(BETWEEN);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private long increment(RespClient cache, int client, long before) {
        long after = Long.parseLong(cache.ask("incr", stage.prefix() + "counter-" + client)
                .toString()
                .substring(1));
        if (after <= before) {
            losses.add(stage.timeline().now() + " client " + client + " lost " + (before - after + 1) + " of " + before
                    + " acknowledged increments");
        }
        return after;
    }

    private void askDurable(RespClient cache, int client, String key, String value, SeededRandomness randomness) {
        Bytes name = Bytes.utf8(key);
        Ask ask = randomness.pick(
                List.<Ask>of(new Ask.Get(name), new Ask.Delete(name), new Ask.PutIfAbsent(name, Bytes.utf8(value))));
        History.Call<Ask, Answer> call = durable.invoke("client " + client, ask);
        String reply = String.valueOf(
                switch (ask) {
                    case Ask.Get _ -> cache.ask("get", key);
                    case Ask.Delete _ -> cache.ask("del", key);
                    default -> cache.ask("setnx", key, value);
                });
        if (reply.startsWith("-TRYAGAIN")) {
            call.neverHappened();
        } else if (reply.startsWith(":")) {
            call.answered(new Answer.Changed(reply.equals(":1")));
        } else if (!reply.startsWith("-")) {
            call.answered(new Answer.Value(Optional.of(reply)
                    .filter(text -> text.startsWith("$"))
                    .map(text -> Bytes.utf8(text.substring(1)))));
        }
    }

    @Override
    public void stop() {
        over.countDown();
        Await.end(threads);
    }

    @Override
    public Count count() {
        return new Count(answers.get(), broken.get());
    }

    @Override
    public List<Finding> judge(FinalState truth) {
        return List.of(
                checkReads(read, written),
                checkDurable(durable),
                Finding.of("all nodes show the same cache", () -> Await.until("they do", CALM_MAX, this::isSame)));
    }

    /** @param reads each a key, a space and the reply */
    static Finding checkReads(Collection<String> reads, Set<String> written) {
        return Finding.of("the cache shows only what was written", () -> {
            for (String each : reads) {
                int blank = each.indexOf(' ');
                String value = each.substring(blank + 1);
                Finding.require(
                        value.equals("nil")
                                || (value.startsWith("$" + each.substring(0, blank) + "=")
                                        && written.contains(value.substring(1))),
                        "it was never written: %s",
                        each);
            }
            // Keys are written as often as they are read, so even a lost shard is filled again at once.
            long hits = reads.stream().filter(each -> !each.endsWith(" nil")).count();
            Finding.require(
                    hits >= HITS_MIN && hits > reads.size() / 2,
                    "only %d of %d reads found a value",
                    hits,
                    reads.size());
        });
    }

    static Finding checkDurable(History<Ask, Answer> history) {
        return Finding.of("durable keys are linearizable", () -> {
            long answered = history.operations().stream()
                    .filter(History.Operation::isAnswered)
                    .count();
            Finding.require(answered >= DURABLE_ANSWERS_MIN, "only %d answers came", answered);
            Linearizability.requireByKey(new KeyValueModel(), history.operations(), Ask::key);
        });
    }

    private boolean isSame() {
        Set<Object> shown = new HashSet<>();
        for (Endpoint endpoint : stage.endpoints()) {
            try (RespClient cache = new RespClient(endpoint.port("cache").port())) {
                List<Object> all = new ArrayList<>();
                for (int i = 0; i < KEYS; i++) {
                    all.add(cache.ask("get", key(i)));
                }
                shown.add(all);
            } catch (UncheckedIOException _) {
                return false;
            }
        }
        return shown.size() == 1;
    }

    @Override
    public void save(Path folder) {
        Folders.write(folder.resolve(name() + ".txt"), Finding.lines(read));
        Folders.write(folder.resolve(name() + "-losses.txt"), Finding.lines(losses));
        Folders.write(folder.resolve(name() + "-durable.txt"), Finding.lines(durable.everything()));
    }

    @Override
    public void close() {
        over.countDown();
    }
}
