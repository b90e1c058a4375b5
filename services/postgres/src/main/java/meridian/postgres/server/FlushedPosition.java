package meridian.postgres.server;

import java.nio.file.Path;
import meridian.base.Disk;
import meridian.base.ProgressMark;

/**
 * An LSN up to which the replica has flushed its WAL. PostgreSQL takes a damaged record for the end of the WAL, so only this shows that
 * there was more.
 */
public final class FlushedPosition {
    private final ProgressMark mark;
    private long lsn;

    FlushedPosition(Path file, Disk disk) {
        this.mark = new ProgressMark(disk, file);
        this.lsn = mark.read().map(ProgressMark.Progress::position).orElse(0L);
    }

    /** Returns 0 if there is none. */
    public synchronized long lsn() {
        return lsn;
    }

    /** @param next the end of a record */
    synchronized void raise(long next) {
        if (next > lsn) {
            lsn = next;
            mark.advance(0, next);
        }
    }

    public synchronized void forget() {
        lsn = 0;
        mark.clear();
    }
}
