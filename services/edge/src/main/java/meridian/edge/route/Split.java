package meridian.edge.route;

import java.util.List;

/** Weighted traffic split: gives each service a share of the hash range. */
final class Split {
    private final Action[] actions;
    /** The end of each service's share. */
    private final long[] ends;

    Split(List<Destination.Share> shares) {
        actions = shares.stream().map(it -> new Action.ToService(it.service())).toArray(Action[]::new);
        ends = new long[actions.length];
        long end = 0;
        for (int i = 0; i < ends.length; i++) {
            end += shares.get(i).weight();
            ends[i] = end;
        }
    }

    Action at(int number) {
        long place = (Integer.toUnsignedLong(number) * ends[ends.length - 1]) >>> Integer.SIZE;
        int i = 0;
        while (place >= ends[i]) {
            i++;
        }
        return actions[i];
    }
}
