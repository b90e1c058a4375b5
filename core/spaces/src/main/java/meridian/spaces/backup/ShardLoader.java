package meridian.spaces.backup;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import meridian.base.Disk;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.raft.Failures;
import meridian.server.Refusal;
import meridian.spaces.SpaceBackup;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.replica.SpaceFolder;
import meridian.store.state.StoreMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the groups that only some nodes have from a backup, once the restored cluster has placed them. */
public record ShardLoader(SystemGroup first, NodeContext node) {
    private static final Logger LOG = LoggerFactory.getLogger(ShardLoader.class);

    /** Returns whether this node has yet to load the group. It must not open it before, since it would start empty. */
    public boolean isMissing(Space space, Group group) {
        return !space.isEverywhere()
                && SpaceFolder.founds(group, first, node.environment().disk())
                && node.environment().disk().exists(SpaceBackup.placed(space, group, node));
    }

    /** Loads this node's groups. Returns false if they are not placed yet, and throws at the end if one has failed. */
    boolean loadAll(BackupSource.Sections backup) {
        Catalogue catalogue = first.catalogue();
        List<Refusal> failures = new ArrayList<>();
        for (Group group : catalogue.assigned()) {
            Space space = catalogue.spaceOf(group);
            try {
                if (isMissing(space, group)) {
                    load(space, group.number(), backup);
                }
            } catch (RuntimeException e) {
                LOG.debug("Failed to restore group {}", group.number(), e);
                failures.add(new Refusal(
                        REFUSED,
                        "shard " + group.number() + " of space " + space.name() + ": " + Failures.message(e),
                        e));
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        return SpaceBackup.pending(catalogue, node).isEmpty();
    }

    private void load(Space space, int number, BackupSource.Sections backup) {
        Disk disk = node.environment().disk();
        Path scratch = node.folder().resolve("spaces").resolve("loading");
        Iterator<byte[]> records = backup.read(space.name(), SpaceBackup.name(space, number));
        // These are the catalogue entry and the name of the group.
        records.next();
        records.next();
        try {
            try (StoreMachine machine =
                    SpaceBackup.open(records, scratch, backup.encryption(), node.encryption(), disk)) {
                machine.reset(List.of());
            }
            Path folder = SpaceFolder.of(node, number);
            // The group may have been deleted or moved meanwhile.
            first.catalogue()
                    .group(number)
                    .filter(group -> isMissing(space, group))
                    .ifPresent(group -> SpaceFolder.incarnation(space, group, first, node, _ -> {
                        disk.rename(scratch.resolve(SpaceBackup.STORE), folder.resolve(SpaceBackup.STORE));
                        disk.forceFolder(folder);
                    }));
            LOG.info("Restored group {} of space {}", number, space.name());
        } finally {
            disk.delete(scratch);
        }
    }
}
