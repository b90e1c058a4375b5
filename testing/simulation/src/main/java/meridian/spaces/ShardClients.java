package meridian.spaces;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.base.KeyRange;
import meridian.store.Comparison;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.store.WatchEvent;
import meridian.testkit.Bank;
import meridian.testkit.History;
import meridian.testkit.ListAppend;
import meridian.testkit.ListAppend.Step;
import meridian.testkit.Scenario;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;

/** Bank transfers and list appends across shards and spaces, and the checks of what their clients were told. */
final class ShardClients {
    static final String SHARDED = "bank";
    static final String UNSHARDED = "ledger";
    static final List<String> ACCOUNTS =
            IntStream.range(0, 5).mapToObj(i -> "account/" + i).toList();
    static final List<String> LISTS =
            IntStream.range(0, 5).mapToObj(i -> "list/" + i).toList();

    private static final String FOREIGN_LIST = "meridian/space/" + UNSHARDED + "/list";
    private static final List<String> ALL_LISTS =
            Stream.concat(LISTS.stream(), Stream.of(FOREIGN_LIST)).toList();
    private static final long BALANCE = 100;
    private static final CompletableFuture<Boolean> FAILED = CompletableFuture.completedFuture(false);

    private final Simulation simulation;
    private final SeededRandomness randomness;
    private final History<List<Step>, List<List<Long>>> lists = new History<>();
    private final Bank bank = new Bank(Set.copyOf(ACCOUNTS), BALANCE * ACCOUNTS.size());
    private final List<Seen> reads = new ArrayList<>();
    private final Set<Written> writes = new LinkedHashSet<>();
    private long lastTransfer;
    private long values;

    private record Seen(KeyRange range, long revision, List<KeyValue> keys) {}

    private record Written(Bytes key, Bytes value, long revision) {}

    ShardClients(Simulation simulation) {
        this.simulation = simulation;
        this.randomness = simulation.fork();
    }

    Scenario.Traffic traffic() {
        return Scenario.Traffic.of(lists);
    }

    /** @param inOneShard whether the store's node currently routes a range to a single shard */
    CompletableFuture<Boolean> act(Store store, Predicate<KeyRange> inOneShard) {
        return switch (randomness.nextInt(10)) {
            case 0 -> readLists(store, KeyRange.prefix(Bytes.utf8("list/")));
            case 1, 2 -> readLists(store, single(randomness.pick(ALL_LISTS)));
            case 3, 4, 5 -> transfer(store, inOneShard);
            default -> append(store);
        };
    }

    CompletableFuture<Boolean> readAll(Store store) {
        return readLists(store, KeyRange.ALL).thenCombine(readLists(store, single(FOREIGN_LIST)), Boolean::logicalAnd);
    }

    private static KeyRange single(String key) {
        return KeyRange.single(Bytes.utf8(key));
    }

    private CompletableFuture<Boolean> read(
            Store store, RangeQuery query, Function<Seen, CompletableFuture<Boolean>> then) {
        return store.read(query).thenCompose(reply -> {
            if (!(reply instanceof Reply.Done<Result.Read> done)) {
                Invariant.check(!(reply instanceof Reply.Refused<?>), "%s is refused: %s", query, reply);
                return FAILED;
            }
            reads.add(new Seen(
                    query.range(), done.header().revision(), done.value().keyValues()));
            return then.apply(reads.getLast());
        });
    }

    private CompletableFuture<Boolean> readLists(Store store, KeyRange range) {
        List<String> names = (range.isSingle() ? ALL_LISTS : LISTS)
                .stream().filter(name -> range.contains(Bytes.utf8(name))).toList();
        var call = lists.invoke(
                "c" + ++values, names.stream().<Step>map(Step.Read::new).toList());
        return read(store, RangeQuery.of(range), seen -> {
            call.responded(
                    names.stream().map(name -> numbers(find(name, seen.keys))).toList());
            return CompletableFuture.completedFuture(true);
        });
    }

    private static Optional<KeyValue> find(String key, List<KeyValue> pairs) {
        return pairs.stream().filter(pair -> pair.key().toUtf8().equals(key)).findFirst();
    }

    private static List<Long> numbers(Optional<KeyValue> pair) {
        return pair.stream()
                .flatMap(each -> Stream.of(each.value().toUtf8().split(" ")))
                .map(Long::parseLong)
                .toList();
    }

    private static Comparison unchanged(String key, List<KeyValue> read) {
        return new Comparison(
                single(key),
                Comparison.Target.MOD_REVISION,
                Comparison.Relation.EQUAL,
                find(key, read).map(KeyValue::modRevision).orElse(0L),
                Bytes.EMPTY);
    }

    private static Operation put(String key, Object value) {
        return Operation.Put.of(Bytes.utf8(key), Bytes.utf8(value.toString()));
    }

    private CompletableFuture<Boolean> append(Store store) {
        List<Step> steps = Stream.generate(() -> randomness.pick(ALL_LISTS))
                .limit(randomness.between(1, 3))
                .distinct()
                .<Step>map(key -> randomness.chance(0.6) ? new Step.Append(key, ++values) : new Step.Read(key))
                .toList();
        List<KeyValue> known = new ArrayList<>();
        return CompletableFuture.allOf(steps.stream()
                        .filter(Step.Append.class::isInstance)
                        .map(step -> read(
                                store,
                                RangeQuery.of(single(step.key())).asSerializable(),
                                seen -> CompletableFuture.completedFuture(known.addAll(seen.keys))))
                        .toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> append(store, steps, known));
    }

