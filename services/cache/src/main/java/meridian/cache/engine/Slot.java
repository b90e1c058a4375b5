package meridian.cache.engine;

/** Hash slots, as in Redis Cluster. */
public final class Slot {
    public static final int COUNT = 16_384;

    private static final int POLYNOMIAL = 0x1021;
    private static final int[] TABLE = table();

    private Slot() {}

    private static int[] table() {
        int[] table = new int[1 << Byte.SIZE];
        for (int i = 0; i < table.length; i++) {
            int sum = i << Byte.SIZE;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                sum = (sum & 0x8000) == 0 ? sum << 1 : sum << 1 ^ POLYNOMIAL;
            }
            table[i] = sum & 0xFFFF;
        }
        return table;
    }

    /** Only the hash tag counts if there is one, so that keys can be colocated. */
    public static int of(byte[] key) {
        int begin = tag(key);
        return sum(key, begin, begin == 0 ? key.length : find(key, '}', begin));
    }

    /** The start of the hash tag; 0 if there is none. */
    public static int tag(byte[] key) {
        int begin = find(key, '{', 0) + 1;
        return begin > 0 && find(key, '}', begin) > begin ? begin : 0;
    }

    private static int find(byte[] key, char wanted, int from) {
        for (int i = from; i < key.length; i++) {
            if (key[i] == wanted) {
                return i;
            }
        }
        return -1;
    }

    private static int sum(byte[] key, int begin, int end) {
        int sum = 0;
        for (int i = begin; i < end; i++) {
            sum = (sum << Byte.SIZE ^ TABLE[(sum >>> Byte.SIZE ^ key[i]) & 0xFF]) & 0xFFFF;
        }
        return sum % COUNT;
    }

    /** Slots are divided evenly among the shards. */
    public static int shard(int slot, int shards) {
        return (int) ((long) slot * shards / COUNT);
    }

    /** The first slot of a shard, or the one after the last one's. */
    public static int first(int shard, int shards) {
        return (int) (((long) shard * COUNT + shards - 1) / shards);
    }
}
