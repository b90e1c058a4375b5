package meridian.spaces;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.Poll;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.BackupSource;
import meridian.component.Formats;
import meridian.component.HttpException;
import meridian.component.NodeContext;
import meridian.component.PendingRestore;
import meridian.protocol.CreateSpaceRequest;
import meridian.server.Refusal;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.SystemKeys;
import meridian.store.Transaction;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;

/** Backs up the clients' spaces, and restores the current keys of one into a new space. They get new revisions; leased keys are left out. */
record SpaceSource(Spaces spaces, GroupContext context, GroupHost host, NodeContext node) implements BackupSource {
    private static final int PUTS_AT_ONCE = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Components act on these keys: a copy of an outbox would send its messages again. */
    private static final Bytes RESERVED = Bytes.utf8("meridian/");

    @Override
    public String kind() {
        return SpaceBackup.KIND;
    }

    /** A full disk would stop the node. The copies, and the test restore's file and state, each take up to the size of the spaces. */
    @Override
    public void backUp(Items items) {
        SystemGroup first = context.first();
        Refusal.unless(SpaceBackup.pending(first.catalogue(), node).isEmpty(), PendingRestore.MESSAGE);
        long needed = 3
                * Stream.concat(
                                Stream.of(first.control().store()),
                                first.catalogue().ofClients().stream()
                                        .flatMap(space -> host.stores.store(space.number()).stream()))
                        .mapToLong(store -> store.status().sizeOnDisk())
                        .sum();
        Refusal.unless(
                node.diskAlarm().reserve().available() >= needed,
                "A backup needs " + Formats.bytes(needed) + " free in " + node.folder()
                        + ", besides node.disk-reserve.");
        new SpaceExport(context, host, node).write(items);
    }

    @Override
    public boolean exists(String name) {
        Refusal.unless(
                !name.startsWith(Spaces.INTERNAL), "Names that begin with " + Spaces.INTERNAL + " are reserved.");
        return name.equals(Spaces.DEFAULT) || spaces.exists(name);
    }

    @Override
    public void restore(String name, Iterator<byte[]> records) {
        Store store = create(name, records.next());
        while (records.hasNext()) {
            String group = Bytes.wrap(records.next()).toUtf8();
            Stream<byte[]> rows = BackupSource.untilEmpty(records);
            if (group.endsWith(SpaceBackup.SNAPSHOT)) {
                restoreGroup(rows.iterator(), store);
            } else {
                putAll(
                        rows.filter(_ -> group.endsWith(SpaceBackup.REGISTERS))
                                .map(ByteReader::new)
                                .map(row -> Operation.Put.of(row.bytes(), row.bytes())),
                        store);
            }
        }
    }

    private Store create(String name, byte[] entry) {
        try {
            if (!spaces.exists(name)) {
                HttpException.unless(spaces.create(
                        place(CreateSpaceRequest.newBuilder().mergeFrom(entry).setName(name))
                                .build()));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
        Supplier<Optional<Store>> store =
                () -> context.first().catalogue().space(name).flatMap(space -> host.stores.store(space.number()));
        Refusal.unless(Poll.until(TIMEOUT, () -> store.get().isPresent()), "Space " + name + " did not open.");
        return store.get().orElseThrow();
    }

    /** The original placement if it can be requested here; else the safest one. The default space has none. */
    private CreateSpaceRequest.Builder place(CreateSpaceRequest.Builder original) {
        List<Site> sites =
                node.cluster().members().stream().map(ClusterMember::site).toList();
        List<Survival> goals = List.of(Survival.REGION, Survival.ZONE, Survival.NODE, Survival.NONE);
        return Stream.concat(
                        goals.stream()
                                .filter(goal -> goal.word().equals(original.getSurvive()))
                                .map(goal -> new VoterPlacement(original.getHome(), goal, original.getCopies())),
                        goals.stream()
                                .map(goal ->
                                        new VoterPlacement(node.cluster().self().region(), goal)))
                .filter(placement -> placement.lack(sites).isEmpty())
                .findFirst()
                .map(placement -> original.setHome(placement.home())
                        .setSurvive(placement.survival().word())
                        .setCopies(placement.copies()))
                .orElse(original);
    }

    private void restoreGroup(Iterator<byte[]> rows, Store store) {
        Disk disk = node.environment().disk();
        Path scratch = node.folder().resolve("spaces").resolve("import");
        disk.delete(scratch);
        disk.createPrivateFolder(scratch);
        try (StoreMachine machine = SpaceBackup.openScratch(scratch, node.encryption(), disk)) {
            machine.installRows(rows);
            KeyRange range = machine.shard().range().orElse(KeyRange.ALL).intersect(SystemKeys.OF_CLIENTS);
            try (View view = machine.view()) {
                putAll(
                        Stream.iterate(
                                        view.scan(range, PUTS_AT_ONCE, 0),
                                        page -> !page.isEmpty(),
                                        page -> view.scan(
                                                new KeyRange(
                                                        page.getLast().key().successor(), range.end()),
                                                PUTS_AT_ONCE,
                                                0))
                                .flatMap(List::stream)
                                .filter(each -> each.lease() == 0 && !each.key().startsWith(RESERVED))
                                .map(each -> Operation.Put.of(each.key(), each.value())),
                        store);
            }
        } finally {
            disk.delete(scratch);
        }
    }

    private static void putAll(Stream<Operation.Put> puts, Store store) {
        puts.gather(Gatherers.mapConcurrent(PUTS_AT_ONCE, put -> put(put, store)))
                .forEach(reply -> Refusal.unless(reply instanceof Reply.Done<?>, "Failed to write a key: " + reply));
    }

    /** Repeated through an election or a split, since each key is written with one value. */
    private static Reply<?> put(Operation.Put put, Store store) {
        AtomicReference<Reply<?>> last = new AtomicReference<>();
        Poll.until(TIMEOUT, () -> {
            last.set(store.transact(Transaction.of(put)).join());
            return last.get() instanceof Reply.Done<?> || last.get() instanceof Reply.Refused<?>;
        });
        return Objects.requireNonNull(last.get());
    }
}
