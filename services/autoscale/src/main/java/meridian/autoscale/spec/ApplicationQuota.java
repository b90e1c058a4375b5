package meridian.autoscale.spec;

import java.util.Objects;
import meridian.autoscale.process.Capacity;
import meridian.base.Amount;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/** Says what an application may use. It is stored as JSON, with the amounts as they were written; null stands for the default. */
public record ApplicationQuota(
        @Nullable String memory,
        @Nullable Integer instances,
        @Nullable String temporaryFiles,
        @Nullable String builds) {
    public static final ApplicationQuota DEFAULT = new ApplicationQuota(null, null, null, null);

    private static final String TEMPORARY_FILES = "1GiB";
    private static final String BUILDS = "4GiB";

    public static ApplicationQuota read(Fields fields) {
        Kind<String> amount = Kinds.BYTES.asWritten();
        return new ApplicationQuota(
                fields.optional(
                                "memory",
                                amount,
                                "The memory of its instances and runs on each node (default: half of `autoscale.process.memory-max`).")
                        .orElse(null),
                fields.optional(
                                "instances",
                                Kinds.COUNT,
                                "Its instances and runs on each node (default: half of `autoscale.process.instances-max`).")
                        .orElse(null),
                fields.optional(
                                "temporary-files",
                                amount,
                                "What they keep in $TMPDIR, or in their containers, on each node (default: "
                                        + TEMPORARY_FILES + ").")
                        .orElse(null),
                fields.optional("builds", amount, "The size of all its builds (default: " + BUILDS + ").")
                        .orElse(null));
    }

    /** Returns its part of a node's capacity. */
    public Capacity of(Capacity node) {
        return new Capacity(
                Math.min(node.instances(), instances == null ? Math.ceilDiv(node.instances(), 2) : instances),
                memory == null ? node.memoryBytes() / 2 : Amount.bytes(memory),
                node.milliCpus(),
                node.containers());
    }

    public long temporaryBytes() {
        return Amount.bytes(Objects.requireNonNullElse(temporaryFiles, TEMPORARY_FILES));
    }

    public long buildBytes() {
        return Amount.bytes(Objects.requireNonNullElse(builds, BUILDS));
    }
}
