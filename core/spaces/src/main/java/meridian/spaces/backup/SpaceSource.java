package meridian.spaces.backup;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.api.StoreReplies;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.Poll;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.component.PendingRestore;
import meridian.protocol.CreateSpaceRequest;
import meridian.server.Refusal;
import meridian.spaces.SpaceBackup;
import meridian.spaces.Spaces;
import meridian.spaces.replica.GroupContext;
import meridian.spaces.replica.GroupHost;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.SystemKeys;
import meridian.store.Transaction;
import meridian.store.apply.State;
import meridian.store.log.Part;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;

/** Backs up the clients' spaces, and restores the current keys of one into a new space. They get new revisions; leased keys are left out. */
public record SpaceSource(
        Spaces spaces, GroupContext context, GroupHost host, Checkpoints checkpoints, NodeContext node)
        implements BackupSource {
    private static final int PUTS_AT_ONCE = 32;
    private static final int BATCHES_AT_ONCE = 8;
    private static final int BATCH_BYTES_MAX = 256 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Components act on these keys: a copy of an outbox would send its messages again. */
    private static final Bytes RESERVED = Bytes.utf8("meridian/");

    @Override
    public String kind() {
        return SpaceBackup.KIND;
    }

    @Override
    public ResourceId resourceOf(String item) {
        return ResourceType.SPACE.id(item);
    }

    @Override
    public void backUp(Items items) {
        Refusal.unless(
                SpaceBackup.pending(context.first().catalogue(), node).isEmpty(), REFUSED, PendingRestore.MESSAGE);
        new SpaceExport(context, host, checkpoints, node).write(items);
    }

    @Override
    public void read(Part part, Records out) {
        checkpoints.read(part, out::write);
    }

    @Override
    public boolean restoreOnNode(Sections backup) {
        return new ShardLoader(context.first(), node).loadAll(backup);
    }

    @Override
    public boolean exists(String name) {
        Refusal.unless(
                !name.startsWith(Spaces.INTERNAL),
                INVALID,
                "Names that begin with " + Spaces.INTERNAL + " are reserved.");
        return name.equals(Spaces.DEFAULT) || spaces.exists(name);
    }

    @Override
    public void restore(String name, Iterator<byte[]> records) {
        Refusal.unless(
                SpaceBackup.pending(context.first().catalogue(), node).isEmpty(), REFUSED, PendingRestore.MESSAGE);
        if (node.restore().isPending()
                && context.first()
                        .catalogue()
                        .space(name)
                        .filter(space -> space.paxos().isEmpty())
                        .isPresent()) {
            // Its nodes load it themselves: see restoreOnNode.
            return;
        }
        Store store = create(name, records.next());
        while (records.hasNext()) {
            String group = Bytes.wrap(records.next()).toUtf8();
            if (group.endsWith(SpaceBackup.SNAPSHOT)) {
                restoreGroup(records, store);
            } else {
                // A transaction in a Paxos space has only one key.
                writeAll(
                        BackupSource.untilEmpty(records)
                                .filter(_ -> group.endsWith(SpaceBackup.REGISTERS))
                                .map(ByteReader::new)
                                .map(row -> Transaction.of(Operation.Put.of(row.bytes(), row.bytes()))),
                        PUTS_AT_ONCE,
                        store);
            }
        }
    }

    private Store create(String name, byte[] entry) {
        try {
            if (!spaces.exists(name)) {
                StoreReplies.await(spaces.create(
                        place(CreateSpaceRequest.newBuilder().mergeFrom(entry).setName(name))
                                .build()));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
        Supplier<Optional<Store>> store =
                () -> context.first().catalogue().space(name).flatMap(space -> host.stores.store(space.number()));
        Refusal.unless(Poll.until(TIMEOUT, () -> store.get().isPresent()), REFUSED, "Space " + name + " did not open.");
        return store.get().orElseThrow();
    }

    /** The original placement if it can be requested here; else the safest one. The default space has none. */
    private CreateSpaceRequest.Builder place(CreateSpaceRequest.Builder original) {
        Residency residency = node.residencies().of(Spaces.id(original.getName()));
        List<Site> sites = residency.allowed(Declaration.sites(node.cluster()));
        List<Survival> goals = List.of(Survival.REGION, Survival.ZONE, Survival.NODE, Survival.NONE);
        return Stream.concat(
                        goals.stream()
                                .filter(goal -> goal.word().equals(original.getSurvive()))
                                .map(goal -> new VoterPlacement(original.getHome(), goal, original.getCopies())),
                        goals.stream()
                                .map(goal -> new VoterPlacement(
                                        residency.home(node.cluster().self().region()), goal)))
                .filter(placement -> placement.lack(sites).isEmpty())
                .findFirst()
                .map(placement -> original.setHome(placement.home())
                        .setSurvive(placement.survival().word())
                        .setCopies(placement.copies()))
                .orElse(original);
    }

    /** Only one group is on the local disk at a time. */
    private void restoreGroup(Iterator<byte[]> records, Store store) {
        Disk disk = node.environment().disk();
        Path scratch = node.folder().resolve("spaces").resolve("import");
        try (StoreMachine machine = SpaceBackup.open(records, scratch, node.encryption(), node.encryption(), disk)) {
            KeyRange range = machine.shard().range().orElse(KeyRange.ALL).intersect(SystemKeys.OF_CLIENTS);
            try (View view = machine.view()) {
                Iterator<KeyValue> keys = Stream.iterate(
                                view.scan(range, PUTS_AT_ONCE),
                                page -> !page.isEmpty(),
                                page -> view.scan(
                                        new KeyRange(page.getLast().key().successor(), range.end()), PUTS_AT_ONCE))
                        .flatMap(List::stream)
                        .filter(each -> each.lease() == 0 && !each.key().startsWith(RESERVED))
                        .iterator();
                Deque<KeyValue> ahead = new ArrayDeque<>();
                writeAll(
                        Stream.generate(() -> nextBatch(keys, ahead))
                                .takeWhile(puts -> !puts.isEmpty())
                                .map(puts -> new Transaction(List.of(), puts, List.of())),
                        BATCHES_AT_ONCE,
                        store);
            }
        } finally {
            disk.delete(scratch);
        }
    }

    /**
     * Returns as many puts as fit into a request; none at the end.
     *
     * @param ahead has the key that did not fit into the previous batch
     */
    private List<Operation> nextBatch(Iterator<KeyValue> keys, Deque<KeyValue> ahead) {
        StoreConfig.Requests limits = context.first().store().requests();
        List<Operation> puts = new ArrayList<>();
        long room = Math.min(BATCH_BYTES_MAX, limits.bytesMax() / 2);
        while (puts.size() < limits.operationsMax() && (!ahead.isEmpty() || keys.hasNext())) {
            KeyValue next = ahead.isEmpty() ? keys.next() : ahead.remove();
            room -= State.sizeOf(next.key(), next.value());
            if (room < 0 && !puts.isEmpty()) {
                ahead.add(next);
                break;
            }
            puts.add(Operation.Put.of(next.key(), next.value()));
        }
        return puts;
    }

    private static void writeAll(Stream<Transaction> transactions, int atOnce, Store store) {
        transactions
                .gather(Gatherers.mapConcurrent(atOnce, puts -> write(puts, store)))
                .forEach(reply ->
                        Refusal.unless(reply instanceof Reply.Done<?>, REFUSED, "Failed to write a key: " + reply));
    }

    /** Repeated through an election or a split, since each key is written with one value. */
    private static Reply<?> write(Transaction puts, Store store) {
        AtomicReference<Reply<?>> last = new AtomicReference<>();
        Poll.until(TIMEOUT, () -> {
            last.set(store.transact(puts).join());
            return last.get() instanceof Reply.Done<?> || last.get() instanceof Reply.Refused<?>;
        });
        return Objects.requireNonNull(last.get());
    }
}
