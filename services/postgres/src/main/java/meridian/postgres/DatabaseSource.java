package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.api.Item;
import meridian.base.Formats;
import meridian.base.Poll;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.cluster.Rpc;
import meridian.component.BackupSource;
import meridian.postgres.backup.Archive;
import meridian.postgres.catalog.Backup;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Spec;
import meridian.server.Refusal;

/** Databases in the cluster's backups: the newest base backup and the WAL since, from the database's own archive. */
record DatabaseSource(Provisioning provisioning) implements BackupSource {
    private static final Rpc.Codec<Description> JSON = Rpc.Codec.json(Description.class);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);

    private record Description(int major, Spec spec, Database.Origin origin) {}

    @Override
    public String kind() {
        return "database";
    }

    @Override
    public ResourceId resourceOf(String item) {
        return ResourceType.DATABASE.id(item);
    }

    private Catalog catalog() {
        return provisioning.host().catalog();
    }

    private Archive archive(String id) {
        return Archive.of(provisioning.host().node(), id).orElseThrow(() -> new Refusal(REFUSED, Maintenance.NO_FILES));
    }

    @Override
    public void backUp(Items items) {
        List<String> failed = new ArrayList<>();
        for (Database database : catalog().all()) {
            if (database.spec().retentionMillis() == 0) {
                items.exclude(database.name(), "its retention is 0, so it has no archive");
            } else if (database.topology().isNew()) {
                items.exclude(database.name(), "it is still being created");
            } else if (!backUp(database, items) && catalog().current(database).isPresent()) {
                failed.add(database.name());
            }
        }
        Refusal.unless(
                failed.isEmpty(),
                REFUSED,
                "There is no usable base backup, or no primary, of " + Formats.list(failed) + ".");
    }

    private boolean backUp(Database listed, Items items) {
        Poll.until(READY_TIMEOUT, () -> catalog().current(listed).isEmpty() || hasUsableBackup(listed));
        List<Backup> backups = catalog().backups(listed.id());
        Database database = catalog().current(listed).orElse(listed);
        Item item = items.begin(database.name());
        Optional<String> end = backups.isEmpty() || !hasUsableBackup(listed)
                ? Optional.empty()
                : provisioning.host().peers().archive(database);
        end.ifPresent(lsn -> {
            item.write(JSON.encode()
                    .apply(new Description(
                            database.major(),
                            database.spec(),
                            new Database.Origin(
                                    database.name(),
                                    database.id(),
                                    backups.getLast(),
                                    database.topology().epoch(),
                                    Map.of("recovery_target_lsn", lsn)))));
            archive(database.id()).export(backups.getLast(), lsn, item);
            item.finish("PostgreSQL " + database.major() + ", up to LSN " + lsn);
        });
        return end.isPresent();
    }

    /** A failed trial restore requests a new base backup. */
    private boolean hasUsableBackup(Database database) {
        List<Backup> backups = catalog().backups(database.id());
        return !backups.isEmpty()
                && catalog()
                        .trialRestore(database.id())
                        .filter(trial -> trial.failed()
                                && trial.backup().equals(backups.getLast().id()))
                        .isEmpty();
    }

    @Override
    public List<Trial> trials() {
        return catalog().all().stream()
                .filter(database -> database.spec().retentionMillis() > 0)
                .map(database -> catalog()
                        .trialRestore(database.id())
                        .map(last -> new Trial(kind(), database.name(), last.succeededMillis(), last.failed()))
                        .orElse(new Trial(kind(), database.name(), 0, false)))
                .toList();
    }

    @Override
    public boolean exists(String name) {
        Provisioning.requireValid(name);
        return catalog().find(name).isPresent();
    }

    /** Through an archive of its own, which is deleted once the database commits. */
    @Override
    public void restore(String name, Iterator<byte[]> records) throws InterruptedException {
        Description source = JSON.decode().apply(records.next());
        Database.Origin origin = source.origin;
        Archive archive = archive(name + ".restore");
        if (!exists(name)) {
            archive.deleteAll("");
            archive.load(records);
            provisioning.add(
                    new SqlApi.Create(name, null, null),
                    source.major,
                    provisioning.adapt(name, source.spec, source.major),
                    new Database.Origin(
                            origin.name(), archive.database(), origin.backup(), origin.timeline(), origin.target()));
            provisioning.host().node().state().catchUp();
        }
        while (!Poll.until(READY_TIMEOUT, () -> provisioning.health(name).commits())) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedException();
            }
            provisioning
                    .health(name)
                    .statuses()
                    .values()
                    .forEach(replica -> Refusal.unless(replica.error().isEmpty(), REFUSED, replica.error()));
        }
        archive.deleteAll("");
    }
}
