package meridian.run.local;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.run.InstanceGroup.Notice;
import meridian.run.VolumeName;

/**
 * Decides where an instance may run, given its volumes.
 *
 * @param missing those that exist, but have no files
 * @param copies of the others, except those that the instance will create
 */
record VolumePlacement(Set<VolumeName> missing, Map<VolumeName, VolumeRows.Copy> copies) {
    static final VolumePlacement ANYWHERE = new VolumePlacement(Set.of(), Map.of());

    /** Returns the node of its volumes. */
    Optional<String> node() {
        return copies.values().stream().map(VolumeRows.Copy::node).findFirst();
    }

    boolean allows(String node) {
        return missing.isEmpty()
                && copies.values().stream()
                        .allMatch(copy -> copy.node().equals(node) && copy.intent() == VolumeRows.Intent.KEEP);
    }

    /** Returns why it can run on none of these nodes. */
    Optional<Notice> notice(Set<String> available) {
        for (VolumeName name : missing) {
            return blocked("its volume " + name.name()
                    + " has no files: restore them with `meridian backup restore-item volume " + name
                    + "`, or begin anew with `meridian app volume delete`");
        }
        for (Map.Entry<VolumeName, VolumeRows.Copy> each : copies.entrySet()) {
            String subject = "its volume " + each.getKey().name();
            VolumeRows.Copy copy = each.getValue();
            if (copy.isReleased()) {
                return Optional.of(new Notice(Notice.Type.UPDATING, subject + " is being released"));
            }
            if (!available.contains(copy.node())) {
                return blocked(subject + " is on " + copy.node() + ", which is down or in another region");
            }
            if (copy.intent() == VolumeRows.Intent.MOVE) {
                return Optional.of(new Notice(Notice.Type.UPDATING, subject + " moves to " + copy.target()));
            }
        }
        if (node().isPresent() && !allows(node().get())) {
            return blocked("its volumes are on different nodes: see `meridian app volume move`");
        }
        return Optional.empty();
    }

    private static Optional<Notice> blocked(String reason) {
        return Optional.of(new Notice(Notice.Type.NO_VOLUME, reason));
    }
}
