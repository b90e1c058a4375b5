package meridian.store.shard;

import java.util.Arrays;
import java.util.List;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import meridian.store.NotSupported;
import meridian.store.Result;
import meridian.store.SystemKeys;
import meridian.store.log.Part;

/**
 * The keys that a range of a request names. In a sharded space, {@code meridian/space/NAME/KEY} is the key {@code KEY} of the
 * space {@code NAME}, so that any etcd client can use several spaces in one transaction.
 *
 * @param prefix that the request's keys have in addition
 */
record Target(Layout.Keyspace space, KeyRange range, Bytes prefix) {
    static final Bytes OTHER_SPACES = Bytes.utf8("meridian/space/");

    /** The node itself acts for clients without their permissions, so it never leaves its space. */
    static boolean isElsewhere(Layout.Keyspace home, Caller caller, KeyRange range) {
        return home.sharded()
                && !(caller instanceof Caller.Node)
                && range.start().startsWith(OTHER_SPACES);
    }

    /** @throws NotSupported if it names no usable space */
    static Target of(Call call, Layout.Keyspace home, KeyRange range) {
        if (!isElsewhere(home, call.caller, range)) {
            return new Target(call.router.current(home), SystemKeys.hide(range), Bytes.EMPTY);
        }
        Bytes start = range.start();
        int slash = OTHER_SPACES.length();
        while (slash < start.length() && start.at(slash) != '/') {
            slash++;
        }
        Layout.Keyspace space = call.router
                .layout()
                .spaces()
                .get(slice(start, OTHER_SPACES.length(), slash).toUtf8());
        if (slash == start.length() || space == null || space.internal()) {
            throw new NotSupported(
                    "a key below " + OTHER_SPACES.toUtf8() + " must continue with NAME/ of another Raft space");
        }
        call.router.spaceRefusal.apply(space.name()).ifPresent(reason -> {
            throw new NotSupported(reason);
        });
        if (space.number() == home.number()) {
            throw new NotSupported(
                    "a key of space " + home.name() + " itself is named without " + OTHER_SPACES.toUtf8());
        }
        Bytes prefix = slice(start, 0, slash + 1);
        Bytes end = range.end();
        boolean endsInside = end.startsWith(prefix) && !range.isEmpty();
        KeyRange inner = new KeyRange(
                slice(start, slash + 1, start.length()),
                endsInside ? slice(end, slash + 1, end.length()) : Bytes.EMPTY);
        if (!(endsInside || end.equals(KeyRange.prefix(prefix).end()))
                || inner.equals(Part.ELSEWHERE)
                || isElsewhere(space, call.caller, inner)) {
            throw new NotSupported("a range below " + prefix.toUtf8() + " must name keys of that space only");
        }
        return new Target(space, SystemKeys.hide(inner), prefix);
    }

    private static Bytes slice(Bytes bytes, int from, int to) {
        return Bytes.wrap(Arrays.copyOfRange(bytes.array(), from, to));
    }

    /** As the request has named it. */
    KeyValue rename(KeyValue pair) {
        return prefix.isEmpty()
                ? pair
                : new KeyValue(
                        prefix.concat(pair.key()),
                        pair.value(),
                        pair.createRevision(),
                        pair.modRevision(),
                        pair.version(),
                        pair.lease());
    }

    List<KeyValue> rename(List<KeyValue> pairs) {
        return prefix.isEmpty() ? pairs : pairs.stream().map(this::rename).toList();
    }

    Result.Read rename(Result.Read read) {
        return new Result.Read(rename(read.keyValues()), read.count(), read.more());
    }
}
