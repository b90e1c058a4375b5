package meridian.store.shard;

import static meridian.store.MachineFixture.bytes;
import static meridian.store.MachineFixture.error;
import static meridian.store.MachineFixture.revision;
import static meridian.store.MachineFixture.texts;
import static meridian.store.MachineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import meridian.access.AccessChange;
import meridian.access.AccessProblem;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Urgency;
import meridian.store.Comparison;
import meridian.store.KeyBrowser;
import meridian.store.MachineFixture;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.StoreError;
import meridian.store.SystemKeys;
import meridian.store.Transaction;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.store.feed.FeedStore;
import meridian.store.feed.LocalFeedStore;
import meridian.store.log.FeatureLevel;
import meridian.store.log.Part;
import meridian.store.log.ShardCommand;
import meridian.store.log.TransactionId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class RoutedStoreTest {
    private static final StoreError DENIED = new StoreError.AccessRefused(AccessProblem.PERMISSION_DENIED);
    private static final int QUEUED_BYTES_MAX = 100_000;

    private final Semaphore news = new Semaphore(0);
    private ShardsFixture fixture;
    private Store sharded;
    private Store whole;

    @BeforeEach
    void open(@TempDir Path folder) {
        open(folder, StoreConfig.DEFAULT.requests().timeout(), QUEUED_BYTES_MAX);
    }

    private void open(Path folder, Duration timeout, long queuedBytesMax) {
        StoreConfig usual = StoreConfig.DEFAULT;
        StoreConfig.Requests requests = usual.requests();
        fixture = new ShardsFixture(
                folder,
                new StoreConfig(
                        new StoreConfig.Requests(
                                requests.operationsMax(),
                                requests.operationsTotalMax(),
                                requests.bytesMax(),
                                requests.outstandingMax(),
                                timeout,
                                requests.deleteTimeout(),
                                requests.backoffMin(),
                                requests.backoffMax()),
                        usual.reads(),
                        usual.leases(),
                        new StoreConfig.Watches(20, 1000, 1000, queuedBytesMax, 1000, 1000),
                        Duration.ZERO,
                        0));
        sharded = fixture.space("sharded", "m/5");
        whole = fixture.space("whole");
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static Transaction puts(String... keys) {
        return new Transaction(
                List.of(),
                Stream.of(keys)
                        .<Operation>map(key -> Operation.Put.of(bytes(key), bytes("v")))
                        .toList(),
                List.of());
    }

    private static Reply<Store.TransactionResult> put(Store store, String... keys) {
        return store.transact(puts(keys)).join();
    }

    private static List<String> list(Store store, String prefix) {
        return texts(
                value(store.read(RangeQuery.of(KeyRange.prefix(bytes(prefix)))).join())
                        .keyValues());
    }

    private Watcher watch(Store store, String prefix, long from) throws InterruptedException {
        Watcher watcher = store.watch(
                new WatchQuery(KeyRange.prefix(bytes(prefix)), from, true, true, false), _ -> news.release());
        awaitSync(watcher);
        return watcher;
    }

    private void awaitSync(Watcher watcher) throws InterruptedException {
        while (watcher.isSyncing()) {
            news.acquire();
        }
    }

    /** The keys of the next revision; none if the watch has ended. */
    private List<String> next(Watcher watcher) throws InterruptedException {
        for (; ; news.acquire()) {
            List<WatchEvent> events = watcher.poll(1).events();
            if (!events.isEmpty() || watcher.ending().isPresent()) {
                return events.stream()
                        .map(event -> event.keyValue().key().toUtf8())
                        .toList();
            }
        }
    }

    @Test
    void a_transaction_writes_other_spaces_at_one_revision() {
        Store other = fixture.space("other", "k");

        long revision = revision(put(sharded, "a", "z", "meridian/space/whole/w", "meridian/space/other/o"));

        assertThat(Stream.of(sharded, whole, other)
                        .flatMap(store ->
                                value(store.read(RangeQuery.of(KeyRange.ALL)).join()).keyValues().stream()))
                .allMatch(pair -> pair.modRevision() == revision)
                .extracting(pair -> pair.key().toUtf8())
                .containsExactly("a", "z", "w", "o");
        assertThat(list(sharded, "meridian/space/whole/")).containsExactly("meridian/space/whole/w=v");
    }

    @Test
    void a_fence_in_an_unsharded_space_guards_writes_to_shards() {
        long lease = value(whole.grantLease(0, Duration.ofMinutes(1)).join()).id();
        long fence = revision(whole.transact(
                        Transaction.of(new Operation.Put(bytes("lock"), Bytes.EMPTY, lease, false, false, false)))
                .join());
        List<Comparison> held = List.of(new Comparison(
                KeyRange.single(bytes("meridian/space/whole/lock")),
                Comparison.Target.CREATE_REVISION,
                Comparison.Relation.EQUAL,
                fence,
                Bytes.EMPTY));

        value(sharded.transact(new Transaction(held, puts("a", "z").then(), List.of()))
                .join());
        value(whole.revokeLease(lease).join());
        value(sharded.transact(new Transaction(held, puts("b", "y").then(), List.of()))
                .join());

        assertThat(list(sharded, "")).containsExactly("a=v", "z=v");
    }

    @Test
    void leases_work_through_a_node_without_a_replica() {
        Store.Lease lease = value(whole.grantLease(0, Duration.ofMinutes(1)).join());
        value(whole.transact(
                        Transaction.of(new Operation.Put(bytes("k"), Bytes.EMPTY, lease.id(), false, false, false)))
                .join());

        assertThat(value(whole.keepAlive(lease.id()).join())).isEqualTo(lease);
        assertThat(value(whole.leaseStatus(lease.id(), true).join()).keys()).containsExactly(bytes("k"));
        assertThat(value(whole.leases().join())).containsExactly(lease.id());
    }

    @Test
    void what_shards_cannot_do_is_refused_with_the_reason() {
        fixture.space("second");
        fixture.space("meridian-internal");

        assertThat(put(sharded, "meridian/space/whole/k", "meridian/space/second/k"))
                .asString()
                .contains("at most one space that is not sharded");
        assertThat(Stream.of("missing/k", "meridian-internal/k", "whole"))
                .allSatisfy(key -> assertThat(put(sharded, "meridian/space/" + key))
                        .asString()
                        .contains("of another Raft space"));
        assertThat(sharded.grantLease(0, Duration.ofMinutes(1)).join())
                .asString()
                .contains("a sharded space has no leases");
        assertThat(put(sharded, "meridian/space/sharded/k")).asString().contains("itself is named without");
        assertThat(sharded.hash(0).join()).asString().contains("a sharded space has no hash");
        assertThat(whole.hash(0).join()).asString().contains("this node has no replica");
        assertThatThrownBy(sharded::snapshot).hasMessageContaining("meridian backup");
    }

    @Test
    void the_system_keys_of_another_space_stay_hidden() {
        value(fixture.group(3)
                .storeWithSystemKeys()
                .transact(Transaction.of(Operation.Put.of(SystemKeys.key("secret"), Bytes.EMPTY)))
                .join());

        assertThat(list(sharded, "meridian/space/whole/")).isEmpty();
        assertThat(sharded.transact(Transaction.of(Operation.Put.of(
                                bytes("meridian/space/whole/").concat(SystemKeys.key("x")), Bytes.EMPTY)))
                        .join())
                .asString()
                .contains("are reserved");
    }

    @Test
    void each_group_checks_the_permissions_of_its_own_space() throws InterruptedException {
        value(fixture.group(0).adoptFeatureLevel(FeatureLevel.NEWEST).join());
        fixture.changeAccess(
                new AccessChange.AddUser("root", ""),
                new AccessChange.GrantRole("root", "root"),
                new AccessChange.AddUser("ann", ""),
                new AccessChange.AddRole("r"),
                new AccessChange.GrantRole("ann", "r"),
                new AccessChange.GrantPermission(
                        "r", new Permission("sharded", Permission.Action.READ_WRITE, bytes("m"), bytes("n"))),
                new AccessChange.Enable(Bytes.wrap(new byte[32])));
        Store ann = sharded.as(new Caller.Certified("ann"));
        Watcher watcher = watch(ann, "m/", 0);

        assertThat(error(put(sharded, "m/1"))).isEqualTo(new StoreError.AccessRefused(AccessProblem.LOGIN_REQUIRED));
        assertThat(List.of(
                        put(ann, "m/1", "z"),
                        put(ann, "a", "m/9"),
                        put(ann, "m/1", "meridian/space/whole/m"),
                        ann.read(RangeQuery.of(KeyRange.ALL)).join(),
                        ann.read(RangeQuery.of(KeyRange.ALL).asSerializable()).join(),
                        ann.read(RangeQuery.of(KeyRange.ALL).at(1)).join(),
                        ann.compact(1).join()))
                .allSatisfy(reply -> assertThat(error(reply)).isEqualTo(DENIED));
        value(put(ann, "m/2", "m/8"));
        assertThat(next(watcher)).containsExactly("m/2", "m/8");
        fixture.changeAccess(new AccessChange.RevokeRole("ann", "r"));
        value(put(sharded.as(Caller.NODE), "m/3"));
        assertThat(next(watcher)).isEmpty();
        assertThat(watcher.ending()).contains(DENIED);
    }

    @Test
    void a_client_cannot_raise_shards_to_a_future_revision() {
        long future = revision(put(sharded, "a")) * 2;

        assertThat(error(sharded.read(RangeQuery.of(KeyRange.ALL).at(future)).join()))
                .isInstanceOf(StoreError.FutureRevision.class);
        assertThat(error(sharded.compact(future).join())).isInstanceOf(StoreError.FutureRevision.class);
        assertThat(revision(put(sharded, "z"))).isLessThan(future);
    }

    @Test
    void a_compaction_applies_to_idle_shards_too() throws InterruptedException {
        long old = revision(put(sharded, "z"));
        long newest = revision(put(sharded, "a"));

        value(sharded.compact(newest).join());

        assertThat(error(sharded.read(RangeQuery.of(KeyRange.single(bytes("z"))).at(old))
                        .join()))
                .isEqualTo(new StoreError.Compacted(newest));
        Watcher watcher = watch(sharded, "", old);
        assertThat(next(watcher)).isEmpty();
        assertThat(watcher.ending()).contains(new StoreError.Compacted(newest));
    }

    @Test
    void a_watch_begins_now_and_does_not_wait_for_an_idle_shard() throws InterruptedException {
        value(put(sharded, "a", "z"));
        Watcher watcher = watch(sharded, "", 0);

        value(put(sharded, "b"));

        assertThat(next(watcher)).containsExactly("b");
    }

    @Test
    void a_watch_of_one_shard_gets_a_commit_that_is_resolved_after_later_writes() throws InterruptedException {
        Watcher watcher = watch(sharded, "a", 0);
        GroupClient shard = fixture.router.client(1);
        TransactionId id = new TransactionId(1, 1, 2);
        long prepared = revision(lock(id, 1, "a1"));
        value(put(sharded, "b"));
        value(put(sharded, "a2"));

        value(shard.submit(
                        new ShardCommand.Resolve(
                                id, Optional.of(new ShardCommand.Commit(prepared + 1, BitSet.valueOf(new long[] {1})))),
                        Urgency.AT_ONCE)
                .join());

        assertThat(List.of(next(watcher), next(watcher))).containsExactly(List.of("a1"), List.of("a2"));
    }

    /** With an older holder of the lock a transaction aborts and retries; with a younger one it waits. */
    @ParameterizedTest
    @CsvSource({"a, 1", "a z, 1", "a z, " + Long.MAX_VALUE})
    void a_canceled_request_stops_waiting_and_does_not_block_younger_ones(
            String keys, long holderAge, @TempDir Path folder) {
        // Only the cancellation can end the request.
        close();
        open(folder, Duration.ofHours(1), QUEUED_BYTES_MAX);
        TransactionId holder = new TransactionId(1, 1, 2);
        value(lock(holder, holderAge, "a"));
        AtomicBoolean canceled = new AtomicBoolean();
        var request = sharded.withCancellation(canceled::get).transact(puts(keys.split(" ", -1)));
        assertThat(request).isNotDone();

        canceled.set(true);

        assertThat(request)
                .succeedsWithin(Duration.ofSeconds(20))
                .isEqualTo(Replies.unavailable("the request was canceled"));
        value(fixture.router
                .client(1)
                .submit(new ShardCommand.Resolve(holder, Optional.empty()), Urgency.AT_ONCE)
                .join());
        assertThat(Stream.of("a", "z").flatMap(key -> list(sharded, key).stream()))
                .isEmpty();
        value(lock(new TransactionId(2, 2, 2), Long.MAX_VALUE, "a"));
    }

    private Reply<?> lock(TransactionId id, long age, String key) {
        return fixture.router
                .client(1)
                .submit(new ShardCommand.Prepare(id, age, new Part(puts(key), List.of())), Urgency.AT_ONCE)
                .join();
    }

    @Test
    void a_progress_request_reports_the_current_revision() throws InterruptedException {
        Watcher watcher = watch(whole, "quiet", 0);
        long revision = revision(put(whole, "other"));

        watcher.sync();
        awaitSync(watcher);

        assertThat(watcher.poll(1).revision()).isEqualTo(revision);
    }

    @Test
    void slow_watchers_stay_within_the_budget_and_miss_nothing() throws InterruptedException {
        List<Watcher> watchers = List.of(watch(sharded, "a", 0), watch(sharded, "a", 0), watch(sharded, "a", 0));

        value(sharded.transact(Transaction.of(Operation.Put.of(bytes("a"), Bytes.wrap(new byte[QUEUED_BYTES_MAX]))))
                .join());

        for (Watcher watcher : watchers.reversed()) {
            assertThat(next(watcher)).containsExactly("a");
            assertThat(sharded.load().watches().queuedBytes()).isLessThan(2 * QUEUED_BYTES_MAX);
        }
    }

    @Test
    void a_folder_that_spans_shards_is_listed_once() {
        value(put(sharded, "a", "m/1", "m/9", "y", "z"));
        list(sharded, "");
        List<Bytes> names = new ArrayList<>();

        for (Optional<Bytes> after = Optional.of(Bytes.EMPTY); after.isPresent(); ) {
            KeyBrowser.Listing page = value(sharded.browser()
                    .list(new KeyBrowser.ListQuery(Bytes.EMPTY, after, Optional.of((byte) '/'), 2))
                    .join());
            page.keys().forEach(entry -> names.add(entry.keyValue().key()));
            names.addAll(page.folders());
            after = page.next();
        }

        assertThat(names).extracting(Bytes::toUtf8).containsExactly("a", "m/", "y", "z");
        assertThat(value(sharded.browser().history(bytes("z"), 5).join()).versions())
                .hasSize(1);
    }

    @Test
    void a_listing_does_not_begin_before_its_prefix() {
        value(put(whole, "a", "m/1"));

        var query = new KeyBrowser.ListQuery(bytes("m/"), Optional.of(bytes("a")), Optional.empty(), 10);

        assertThat(value(fixture.group(3).store().browser().list(query).join()).keys())
                .hasSize(1);
    }

    /** Writes keys of 100 kB on both sides of the split, so that a few hundred events are too many. */
    private static void putLongKeys(Store store, int eachSide) {
        for (int i = 0; i < eachSide; i++) {
            String rest = i + "x".repeat(100_000);
            value(put(store, "m/1" + rest));
            value(put(store, "m/7" + rest));
        }
    }

    private static long deleteAll(Store store) {
        Operation delete = new Operation.Delete(KeyRange.prefix(bytes("m/")), false);
        return MachineFixture.revision(store.transact(Transaction.of(delete)).join());
    }

    /** With 100 keys on each side, the limit is exceeded only by both shards together. */
    @ParameterizedTest
    @CsvSource({"100", "200"})
    void a_watch_ends_at_a_revision_with_too_many_events_after_it_has_delivered_the_earlier_ones(
            int eachSide, @TempDir Path folder) throws InterruptedException {
        fixture.close();
        open(folder, StoreConfig.DEFAULT.requests().timeout(), 64 << 20);
        putLongKeys(sharded, eachSide);
        long before = MachineFixture.revision(put(sharded, "m/8"));
        long deletion = deleteAll(sharded);

        try (Watcher watcher = watch(sharded, "m/", before)) {
            assertThat(next(watcher)).containsExactly("m/8");
            assertThat(next(watcher)).isEmpty();
            assertThat(watcher.ending().orElseThrow())
                    .isInstanceOfSatisfying(
                            StoreError.TooManyEvents.class,
                            error -> assertThat(error.revision()).isEqualTo(deletion));
        }
    }

    @Test
    void a_feed_reads_a_revision_with_too_many_events_in_pages(@TempDir Path folder) throws Exception {
        fixture.close();
        open(folder, StoreConfig.DEFAULT.requests().timeout(), 64 << 20);
        putLongKeys(sharded, 200);
        long before = MachineFixture.revision(put(sharded, "m/8"));
        long deletion = deleteAll(sharded);
        value(put(sharded, "m/9"));
        FeedStore feed = new LocalFeedStore(sharded);
        KeyRange rest = KeyRange.prefix(bytes("m/"));

        FeedStore.Page page = feed.read(new FeedStore.Query("", FeedStore.Kind.WATCH_ALL, rest, before));
        assertThat(page).isEqualTo(new FeedStore.Page(List.of(), deletion - 1, false, true));
        List<Bytes> deleted = new ArrayList<>();
        do {
            page = feed.read(new FeedStore.Query("", FeedStore.Kind.IN_REVISION, rest, deletion));
            page.changes().forEach(change -> deleted.add(change.key()));
            rest = new KeyRange(deleted.getLast().successor(), rest.end());
        } while (page.incomplete());

        assertThat(deleted.stream().distinct().count())
                .isEqualTo(deleted.size())
                .isEqualTo(401);
    }
}
