package meridian.cache.durable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.Environment;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Args;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.engine.Command;
import meridian.cache.engine.CommandTable;
import meridian.cache.engine.ExternalKeys;
import meridian.cache.engine.Slot;
import meridian.cluster.SystemState;
import meridian.store.Reply;

/**
 * Runs commands on durable keys with optimistic concurrency control: reads their rows from the store, runs the command,
 * and writes the result if the rows are unchanged. So any node may do it, even concurrently. Used by the cache's
 * thread.
 */
public final class DurableKeys implements ExternalKeys {
    // Prefixes in the system state.
    public static final String VALUES = "keys/";
    public static final String EXPIRY_INDEX = "ends/";

    private static final int ATTEMPTS_MAX = 20;
    private static final long WAITING_BYTES_MAX = 32 << 20;
    private static final int REQUEST_OVERHEAD = 2048;
    private static final CompletableFuture<?> COMPLETED = CompletableFuture.completedFuture(true);

    private final List<byte[]> prefixes;
    private final Rows rows;
    private final Sandbox sandbox;
    private final Clock clock;
    private final Executor loop;
    private final Supplier<Optional<String>> diskRefusal;

    /** This node's last request for each key. Requests are serialized to avoid conflicts. */
    private final Map<Bytes, CompletableFuture<?>> last = new HashMap<>();

    private long waitingBytes;
    private CompletableFuture<?> sweep = COMPLETED;

    /** @param prefixes a key is durable if its name or its hash tag begins with one of them */
    public DurableKeys(
            List<String> prefixes,
            SystemState state,
            CommandTable commands,
            AccessRules rules,
            Environment ports,
            Executor loop,
            Supplier<Optional<String>> diskRefusal) {
        this.diskRefusal = diskRefusal;
        this.prefixes = prefixes.stream()
                .map(each -> each.getBytes(StandardCharsets.UTF_8))
                .toList();
        this.rows = new Rows(state);
        this.sandbox = new Sandbox(commands, rules, ports);
        this.clock = ports.clock();
        this.loop = loop;
    }

    private boolean isDurable(byte[] key) {
        int tag = Slot.tag(key);
        return prefixes.stream().anyMatch(prefix -> isAt(prefix, key, 0) || isAt(prefix, key, tag));
    }

    private static boolean isAt(byte[] prefix, byte[] key, int place) {
        return Arrays.equals(prefix, 0, prefix.length, key, place, Math.min(key.length, place + prefix.length));
    }

    private static Stream<byte[]> keys(Command command, byte[][] args) {
        return Arrays.stream(command.keys().find(args)).mapToObj(place -> args[place]);
    }

    @Override
    public boolean areNamed(Command command, byte[][] args) {
        return keys(command, args).anyMatch(this::isDurable);
    }

    @Override
    public boolean take(Cache cache, Client client, Command command, byte[][] args) {
        List<byte[][]> queued = client.queued();
        if (queued != null) {
            return command.name().equals("exec") && !client.isSpoiled() && takeTransaction(cache, client, queued);
        }
        if (!areNamed(command, args)) {
            return false;
        }
        new Request(cache, client, List.<byte[][]>of(args), Map.of()).begin(false);
        return true;
    }

    private boolean takeTransaction(Cache cache, Client client, List<byte[][]> queued) {
        List<byte[][]> commands = new ArrayList<>(queued);
        commands.addFirst(Args.of("multi"));
        commands.add(Args.of("exec"));
        Request request = new Request(cache, client, commands, Map.copyOf(client.watchedRevisions()));
        if (request.watched.isEmpty() && request.keys.stream().noneMatch(this::isDurable)) {
            return false;
        }
        boolean watchesOthers = client.isWatching();
        client.end();
        cache.unwatch(client);
        request.begin(watchesOthers);
        return true;
    }

    /** Called periodically, on one node. */
    public void removeExpired() {
        if (sweep.isDone()) {
            CompletableFuture<Boolean> some = rows.removeExpired(clock.unixMillis());
            sweep = some;
            some.thenAcceptAsync(
                    more -> {
                        if (more) {
                            removeExpired();
                        }
                    },
                    loop);
        }
    }

    /** Executes one command or transaction on durable keys. */
    private final class Request {
        private final Cache cache;
        private final Client client;
        private final List<byte[][]> commands;
        private final Map<Bytes, Long> watched;
        private final List<byte[]> keys;
        private final List<Bytes> names;
        private final CompletableFuture<Consumer<meridian.cache.engine.Reply>> response = new CompletableFuture<>();
        private int attempts;

