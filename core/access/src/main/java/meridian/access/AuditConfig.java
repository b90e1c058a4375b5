package meridian.access;

import meridian.base.Limit;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Audit log settings: the {@code audit} section. */
public record AuditConfig(boolean writes, long fileMax, int filesKept, int waitingMax) {
    public static final AuditConfig DEFAULT = Description.defaults(AuditConfig::read);

    public static AuditConfig read(Fields fields) {
        return new AuditConfig(
                fields.value(
                        "writes",
                        Kinds.YES_OR_NO,
                        "false",
                        "Also logs permitted changes of keys and leases, not only logins, denials and changes of users, members and nodes."),
                fields.value("file-max", Kinds.BYTES, "16MiB", "Size at which `audit.jsonl` is rotated."),
                fields.value("files-kept", Kinds.COUNT, "8", "Number of rotated audit files to keep."),
                fields.value(
                        "waiting-max",
                        Kinds.COUNT,
                        "10000",
                        "Maximum queued entries; further ones are dropped and counted."));
    }

    public Limit waiting() {
        return new Limit("audit.waiting-max", waitingMax);
    }
}
