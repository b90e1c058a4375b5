package meridian.chaos.load;

import java.util.List;
import java.util.stream.IntStream;
import meridian.base.Bytes;

/**
 * The keys that clients share. They are replaced after faults and after a number of requests: a request with unknown
 * outcome may take effect at any later time, so fewer of them per key keep the linearizability search small.
 */
final class FreshKeys {
    private static final int QUESTIONS_PER_KEY = 400;
    private static final int UNKNOWN_WRITES_PER_KEY = 4;

    private final String prefix;
    private final int[] requested;
    private final int[] generations;

    FreshKeys(String prefix, int count) {
        this.prefix = prefix;
        this.requested = new int[count];
        this.generations = new int[count];
    }

    int count() {
        return requested.length;
    }

    /** The current key of this slot, for one request. */
    synchronized Bytes take(int place) {
        if (++requested[place] > QUESTIONS_PER_KEY) {
            renew(place);
        }
        return key(place);
    }

    /** Each write with unknown outcome may double the search, so it uses up part of the key's request budget. */
    synchronized void unknownWrite(int place) {
        requested[place] += QUESTIONS_PER_KEY / UNKNOWN_WRITES_PER_KEY;
    }

    synchronized void renewAll() {
        for (int place = 0; place < requested.length; place++) {
            renew(place);
        }
    }

    private void renew(int place) {
        generations[place]++;
        requested[place] = 0;
    }

    synchronized List<Bytes> current() {
        return IntStream.range(0, requested.length).mapToObj(this::key).toList();
    }

    private Bytes key(int place) {
        return Bytes.utf8(prefix + "k" + place + "." + generations[place]);
    }
}
