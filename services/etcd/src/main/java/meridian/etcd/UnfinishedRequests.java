package meridian.etcd;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import meridian.base.Ticker;

/**
 * Requests that have begun to come and are not complete yet. Anybody can begin any number of them before anybody asks who he
 * is, so all together may only take so much memory: when there is more, the oldest have to go. One that comes as usual is
 * complete within milliseconds and never among these. None may take for ever.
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

    /** One of them. */
    public final class Request {
        private final Runnable end;
        private final long begun = ticker.nanos();
        private long size;

        private Request(Runnable end) {
            this.end = end;
        }

        /** More of it has come. */
        public void grow(long more) {
            List<Request> late = new ArrayList<>();
            synchronized (UnfinishedRequests.this) {
                if (requests.contains(this)) {
                    size += more;
                    bytes += more;
                    makeRoom(late);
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

    private void makeRoom(List<Request> late) {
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

    /** Ends those that take too long. Called now and then. */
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