    private CompletableFuture<Boolean> append(Store store, List<Step> steps, List<KeyValue> known) {
        var call = lists.invoke("c" + ++values, steps);
        Transaction transaction = new Transaction(
                steps.stream()
                        .filter(Step.Append.class::isInstance)
                        .map(step -> unchanged(step.key(), known))
                        .toList(),
                steps.stream()
                        .map(step -> step instanceof Step.Append(String key, long value)
                                ? put(
                                        key,
                                        find(key, known)
                                                        .map(pair ->
                                                                pair.value().toUtf8() + " ")
                                                        .orElse("")
                                                + value)
                                : new Operation.Read(RangeQuery.of(single(step.key()))))
                        .toList(),
                List.of());
        return write(store, transaction).thenApply(reply -> {
            if (reply instanceof Reply.Done<Store.TransactionResult> done
                    && done.value().succeeded()) {
                call.responded(done.value().results().stream()
                        .filter(Result.Read.class::isInstance)
                        .map(read -> numbers(
                                ((Result.Read) read).keyValues().stream().findFirst()))
                        .toList());
            } else if (!(reply instanceof Reply.Unknown<?>)) {
                call.neverHappened();
            }
            return true;
        });
    }

    private CompletableFuture<Boolean> transfer(Store store, Predicate<KeyRange> inOneShard) {
        RangeQuery all = RangeQuery.of(KeyRange.prefix(Bytes.utf8("account/")));
        long acknowledged = lastTransfer;
        RangeQuery query = randomness.pick(List.of(all, all.asSerializable(), all.at(acknowledged)));
        boolean beganInOneShard = inOneShard.test(all.range());
        return read(store, query, seen -> {
            // Across shards a serializable read asks their leaders. Within one shard any replica may answer it.
            boolean mayBeStale = query.serializable() && (beganInOneShard || inOneShard.test(all.range()));
            Invariant.check(mayBeStale || seen.revision >= acknowledged, "a snapshot lacks revision %d", acknowledged);
            Map<String, Long> balances = new TreeMap<>();
            seen.keys.forEach(pair -> balances.put(
                    pair.key().toUtf8(), Long.parseLong(pair.value().toUtf8())));
            if (balances.isEmpty()) {
                ACCOUNTS.forEach(account -> balances.put(account, BALANCE));
            } else {
                bank.require(balances);
                String from = randomness.pick(ACCOUNTS);
                String to = randomness.pick(ACCOUNTS);
                long amount = randomness.between(0, balances.getOrDefault(from, 0L));
                balances.keySet().retainAll(List.of(from, to));
                balances.merge(from, -amount, Long::sum);
                balances.merge(to, amount, Long::sum);
            }
            Transaction transfer = new Transaction(
                    balances.keySet().stream()
                            .map(key -> unchanged(key, seen.keys))
                            .toList(),
                    balances.entrySet().stream()
                            .map(each -> put(each.getKey(), each.getValue()))
                            .toList(),
                    List.of());
            return write(store, transfer).thenApply(reply -> {
                if (reply instanceof Reply.Done<Store.TransactionResult> done
                        && done.value().succeeded()) {
                    lastTransfer = Math.max(lastTransfer, done.header().revision());
                }
                return true;
            });
        });
    }

    private CompletableFuture<Reply<Store.TransactionResult>> write(Store store, Transaction transaction) {
        return store.transact(transaction).thenApply(reply -> {
            simulation.note(transaction.then() + ": " + reply);
            Invariant.check(!(reply instanceof Reply.Refused<?>), "%s is refused: %s", transaction, reply);
            if (reply instanceof Reply.Done<Store.TransactionResult> done
                    && done.value().succeeded()) {
                for (int i = 0; i < transaction.then().size(); i++) {
                    if (transaction.then().get(i) instanceof Operation.Put put) {
                        writes.add(new Written(
                                put.key(), put.value(), done.header().revision()));
                    } else if (transaction.then().get(i) instanceof Operation.Read read) {
                        reads.add(new Seen(
                                read.query().range(),
                                done.header().revision(),
                                ((Result.Read) done.value().results().get(i)).keyValues()));
                    }
                }
            }
            return reply;
        });
    }

    /** @param history of the sharded space, by revision. It must explain every response */
    void require(List<WatchEvent> history) {
        Invariant.check(lastTransfer > 0 && writes.size() > 2 * ACCOUNTS.size(), "too little was acknowledged");
        ListAppend.require(lists.everything());
        writes.removeIf(write -> write.key.toUtf8().equals(FOREIGN_LIST));
        history.forEach(event -> writes.remove(
                new Written(event.keyValue().key(), event.keyValue().value(), event.revision())));
        Invariant.check(writes.isEmpty(), "the history lacks %s", writes);
        for (Seen read : reads) {
            Map<Bytes, KeyValue> state = new TreeMap<>();
            history.stream()
                    .takeWhile(event -> event.revision() <= read.revision)
                    .map(WatchEvent::keyValue)
                    .filter(pair -> read.range.contains(pair.key()))
                    .forEach(pair -> state.put(pair.key(), pair));
            Invariant.check(
                    read.range.equals(single(FOREIGN_LIST)) || read.keys.equals(List.copyOf(state.values())),
                    "the history contradicts %s: %s",
                    read,
                    state);
        }
    }
}
