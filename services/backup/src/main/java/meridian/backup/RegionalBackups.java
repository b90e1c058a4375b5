package meridian.backup;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.backup.repository.BackupWriter;
import meridian.backup.repository.Manifest;
import meridian.cluster.Residencies;
import meridian.cluster.Residency;
import meridian.component.BackupSource;

/**
 * Writes the items that have a residency to the destinations in {@code backup.regions}. Each of these gets a backup of the same name,
 * with its own packs and manifest. The main manifest lists their items too, and is written last.
 */
final class RegionalBackups implements AutoCloseable {
    private final Residencies residencies;
    private final BackupWriter main;
    private final Map<String, BackupWriter> writers = new LinkedHashMap<>();

    RegionalBackups(Residencies residencies, BackupWriter main) {
        this.residencies = residencies;
        this.main = main;
        main.routeWith(Routed::new);
    }

    /** Adds a region's writer, which it closes. Those that are added first are preferred. */
    void add(String region, BackupWriter writer) {
        writers.put(region, writer);
    }

    /** Commits the regions' backups. They are partial if the main one is, so that all destinations keep the same backups. */
    void commit(String name, Manifest ofMain) {
        for (BackupWriter writer : writers.values()) {
            if (!ofMain.errors().isEmpty()) {
                writer.addError("backup", "The backup at the main destination is partial.");
            }
            writer.commit(name, writer.finish());
        }
    }

    @Override
    public void close() {
        writers.values().forEach(BackupWriter::close);
    }

    private final class Routed implements BackupSource.Items {
        private final BackupSource source;
        private final BackupSource.Items unrestricted;

        Routed(BackupSource source, BackupSource.Items unrestricted) {
            this.source = source;
            this.unrestricted = unrestricted;
        }

        @Override
        public boolean hasDestination(String name) {
            Residency residency = residencies.of(source.resourceOf(name));
            return !residency.restricts() || writers.keySet().stream().anyMatch(residency::allows);
        }

        @Override
        public BackupSource.Item begin(String name) {
            Residency residency = residencies.of(source.resourceOf(name));
            if (!residency.restricts()) {
                return unrestricted.begin(name);
            }
            for (Map.Entry<String, BackupWriter> each : writers.entrySet()) {
                if (residency.allows(each.getKey())) {
                    BackupSource.Item item = each.getValue().itemsOf(source).begin(name);
                    return new Diverted(Optional.of(item), summary -> {
                        item.finish(summary);
                        main.list(each.getValue().lastItem().at(new Manifest.Elsewhere(each.getKey(), residency)));
                    });
                }
            }
            fail(name, "backup.regions has no usable destination in " + residency.describe());
            return new Diverted(Optional.empty(), _ -> {});
        }

        @Override
        public void exclude(String name, String reason) {
            unrestricted.exclude(name, reason);
        }

        @Override
        public void fail(String name, String reason) {
            unrestricted.fail(name, reason);
        }

        @Override
        public void upload(List<BackupSource.Part> parts, Consumer<BackupSource.Part> stored) {
            unrestricted.upload(parts, stored);
        }
    }

    /** Passes an item's records to another destination, or discards them. */
    private record Diverted(Optional<BackupSource.Records> out, Consumer<String> onFinish)
            implements BackupSource.Item {
        @Override
        public void write(byte[] record) {
            out.ifPresent(records -> records.write(record));
        }

        @Override
        public void writeImmutable(String identity, Consumer<BackupSource.Records> content) {
            out.ifPresent(records -> records.writeImmutable(identity, content));
        }

        @Override
        public void writeSection(String name, Consumer<BackupSource.Records> content) {
            out.ifPresent(records -> records.writeSection(name, content));
        }

        @Override
        public void finish(String summary) {
            onFinish.accept(summary);
        }
    }
}
