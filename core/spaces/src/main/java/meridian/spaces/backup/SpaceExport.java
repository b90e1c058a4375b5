package meridian.spaces.backup;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.base.SplitMix;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.protocol.CreateSpaceRequest;
import meridian.server.Refusal;
import meridian.spaces.SpaceBackup;
import meridian.spaces.Spaces;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.paxos.PaxosSpace;
import meridian.spaces.replica.GroupContext;
import meridian.spaces.replica.GroupHost;
import meridian.store.Reply;
import meridian.store.shard.GroupAdmin;
import meridian.store.shard.Layout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the records of {@link SpaceBackup}. All Raft spaces are as of one revision, so a transaction is in all of them or in none. */
record SpaceExport(GroupContext context, GroupHost host, Checkpoints checkpoints, NodeContext node) {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceExport.class);
    private static final int ATTEMPTS = 10;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final int CHECKPOINTS_PER_NODE = 4;

    /** Smaller files share packs, and so pass through the node that runs the backup. */
    private static final long UPLOAD_BYTES_MIN = 64 << 10;

    /**
     * The checkpoints of all Raft groups.
     *
     * @param revision 0 if there is only the system group
     * @param groups the files of each group besides the system group
     */
    private record Cut(long revision, Map<Group, List<BackupSource.Part>> groups, List<BackupSource.Part> system) {}

    /**
     * Until all checkpoints exist, a split, a merge, a move or a compaction can fail an attempt. Afterwards only the failure of a node
     * can. The next attempt reuses the uploaded files.
     */
    void write(BackupSource.Items items) {
        Set<String> failed = new HashSet<>();
        for (int attempt = 1; ; attempt++) {
            try {
                attempt(items, failed);
                return;
            } catch (CancellationException e) {
                throw e;
            } catch (IllegalStateException | Refusal e) {
                if (e instanceof Refusal refusal && refusal.code() != UNAVAILABLE) {
                    throw e;
                }
                Refusal.unless(
                        attempt < ATTEMPTS,
                        REFUSED,
                        "the spaces could not be copied at one revision: " + e.getMessage());
                LOG.info("Failed to copy the spaces at one revision; retrying: {}", e.getMessage());
                if (e instanceof Checkpoints.Unavailable unavailable) {
                    failed.add(unavailable.node);
                }
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private void attempt(BackupSource.Items items, Set<String> failed) {
        require(context.first().control().catchUp());
        Catalogue all = context.first().catalogue();
        Catalogue backup = new Catalogue(all.home(), all.lastNumber(), List.of());
        Map<Space, BackupSource.Item> spaces = new LinkedHashMap<>();
        for (Space space : all.ofClients()) {
            BackupSource.Item item = items.begin(space.name());
            if (items.hasDestination(space.name())) {
                // The restore of a cluster would put the keys of a Paxos space on all nodes, so a restricted one is
                // restored like a single item.
                backup = isRestricted(space) && space.paxos().isPresent() ? backup : backup.with(space);
                item.write(entry(space));
                spaces.put(space, item);
            }
        }
        BackupSource.Item system = items.begin(Spaces.DEFAULT);
        system.writeEmpty();
        Cut cut = checkpoints.during(export -> {
            Cut taken = cut(
                    export,
                    spaces.keySet().stream()
                            .filter(space -> space.paxos().isEmpty())
                            .toList(),
                    failed);
            items.upload(
                    Stream.concat(
                                    taken.system.stream(),
                                    taken.groups.entrySet().stream()
                                            .filter(each -> !isRestricted(all.spaceOf(each.getKey())))
                                            .flatMap(each -> each.getValue().stream()))
                            .filter(file -> !file.identity().isEmpty() && file.bytes() >= UPLOAD_BYTES_MIN)
                            .toList(),
                    checkpoints::release);
            spaces.forEach((space, item) -> writeGroups(space, taken, item));
            SpaceBackup.write(SpaceBackup.DEFAULT, taken.revision, taken.system, checkpoints, system);
            return taken;
        });
        spaces.forEach((space, item) -> space.paxos().ifPresent(_ -> writePaxos(space, item)));
        for (Group group : cut.groups.keySet()) {
            backup = backup.with(new Group(group.number(), group.space(), group.range(), group.home(), List.of())
                    .withPin(group.pinned()));
        }
        if (!spaces.isEmpty()) {
            SpaceBackup.write(backup, system, node.environment().randomness());
        }
        spaces.forEach((space, item) ->
                item.finish(space.paxos().isPresent() ? "Paxos, key by key" : "revision " + cut.revision));
        system.finish("with users, roles and the components' definitions");
    }

    private boolean isRestricted(Space space) {
        boolean restricted = node.residencies().of(Spaces.id(space.name())).restricts();
        if (restricted && space.restrictions().isEmpty()) {
            throw new Refusal(UNAVAILABLE, "the residency of space " + space.name() + " is changing");
        }
        return restricted;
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
        if (!(host.space(space.number()).orElse(null) instanceof PaxosSpace open)) {
            throw new Refusal(UNAVAILABLE, "space " + space.name() + " is not open on this node");
        }
        SpaceBackup.write(SpaceBackup.name(space, space.number()), item, open::export);
    }

    private void writeGroups(Space space, Cut cut, BackupSource.Item item) {
        cut.groups.forEach((group, files) -> {
            if (group.space() == space.number()) {
                String name = SpaceBackup.name(space, group.number());
                Consumer<BackupSource.Records> content =
                        out -> SpaceBackup.write(name, cut.revision, files, checkpoints, out);
                if (space.isEverywhere()) {
                    content.accept(item);
                } else {
                    item.writeSection(name, content);
                }
            }
        });
    }

    private Cut cut(String export, List<Space> spaces, Set<String> failed) {
        SystemGroup first = context.first();
        GroupAdmin.Cut cut = spaces.isEmpty()
                ? new GroupAdmin.Cut(0, Map.of())
                : require(context.admin()
                        .cut(Stream.concat(
                                        spaces.stream().map(space -> keyspace(space.name(), space.number())),
                                        Stream.of(keyspace(Spaces.DEFAULT, 0)))
                                .toList()));
        Catalogue catalogue = first.catalogue();
        Map<Group, List<BackupSource.Part>> groups = new LinkedHashMap<>();
        cut.replicas().keySet().stream()
                .filter(number -> number != 0)
                .sorted()
                .map(number -> catalogue
                        .group(number)
                        .orElseThrow(() -> new Refusal(UNAVAILABLE, "group " + number + " was retired")))
                .gather(Gatherers.mapConcurrent(
                        CHECKPOINTS_PER_NODE * first.nodes().size(), group -> {
                            List<NodeId> nodes = catalogue.spaceOf(group).isEverywhere()
                                    ? first.nodes()
                                    : group.nodes().all();
                            return Map.entry(group, checkpoint(export, group.number(), cut.revision(), nodes, failed));
                        }))
                .forEach(each -> groups.put(each.getKey(), each.getValue()));
        // The system group is last, since no space may have newer users.
        return new Cut(cut.revision(), groups, checkpoint(export, 0, cut.revision(), first.nodes(), failed));
    }

    private Layout.Keyspace keyspace(String name, int number) {
        return Optional.ofNullable(context.router().layout().spaces().get(name))
                .filter(found -> found.number() == number)
                .orElseThrow(() -> new Refusal(UNAVAILABLE, "space " + name + " was deleted"));
    }

    /** Replicas have different files, so all backups prefer the same one. Rendezvous hashing spreads the groups over the nodes. */
    private List<BackupSource.Part> checkpoint(
            String export, int group, long revision, List<NodeId> nodes, Set<String> failed) {
        Set<NodeId> up = node.cluster().nodes(member -> !node.cluster().isDown(member));
        List<String> errors = new ArrayList<>();
        for (NodeId candidate : nodes.stream()
                .filter(up::contains)
                .sorted(Comparator.<NodeId, Boolean>comparing(each -> failed.contains(each.name()))
                        .thenComparingLong(each ->
                                SplitMix.mix(SplitMix.mix(group) + each.name().hashCode())))
                .toList()) {
            try {
                return checkpoints.create(export, candidate, group, revision);
            } catch (Checkpoints.Unavailable e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        throw new Refusal(UNAVAILABLE, "no replica of group " + group + " can be read: " + errors);
    }

    private static <T> T require(CompletableFuture<Reply<T>> request) {
        if (request.join() instanceof Reply.Done<T> done) {
            return done.value();
        }
        throw new Refusal(UNAVAILABLE, "a group is unavailable: " + request.join());
    }
}
