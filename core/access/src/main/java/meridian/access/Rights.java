package meridian.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/** The union of one user's permissions: for each kind and action, sorted disjoint ranges. */
record Rights(Map<Use, List<KeyRange>> ranges) {
    static final Rights NONE = new Rights(Map.of());
    private static final Bytes FIRST_NAME = Bytes.EMPTY.successor();
    private static final List<Permission.Action> EACH =
            List.of(Permission.Action.READ, Permission.Action.WRITE, Permission.Action.ADMIN);

    Rights {
        ranges = Map.copyOf(ranges);
    }

    /** An action on one kind of resource. */
    record Use(String kind, Permission.Action action) {}

    static Rights of(Collection<Permission> permissions) {
        Map<Use, List<KeyRange>> ranges = new HashMap<>();
        for (Permission permission : permissions) {
            for (Permission.Action action : EACH) {
                ranges.computeIfAbsent(
                        new Use(permission.kind(), action), use -> union(permissions, use.kind, use.action));
            }
        }
        return new Rights(ranges);
    }

    boolean allow(String kind, Permission.Action action, KeyRange names) {
        return action == Permission.Action.READ_WRITE
                ? allow(kind, Permission.Action.READ, names) && allow(kind, Permission.Action.WRITE, names)
                : covers(ranges.getOrDefault(new Use(kind, action), List.of()), fromFirstName(names));
    }

    /** As in etcd, a grant of all names begins at the first name that is not empty. The range of the empty prefix begins before it. */
    private static KeyRange fromFirstName(KeyRange names) {
        return names.start().isEmpty() && names.contains(FIRST_NAME) ? new KeyRange(FIRST_NAME, names.end()) : names;
    }

    boolean hasAny(String kind) {
        return ranges.containsKey(new Use(kind, Permission.Action.READ));
    }

    private static List<KeyRange> union(Collection<Permission> permissions, String kind, Permission.Action action) {
        List<KeyRange> sorted = permissions.stream()
                .filter(permission ->
                        permission.kind().equals(kind) && permission.action().allows(action))
                .map(Permission::range)
                .filter(range -> !range.isEmpty())
                .sorted(Comparator.comparing(KeyRange::start))
                .toList();
        List<KeyRange> union = new ArrayList<>();
        for (KeyRange next : sorted) {
            if (!union.isEmpty() && reaches(union.getLast(), next.start())) {
                union.add(joined(union.removeLast(), next));
            } else {
                union.add(next);
            }
        }
        return union;
    }

    private static boolean reaches(KeyRange range, Bytes key) {
        return !range.hasEnd() || range.end().compareTo(key) >= 0;
    }

    private static KeyRange joined(KeyRange first, KeyRange second) {
        return new KeyRange(first.start(), ends(first, second) ? first.end() : second.end());
    }

    /** Returns whether the first range extends at least as far as the second. */
    private static boolean ends(KeyRange first, KeyRange second) {
        return !first.hasEnd() || (second.hasEnd() && first.end().compareTo(second.end()) >= 0);
    }

    /** Returns whether one of the sorted ranges contains the given one. An empty range is covered only if its start is. */
    private static boolean covers(List<KeyRange> union, KeyRange range) {
        int low = 0;
        int high = union.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            KeyRange candidate = union.get(middle);
            if (candidate.start().compareTo(range.start()) > 0) {
                high = middle - 1;
            } else if (!candidate.contains(range.start())) {
                low = middle + 1;
            } else {
                return ends(candidate, range);
            }
        }
        return false;
    }
}
