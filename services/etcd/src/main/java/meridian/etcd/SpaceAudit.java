package meridian.etcd;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.cluster.Residencies;
import meridian.cluster.ResourceId;
import meridian.spaces.Spaces;

/** Audits the calls of one space, without their keys if this node may not store those. */
record SpaceAudit(AuditTrail trail, Residencies residencies, String space) implements AuditTrail {
    /** A request to a sharded space can name the keys of other spaces. */
    private static final Pattern OTHER_SPACE = Pattern.compile("meridian/space/(" + Spaces.NAME + ")/");

    @Override
    public void record(AuditEntry entry) {
        String target = Stream.concat(
                        Stream.of(space),
                        OTHER_SPACE.matcher(entry.target()).results().map(found -> found.group(1)))
                .map(Spaces::id)
                .filter(id -> !residencies.allowsHere(id))
                .findFirst()
                .map(ResourceId::toString)
                .orElse(entry.target());
        trail.record(
                new AuditEntry(entry.user(), entry.from(), entry.action(), target, entry.outcome(), entry.reason()));
    }

    @Override
    public boolean wantsWrites() {
        return trail.wantsWrites();
    }
}
