package meridian.deploy;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import meridian.base.Bytes;
import meridian.cluster.ResourceType;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.ObjectSource;
import meridian.server.Refusal;

/**
 * Stores the encrypted values of secrets. Every node has the system state, and a secret is usually set before its application gets a
 * residency. So in a cluster with several regions the values are objects, which can still be moved and erased.
 */
record SecretValues(NodeContext node) {
    /** Returns whether new values become objects. */
    boolean usesObjects(String application) {
        return node.residencies().of(ResourceType.APPLICATION.id(application)).restricts()
                || (node.services().find(Buckets.class).isPresent()
                        && node.cluster().members().stream()
                                        .map(member -> member.site().region())
                                        .distinct()
                                        .count()
                                > 1);
    }

    private static String folder(String application) {
        return Buckets.SYSTEM_SECRETS + application + "/";
    }

    static String key(String application, String name, long version) {
        return folder(application) + name + "/" + version;
    }

    /** Returns what the secret's row has to keep: the value, or nothing if that is an object. */
    Bytes store(String application, String name, long version, byte[] encrypted) {
        if (!usesObjects(application)) {
            return Bytes.wrap(encrypted);
        }
        Buckets buckets = node.services()
                .find(Buckets.class)
                .orElseThrow(() -> new Refusal(
                        REFUSED, "Secrets with a residency need object storage on this node: see files.startup."));
        buckets.create(Buckets.SYSTEM);
        buckets.put(
                Buckets.SYSTEM, key(application, name, version), new ByteArrayInputStream(encrypted), encrypted.length);
        return Bytes.EMPTY;
    }

    /** Returns nothing if the object is missing, as it is after a restore from a backup that lacks it. */
    Optional<byte[]> load(String application, String name, Secrets.Version version) {
        if (!version.encrypted().isEmpty()) {
            return Optional.of(version.encrypted().array());
        }
        try {
            ObjectSource objects = node.services().use(ObjectSource.class);
            objects.catchUp();
            return objects.find(Buckets.SYSTEM, key(application, name, version.number()))
                    .map(object -> object.content().read(0, (int) object.size()));
        } catch (UncheckedIOException e) {
            throw new Refusal(UNAVAILABLE, "failed to read secret " + name + ": " + e.getMessage(), e);
        }
    }

    /** Deletes the objects whose names have this prefix and that were set before this time, except for those with the given keys. */
    void delete(String application, String prefix, long beforeMillis, Set<String> kept) {
        node.services()
                .find(Buckets.class)
                .filter(_ -> usesObjects(application))
                .ifPresent(buckets ->
                        buckets.list(Buckets.SYSTEM, folder(application) + prefix, "", Integer.MAX_VALUE).stream()
                                .filter(key -> !kept.contains(key)
                                        && Long.parseLong(key.substring(key.lastIndexOf('/') + 1)) < beforeMillis)
                                .forEach(key -> buckets.delete(Buckets.SYSTEM, key)));
    }
}
