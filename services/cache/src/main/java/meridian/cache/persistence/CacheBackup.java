package meridian.cache.persistence;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.cache.data.ValueCodec;
import meridian.cache.engine.Slot;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.component.BackupSource;
import meridian.server.Refusal;

/** The cache in a backup: one item with a version, and then a record for each key in order. Each shard is as of one moment. */
record CacheBackup(String own, ShardTransfer transfer, int shards, Supplier<EntrySorter> sorters)
        implements BackupSource {
    static final String KIND = "cache";
    static final String ITEM = "keys";
    private static final byte VERSION = 1;
    private static final int RESTORED_AT_ONCE = 256 << 10;

    @Override
    public ResourceId resourceOf(String item) {
        return ResidencyTable.WHOLE_CLUSTER;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void backUp(Items items) throws InterruptedException, ExecutionException {
        Item item = items.begin(own);
        if (!own.equals(ITEM)) {
            // Sorting would write the keys of an application with a residency to this node's disk.
            LongAdder count = new LongAdder();
            item.write(new byte[] {VERSION});
            transfer.read(0, entry -> {
                item.write(record(entry));
                count.increment();
            });
            item.finish(Formats.count(count.sum(), "key"));
            return;
        }
        try (EntrySorter sorter = sorters.get()) {
            for (int shard = 0; shard < shards; shard++) {
                transfer.read(shard, sorter::add);
            }
            item.write(new byte[] {VERSION});
            item.finish(Formats.count(sorter.drainTo(entry -> item.write(record(entry))), "key"));
        }
    }

    private static byte[] record(Entry entry) {
        Bytes value = Bytes.wrap(ValueCodec.sorted(entry.value().array()));
        return new Entry(entry.database(), entry.key(), entry.expiry(), value)
                .write(new ByteWriter(0))
                .toArray();
    }

    @Override
    public boolean exists(String name) throws InterruptedException, ExecutionException {
        Refusal.unless(
                name.equals(own), INVALID, "A cluster has one cache, so it cannot be restored under another name.");
        for (int shard = 0; shard < shards; shard++) {
            if (transfer.hasKeys(shard)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void restore(String name, Iterator<byte[]> records) throws InterruptedException, ExecutionException {
        Refusal.unless(records.next()[0] == VERSION, REFUSED, "The cache was backed up by a newer version.");
        Map<Integer, ByteWriter> pending = new TreeMap<>();
        while (records.hasNext()) {
            byte[] record = records.next();
            int shard =
                    Slot.shard(Slot.of(Entry.read(new ByteReader(record)).key().array()), shards);
            ByteWriter entries =
                    pending.computeIfAbsent(shard, _ -> new ByteWriter(0)).raw(record);
            if (entries.length() > RESTORED_AT_ONCE) {
                transfer.write(shard, entries.toArray());
                pending.remove(shard);
            }
        }
        for (Map.Entry<Integer, ByteWriter> rest : pending.entrySet()) {
            transfer.write(rest.getKey(), rest.getValue().toArray());
        }
    }
}
