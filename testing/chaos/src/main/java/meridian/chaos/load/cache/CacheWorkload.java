package meridian.chaos.load.cache;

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
import javax.net.SocketFactory;
import meridian.base.Bytes;
import meridian.cache.cli.RespClient;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Timeline.FaultPeriod;
import meridian.chaos.load.Workload;
import meridian.chaos.load.Workload.Count;
import meridian.chaos.load.WorkloadContext;
import meridian.testkit.Await;
import meridian.testkit.History;
import meridian.testkit.KeyValueModel;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;
import meridian.testkit.Linearizability;
import meridian.testkit.SeededRandomness;

/**
 * Writers and readers of a few cache keys, on all nodes. The cache may lose the latest writes, but must never return an
 * unwritten value; in the end all nodes agree. Its durable keys must be linearizable.
 */
public final class CacheWorkload implements Workload {
    private static final String DISK_FULL = "-MISCONF";
    private static final Set<String> DISK_FAULTS =
            Set.of("diskfull", "overlap-diskfull", "eio", "powerloss-one", "powerloss-all");
    private static final Duration DISK_ALARM_MAX = Duration.ofSeconds(10);
    private static final int CLIENTS = 4;
    private static final int KEYS = 8;
    private static final int HITS_MIN = 400;
    private static final int DURABLE_RESPONSES_MIN = 50;
    private static final Duration BETWEEN = Duration.ofMillis(2);
    private static final Duration CALM_MAX = Duration.ofSeconds(30);

    private final WorkloadContext stage;
    private final Set<String> written = ConcurrentHashMap.newKeySet();
    private final Queue<String> read = new ConcurrentLinkedQueue<>();
    private final AtomicLong responses = new AtomicLong();
    private final History<Input, Output> durable = new History<>();

    /** Cases in which a client's own counter went back, and by how much. */
    private final Queue<String> losses = new ConcurrentLinkedQueue<>();

    private final Queue<Duration> diskRefusals = new ConcurrentLinkedQueue<>();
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

    static RespClient connect(Endpoint node) {
        return new RespClient(
                node.tls().map(SocketFactory.class::cast).orElseGet(SocketFactory::getDefault), node.port("cache"));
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

    /** Connects to another node whenever a connection closes. */
    private void go(int client, SeededRandomness randomness) {
        long count = 0;
        long counted = 0;
        for (int node = client; over.getCount() > 0; node++) {
            Endpoint endpoint = stage.endpoints().get(node % stage.endpoints().size());
            try (RespClient cache = connect(endpoint)) {
                while (!over.await(stage.thinkTime(BETWEEN).toNanos(), TimeUnit.NANOSECONDS)) {
                    String key = key(randomness.nextInt(KEYS));
                    if (randomness.nextInt(8) == 0) {
                        requestDurable(cache, client, "durable/" + key, client + "-" + count++, randomness);
                    } else if (randomness.nextInt(8) == 0) {
                        counted = increment(cache, client, counted);
                    } else if (randomness.nextInt(2) == 0) {
                        String value = key + "=" + client + "-" + count++;
                        written.add(value);
                        cache.request("set", key, value);
                    } else {
                        read.add(key + " " + cache.request("get", key));
                    }
                    responses.incrementAndGet();
                }
            } catch (UncheckedIOException _) {
                broken.incrementAndGet();
                stage.think(BETWEEN);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** Returns whether the reply reports a full disk. */
    private boolean noteDiskRefusal(String reply) {
        return reply.startsWith(DISK_FULL) && diskRefusals.add(stage.timeline().now());
    }

    private long increment(RespClient cache, int client, long before) {
        String reply =
                cache.request("incr", stage.prefix() + "counter-" + client).toString();
        if (noteDiskRefusal(reply)) {
            return before;
        }
        long after = Long.parseLong(reply.substring(1));
        if (after <= before) {
            losses.add(stage.timeline().now() + " client " + client + " lost " + (before - after + 1) + " of " + before
                    + " acknowledged increments");
        }
        return after;
    }

    private void requestDurable(RespClient cache, int client, String key, String value, SeededRandomness randomness) {
        Bytes name = Bytes.utf8(key);
        Input request = randomness.pick(List.<Input>of(
                new Input.Get(name), new Input.Delete(name), new Input.PutIfAbsent(name, Bytes.utf8(value))));
        History.Call<Input, Output> call = durable.invoke("client " + client, request);
        String reply = String.valueOf(
                switch (request) {
                    case Input.Get _ -> cache.request("get", key);
                    case Input.Delete _ -> cache.request("del", key);
                    default -> cache.request("setnx", key, value);
                });
        if (reply.startsWith("-TRYAGAIN") || noteDiskRefusal(reply)) {
            call.neverHappened();
        } else if (reply.startsWith(":")) {
            call.responded(new Output.Changed(reply.equals(":1")));
        } else if (!reply.startsWith("-")) {
            call.responded(new Output.Value(Optional.of(reply)
                    .filter(text -> text.startsWith("$"))
                    .map(text -> Bytes.utf8(text.substring(1)))));
        }
    }

    @Override
    public void stop() {
        over.countDown();
        Threads.join(threads);
    }

    @Override
    public Count count() {
        return new Count(responses.get(), broken.get());
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return List.of(
                checkReads(read, written),
                checkDurable(durable),
                checkDiskRefusals(diskRefusals, stage.timeline().troubles()),
                Finding.of("all nodes return the same values", () -> Await.until("they do", CALM_MAX, this::isSame)));
    }

    /** @param reads each a key, a space and the reply */
    static Finding checkReads(Collection<String> reads, Set<String> written) {
        return Finding.of("the cache returns only written values", () -> {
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

    static Finding checkDiskRefusals(Collection<Duration> times, List<FaultPeriod> faults) {
        return Finding.of("a full disk is reported only during a disk fault", () -> {
            for (Duration time : times) {
                Finding.require(faults.stream().anyMatch(fault -> explains(fault, time)), "MISCONF at %s", time);
            }
        });
    }

    private static boolean explains(FaultPeriod fault, Duration refusal) {
        return DISK_FAULTS.contains(fault.name())
                && refusal.compareTo(fault.stretch().begin()) >= 0
                && refusal.compareTo(fault.stretch().end().plus(DISK_ALARM_MAX)) <= 0;
    }

    static Finding checkDurable(History<Input, Output> history) {
        return Finding.of("durable keys are linearizable", () -> {
            long responded = history.operations().stream()
                    .filter(History.Operation::hasResponse)
                    .count();
            Finding.require(responded >= DURABLE_RESPONSES_MIN, "only %d responses arrived", responded);
            Linearizability.requireByKey(new KeyValueModel(), history.operations(), Input::key);
        });
    }

    private boolean isSame() {
        Set<Object> shown = new HashSet<>();
        for (Endpoint endpoint : stage.endpoints()) {
            try (RespClient cache = connect(endpoint)) {
                List<Object> all = new ArrayList<>();
                for (int i = 0; i < KEYS; i++) {
                    all.add(cache.request("get", key(i)));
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
