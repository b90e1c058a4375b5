package meridian.bench.volume;

import java.nio.ByteBuffer;
import meridian.base.SplitMix;

/** Numbered items whose content follows from their number, so that nothing has to be kept to verify them. */
interface DataSet {
    void load(VolumeCluster cluster, long from, long to);

    /** Reads the items below this number through the last node, and fails unless exactly these exist. */
    void verify(VolumeCluster cluster, long count);

    void delete(VolumeCluster cluster, long count);

    /** Returns bytes that cannot be compressed. */
    static byte[] content(long number, int size) {
        ByteBuffer bytes = ByteBuffer.allocate(size + Long.BYTES);
        for (long state = SplitMix.mix(number); bytes.position() < size; state++) {
            bytes.putLong(SplitMix.mix(state));
        }
        byte[] content = new byte[size];
        bytes.get(0, content);
        return content;
    }
}
