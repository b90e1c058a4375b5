package meridian.backup.repository;

import java.util.HashMap;
import java.util.Map;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/**
 * A chunk with all the chunks that it refers to.
 *
 * @param bytes of its records
 * @param packs how many bytes of each pack it uses
 */
record Tree(ChunkRef root, long bytes, Map<Long, Long> packs) {
    byte[] encode() {
        ByteWriter out = root.write(new ByteWriter(1 << 6)).varint(bytes);
        packs.forEach((pack, used) -> out.u64(pack).varint(used));
        return out.toArray();
    }

    static Tree read(ByteReader in) {
        Tree tree = new Tree(ChunkRef.read(in), in.varint(), new HashMap<>());
        while (in.hasMore()) {
            tree.packs.put(in.u64(), in.varint());
        }
        return tree;
    }

    void addUsageTo(Map<Long, Long> total) {
        packs.forEach((pack, used) -> total.merge(pack, used, Long::sum));
    }
}