        Request(Cache cache, Client client, List<byte[][]> commands, Map<Bytes, Long> watched) {
            this.cache = cache;
            this.client = client;
            this.commands = commands;
            this.watched = watched;
            this.keys =
                    commands.stream().flatMap(args -> keys(command(args), args)).toList();
            this.names = Stream.concat(
                            keys.stream().map(key -> Row.name(client.database().number(), key)),
                            watched.keySet().stream())
                    .distinct()
                    .toList();
        }

        private Command command(byte[][] args) {
            return Objects.requireNonNull(cache.commands().find(args[0]));
        }

        void begin(boolean watchesOthers) {
            if (watchesOthers || !keys.stream().allMatch(DurableKeys.this::isDurable)) {
                client.reply().error("ERR durable keys and others cannot be used in one command or transaction");
            } else if (names.stream()
                    .anyMatch(name ->
                            Byte.toUnsignedInt(name.at(0)) != client.database().number())) {
                client.reply().error("ERR durable keys of several databases cannot be used together");
            } else if (names.size() + client.watchedRevisions().size() > Rows.AT_ONCE) {
                client.reply().error("ERR at most " + Rows.AT_ONCE + " durable keys can be used together");
            } else if (waitingBytes > WAITING_BYTES_MAX) {
                client.reply().error("TRYAGAIN too many commands wait for the store");
            } else {
                enqueue();
            }
        }

        private void enqueue() {
            long bytes = REQUEST_OVERHEAD
                    + commands.stream()
                            .flatMap(Arrays::stream)
                            .mapToLong(word -> word.length)
                            .sum();
            waitingBytes += bytes;
            var goOn = cache.pause(client);
            response.thenAccept(reply -> {
                waitingBytes -= bytes;
                names.forEach(name -> last.remove(name, response));
                goOn.accept(reply);
            });
            CompletableFuture<?>[] earlier = names.stream()
                    .map(name -> last.getOrDefault(name, COMPLETED))
                    .toArray(CompletableFuture<?>[]::new);
            names.forEach(name -> last.put(name, response));
            CompletableFuture.allOf(earlier).thenRunAsync(this::attempt, loop);
        }

        private void attempt() {
            // A disconnected client needs no reply, and must not delay others.
            if (++attempts > ATTEMPTS_MAX || !cache.isWaiting(client)) {
                fail("TRYAGAIN others change these keys all the time");
            } else {
                then(rows.read(names), this::run);
            }
        }

        private void run(List<Row> before) {
            if (before.stream().anyMatch(row -> watched.getOrDefault(row.name(), row.revision()) != row.revision())) {
                response.complete(reply -> reply.noArray());
                return;
            }
            if (command(commands.getFirst()).name().equals("watch")) {
                before.forEach(row -> client.watchedRevisions().putIfAbsent(row.name(), row.revision()));
            }
            Sandbox.Outcome outcome = sandbox.run(client, commands, before);
            if (outcome.rows().equals(before)) {
                finish(outcome);
                return;
            }
            Optional<String> diskFull = size(outcome.rows()) > size(before) ? diskRefusal.get() : Optional.empty();
            if (diskFull.isPresent()) {
                fail("MISCONF " + diskFull.get());
                return;
            }
            then(rows.replace(before, outcome.rows()), written -> {
                if (written) {
                    finish(outcome);
                } else {
                    attempt();
                }
            });
        }

        private static long size(List<Row> rows) {
            return rows.stream().mapToLong(row -> row.packed().length()).sum();
        }

        private void finish(Sandbox.Outcome outcome) {
            outcome.messages()
                    .forEach(message -> cache.publishEverywhere(
                            message.channel().array(), message.text().array()));
            response.complete(reply -> {
                reply.copy(outcome.reply().array());
                keys.forEach(key -> cache.forbidKeeping(client, key));
            });
        }

        private <T> void then(CompletableFuture<Reply<T>> requested, Consumer<T> next) {
            requested
                    .thenAcceptAsync(
                            reply -> {
                                switch (reply) {
                                    case Reply.Done<T> done -> next.accept(done.value());
                                    case Reply.Refused<T> refused ->
                                        fail("ERR the store refuses it: " + refused.error());
                                    case Reply.NotApplied<T> not -> fail("TRYAGAIN it was not done: " + not.message());
                                    case Reply.Unknown<T> unknown ->
                                        fail("UNKNOWN it may have been done: " + unknown.message());
                                }
                            },
                            loop)
                    .whenCompleteAsync(
                            (_, failure) -> {
                                if (failure != null) {
                                    fail("UNKNOWN it may have been done: " + failure.getMessage());
                                }
                            },
                            loop);
        }

        private void fail(String error) {
            response.complete(reply -> reply.error(error));
        }
    }
}
