package meridian.spaces;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.base.Timestamp;
import meridian.component.BackupSource;
import meridian.component.HttpException;
import meridian.component.NodeContext;
import meridian.net.GroupTransport;
import meridian.protocol.CreateSpaceRequest;
import meridian.raft.Failures;
import meridian.raft.SnapshotFetch;
import meridian.server.Refusal;
import meridian.store.shard.GroupAdmin;
import meridian.store.shard.Layout;
import meridian.store.state.StoreMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the records of {@link SpaceBackup}. All Raft spaces are as of one revision, so a transaction is in all of them or in none. */
record SpaceExport(GroupContext context, GroupHost host, NodeContext node) {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceExport.class);
    private static final int ATTEMPTS = 3;

    private Disk disk() {
        return node.environment().disk();
    }

    /** The groups that were copied into the scratch folder, besides the system group. */
    private record Copies(List<Group> groups, long revision) {}

    private Path scratch() {
        return node.folder().resolve("spaces").resolve("export");
    }

    void write(BackupSource.Items items) {
        SystemGroup first = context.first();
        HttpException.unless(first.control().catchUp());
        Catalogue all = first.catalogue();
        Catalogue backup = new Catalogue(all.home(), all.lastNumber(), List.of());
        Map<Space, BackupSource.Item> together = new LinkedHashMap<>();
        for (Space space : all.ofClients()) {
            backup = backup.with(space);
            if (space.paxos().isEmpty()) {
                together.put(space, items.begin(space.name()));
            } else {
                writePaxos(space, items.begin(space.name()));
            }
        }
        BackupSource.Item system = items.begin(Spaces.DEFAULT);
        try {
            Optional<Copies> copies =
                    together.isEmpty() ? Optional.empty() : Optional.of(copy(List.copyOf(together.keySet())));
            together.forEach((space, item) -> writeCopies(space, copies.orElseThrow(), item));
            for (Group group : copies.map(Copies::groups).orElse(List.of())) {
                backup = backup.with(new Group(group.number(), group.space(), group.range(), group.home(), List.of())
                        .withPin(group.pinned()));
            }
            system.writeEmpty();
            SpaceBackup.write(
                    SpaceBackup.DEFAULT,
                    system,
                    copies.isPresent() ? rows -> writeCopy(0, rows) : rows -> SpaceBackup.write(first.control(), rows));
            if (!backup.spaces().isEmpty()) {
                SpaceBackup.write(backup, system, node.environment().randomness());
            }
            system.finish("with users, roles and the components' definitions");
        } finally {
            disk().delete(scratch());
        }
    }

    private static byte[] entry(Space space) {
        return CreateSpaceRequest.newBuilder()
                .setKind(space.paxos().isPresent() ? "paxos" : "raft")
                .setHome(space.home())
                .setSurvive(space.survival().word())
                .setQuotaBytes(space.quotaBytes())
                .setCopies(space.replication().copies())
                .setSharded(space.replication().sharded())
                .setReadLeases(space.hasReadLeases())
                .build()
                .toByteArray();
    }

    private void writePaxos(Space space, BackupSource.Item item) {
        OpenSpace open = host.space(space.number())
                .orElseThrow(() -> new Refusal("space " + space.name() + " is not open on this node"));
        item.write(entry(space));
        SpaceBackup.write(SpaceBackup.name(space, space.number()), item, open::export);
        item.finish("Paxos, key by key");
    }

    private void writeCopies(Space space, Copies copies, BackupSource.Item item) {
        item.write(entry(space));
        copies.groups.stream()
                .filter(group -> group.space() == space.number())
                .forEach(group -> SpaceBackup.write(
                        SpaceBackup.name(space, group.number()), item, rows -> writeCopy(group.number(), rows)));
        item.finish("revision " + copies.revision);
    }

    private void writeCopy(int group, Consumer<byte[]> rows) {
        try (StoreMachine machine = openCopy(group)) {
            SpaceBackup.write(machine, rows);
        }
    }

    private StoreMachine openCopy(int group) {
        return SpaceBackup.openScratch(scratch().resolve("state-" + group), node.encryption(), disk());
    }

    /** A split, a move or a compaction may overtake an attempt. */
    private Copies copy(List<Space> spaces) {
        for (int attempt = 1; ; attempt++) {
            try {
                disk().delete(scratch());
                disk().createPrivateFolder(scratch());
                return copy(spaces, scratch());
            } catch (IllegalStateException | NoSuchElementException | CompletionException e) {
                if (attempt == ATTEMPTS) {
                    throw new Refusal("the spaces could not be copied at one revision: " + Failures.message(e));
                }
                LOG.info("Failed to copy the spaces at one revision; retrying: {}", Failures.message(e));
            }
        }
    }

    private Copies copy(List<Space> spaces, Path scratch) {
        Map<String, Layout.Keyspace> known = context.router().layout().spaces();
        GroupAdmin.Cut cut = HttpException.unless(context.admin()
                        .cut(Stream.concat(spaces.stream().map(Space::name), Stream.of(Spaces.DEFAULT))
                                .map(name -> Optional.ofNullable(known.get(name))
                                        .orElseThrow(() -> new Refusal("space " + name + " was deleted")))
                                .toList()))
                .value();
        Catalogue catalogue = context.first().catalogue();
        List<Group> groups = cut.replicas().keySet().stream()
                .filter(number -> number != 0)
                .map(number -> catalogue.group(number).orElseThrow())
                .toList();
        Map<Integer, Path> copies = new LinkedHashMap<>();
        groups.forEach(group -> copies.put(group.number(), copy(group.number(), cut, scratch)));
        // Copied last, since no space may have newer users than the system group.
        HttpException.unless(context.first().control().catchUp());
        copies.put(0, copy(0, cut, scratch));
        copies.forEach((group, copy) -> {
            try (StoreMachine machine = openCopy(group)) {
                machine.install(copy);
                machine.rewind(cut.revision());
            }
        });
        LOG.info("Copied {} groups at revision {} ({})", copies.size(), cut.revision(), new Timestamp(cut.revision()));
        return new Copies(groups, cut.revision());
    }

    private Path copy(int group, GroupAdmin.Cut cut, Path scratch) {
        NodeId source = Objects.requireNonNull(cut.replicas().get(group)).node();
        Path target = scratch.resolve(Integer.toString(group));
        if (group != 0 && !source.equals(context.first().self())) {
            return SnapshotFetch.copy(new GroupTransport(node.links(), group), source, disk(), target);
        }
        disk().rename(host.group(group).orElseThrow().machine().snapshot().folder(), target);
        return target;
    }
}
