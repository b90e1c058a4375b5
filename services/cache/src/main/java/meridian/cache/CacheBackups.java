package meridian.cache;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import meridian.base.Poll;
import meridian.cache.cluster.CacheCluster;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.BackupSource;
import meridian.server.Refusal;

/** Backs up the shared cache as the item {@code keys}, and that of each application as {@code keys-APPLICATION}. */
record CacheBackups(BackupSource shared, ApplicationCaches applications) implements BackupSource {
    private static final String PREFIX = "keys-";

    @Override
    public String kind() {
        return shared.kind();
    }

    @Override
    public ResourceId resourceOf(String item) {
        return item.startsWith(PREFIX)
                ? ResourceType.APPLICATION.id(item.substring(PREFIX.length()))
                : shared.resourceOf(item);
    }

    private BackupSource sourceOf(String item) {
        return !item.startsWith(PREFIX)
                ? shared
                : Optional.ofNullable(applications.clusters().get(item.substring(PREFIX.length())))
                        .flatMap(CacheCluster::backupSource)
                        .orElseThrow(() -> new Refusal(
                                REFUSED,
                                "These keys need an application of that name with a residency or a private cache."));
    }

    @Override
    public void backUp(Items items) throws InterruptedException, ExecutionException {
        Refusal.unless(
                Poll.until(Duration.ofMinutes(1), () -> !applications.isMoving()),
                REFUSED,
                "The keys of an application are being moved into its cache.");
        shared.backUp(items);
        for (String name : applications.clusters().keySet()) {
            sourceOf(PREFIX + name).backUp(items);
        }
    }

    @Override
    public boolean exists(String name) throws InterruptedException, ExecutionException {
        return sourceOf(name).exists(name);
    }

    @Override
    public void restore(String name, Iterator<byte[]> records) throws InterruptedException, ExecutionException {
        sourceOf(name).restore(name, records);
    }
}
