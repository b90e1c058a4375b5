package meridian.etcd;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import meridian.base.Ticker;

/**
 * Memory limit for partially received requests. Any client can start any number of them before authentication, so their
 * total size is bounded: beyond it, the oldest are evicted. A normal request is complete within milliseconds and never
 * among these. Each also has a timeout.
 */
public final class UnfinishedRequests implements Runnable {
    private final long bytesMax;
    private final long nanosMax;
    private final Ticker ticker;

    /** The oldest first. */
    private final Set<Request> requests = new LinkedHashSet<>();

    private long bytes;

    UnfinishedRequests(EtcdLimits limits, EtcdTimes times, Ticker ticker) {
        this.bytesMax = limits.unfinishedBytes();
        this.nanosMax = times.requestMax().toNanos();
        this.ticker = ticker;
    }

    /** One partial request. */
    public final class Request {
        private final Runnable end;
        private final long begun = ticker.nanos();
        private long size;

        private Request(Runnable end) {
            this.end = end;
        }

        /** More bytes have arrived. */
        public void grow(long more) {
            List<Request> late = new ArrayList<>();
            synchronized (UnfinishedRequests.this) {
                if (requests.contains(this)) {
                    size += more;
                    bytes += more;
                    freeCapacity(late);
                }
            }
            late.forEach(request -> request.end.run());
        }

        public void complete() {
            synchronized (UnfinishedRequests.this) {
                if (requests.remove(this)) {
                    bytes -= size;
                }
            }
        }
    }

    /** @param end refuses the request, soon, on whichever thread it is called */
    public Request begin(long size, Runnable end) {
        Request request = new Request(end);
        synchronized (this) {
            requests.add(request);
        }
        request.grow(size);
        return request;
    }

    private void freeCapacity(List<Request> late) {
        Iterator<Request> oldest = requests.iterator();
        while (bytes > bytesMax && oldest.hasNext()) {
            remove(oldest, oldest.next(), late);
        }
    }

    private void remove(Iterator<Request> at, Request request, List<Request> late) {
        at.remove();
        bytes -= request.size;
        late.add(request);
    }

    /** Evicts timed-out requests. Called periodically. */
    @Override
    public void run() {
        List<Request> late = new ArrayList<>();
        synchronized (this) {
            long now = ticker.nanos();
            for (Iterator<Request> each = requests.iterator(); each.hasNext(); ) {
                Request request = each.next();
                if (now - request.begun <= nanosMax) {
                    break;
                }
                remove(each, request, late);
            }
        }
        late.forEach(request -> request.end.run());
    }
}
