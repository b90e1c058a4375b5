package meridian.paxos;

import meridian.base.Bytes;

/**
 * The client-visible content of a register.
 *
 * @param version the number of writes since creation; 0 if it is absent
 */
public record Content(Bytes value, long createRevision, long modRevision, long version) {
    public static final Content ABSENT = deleted(0);

    public static Content deleted(long revision) {
        return new Content(Bytes.EMPTY, 0, revision, 0);
    }

    public boolean isPresent() {
        return version > 0;
    }

    public Content put(Bytes next, long revision) {
        return new Content(next, isPresent() ? createRevision : revision, revision, version + 1);
    }
}
