package meridian.testcluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import meridian.component.BackupSource;
import meridian.component.NodeContext;

/** One component's backup, kept in memory, for the tests of its {@link BackupSource}. */
public final class MemoryBackup implements BackupSource.Items {
    private final String kind;
    private final Map<String, List<byte[]>> items = new TreeMap<>();

    /** A later backup with this object reuses them, as one in a repository does. */
    private final Map<String, List<byte[]>> sections = new HashMap<>();

    private Consumer<byte[]> onRecord = _ -> {};

    public MemoryBackup(String kind) {
        this.kind = kind;
    }

    /** Lets a test change data in the middle of the backup. */
    public MemoryBackup onRecord(Consumer<byte[]> listener) {
        onRecord = listener;
        return this;
    }

    private BackupSource source(NodeContext node) {
        return node.report().backupSources().stream()
                .filter(each -> each.kind().equals(kind))
                .findFirst()
                .orElseThrow();
    }

    public MemoryBackup take(NodeContext node) throws InterruptedException, ExecutionException {
        source(node).backUp(this);
        return this;
    }

    public void restore(NodeContext node, String item, String as) throws InterruptedException, ExecutionException {
        source(node).restore(as, records(item).iterator());
    }

    public List<byte[]> records(String item) {
        return Objects.requireNonNull(items.get(item), item);
    }

    @Override
    public BackupSource.Item begin(String name) {
        return new Writer(name);
    }

    @Override
    public void exclude(String name, String reason) {}

    @Override
    public void fail(String name, String reason) {
        throw new IllegalStateException(name + ": " + reason);
    }

    private final class Writer implements BackupSource.Item {
        private final String name;
        private final List<byte[]> records = new ArrayList<>();

        Writer(String name) {
            this.name = name;
        }

        @Override
        public void write(byte[] record) {
            records.add(record);
            onRecord.accept(record);
        }

        @Override
        public void writeImmutable(String identity, Consumer<BackupSource.Records> content) {
            if (!sections.containsKey(identity)) {
                Writer section = new Writer(identity);
                content.accept(section);
                sections.put(identity, section.records);
            }
            records.addAll(sections.get(identity));
        }

        @Override
        public void finish(String summary) {
            items.put(name, records);
        }
    }
}
