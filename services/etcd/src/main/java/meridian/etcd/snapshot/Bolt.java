package meridian.etcd.snapshot;

import java.nio.ByteBuffer;

/** Constants of bbolt's file format, from its {@code page.go} and {@code db.go}. All are little-endian. */
final class Bolt {
    static final int MAGIC = 0xED0CDAED;
    static final int VERSION = 2;

    /** Id, flags, count and overflow. */
    static final int PAGE_HEADER = 16;

    /** Magic, version, page size, flags, root bucket, freelist, end of the pages, transaction; the checksum follows. */
    static final int META_CHECKED = 56;

    static final int BRANCH = 0x01;
    static final int LEAF = 0x02;
    static final int META = 0x04;
    static final int FREELIST = 0x10;

    /** Size of an element header in a page, besides key and value. */
    static final int ELEMENT = 16;

    /** On an element of a leaf: its value is a bucket. */
    static final int IS_BUCKET = 0x01;

    /** A bucket's root page and sequence; a bucket without a root page has its only page inline after them. */
    static final int BUCKET = 16;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private Bolt() {}

    /** FNV-1a of a meta page's content. */
    static long checksum(ByteBuffer bytes, int from) {
        long hash = FNV_OFFSET;
        for (int i = from; i < from + META_CHECKED; i++) {
            hash = (hash ^ (bytes.get(i) & 0xff)) * FNV_PRIME;
        }
        return hash;
    }
}
