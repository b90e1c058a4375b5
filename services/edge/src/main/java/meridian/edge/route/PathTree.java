package meridian.edge.route;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** Trie of one host's routes by path segment, so that a request is compared with few of them. */
final class PathTree {
    /** Exact and prefix routes that end here, in configuration order. */
    private final Place[] closed;

    private final Place[] open;
    private final SubstringMap<PathTree> below;
    private final @Nullable PathTree parameter;
    /** The lowest configuration position in this subtree. */
    private final int first;

    private PathTree(Draft draft) {
        this.closed = draft.closed.toArray(Place[]::new);
        this.open = draft.open.toArray(Place[]::new);
        Map<String, PathTree> trees = new HashMap<>();
        draft.below.forEach((segment, tree) -> trees.put(segment, new PathTree(tree)));
        this.below = new SubstringMap<>(trees);
        this.parameter = draft.parameter == null ? null : new PathTree(draft.parameter);
        this.first = draft.first;
    }

    /** A route, one of its paths, and its position in the configuration. */
    record Place(int order, Route route, PathPattern path) {
        boolean takes(Request request) {
            return (path.regex().isEmpty() || path.takes(request.path()))
                    && route.match().allows(request);
        }
    }

    /** @param best the best match so far; later routes are irrelevant */
    @Nullable
    Place find(Request request, @Nullable Place best) {
        return first < order(best) ? find(request, 0, best) : best;
    }

    /** @param at where the next slash is, or the end of the path */
    private @Nullable Place find(Request request, int at, @Nullable Place best) {
        String path = request.path();
        @Nullable Place found = first(open, request, best);
        if (at == path.length()) {
            return first(closed, request, found);
        }
        if (path.charAt(at) != '/') {
            return found;
        }
        int end = PathPattern.segmentEnd(path, at + 1);
        @Nullable PathTree named = below.get(path, at + 1, end);
        if (named != null && named.first < order(found)) {
            found = named.find(request, end, found);
        }
        if (parameter != null && end > at + 1 && parameter.first < order(found)) {
            found = parameter.find(request, end, found);
        }
        return found;
    }

    private static @Nullable Place first(Place[] places, Request request, @Nullable Place best) {
        int before = order(best);
        for (Place place : places) {
            if (place.order >= before) {
                return best;
            }
            if (place.takes(request)) {
                return place;
            }
        }
        return best;
    }

    /** Whether one entry matches all paths of the pattern. False if that cannot be decided statically. */
    boolean covers(PathPattern path, Predicate<Place> accepted) {
        return covers(path, 0, accepted);
    }

    private boolean covers(PathPattern path, int depth, Predicate<Place> accepted) {
        if (hasOne(open, path, accepted)) {
            return true;
        }
        if (depth == path.segments().size()) {
            return !path.open() && hasOne(closed, path, accepted);
        }
        String segment = path.segments().get(depth);
        PathTree named = below.get(segment, 0, segment.length());
        return (named != null && named.covers(path, depth + 1, accepted))
                || (parameter != null && !segment.isEmpty() && parameter.covers(path, depth + 1, accepted));
    }

    private static boolean hasOne(Place[] places, PathPattern path, Predicate<Place> accepted) {
        return Arrays.stream(places)
                .filter(it -> it.path.regex().isEmpty() || it.path.text().equals(path.text()))
                .anyMatch(accepted);
    }

    private static int order(@Nullable Place place) {
        return place == null ? Integer.MAX_VALUE : place.order;
    }

    /** Builder of a tree; entries must be added in configuration order. */
    static final class Draft {
        private final List<Place> closed = new ArrayList<>();
        private final List<Place> open = new ArrayList<>();
        private final Map<String, Draft> below = new HashMap<>();
        private @Nullable Draft parameter;
        private int first = Integer.MAX_VALUE;

        void add(Place place) {
            Draft draft = this;
            draft.first = Math.min(draft.first, place.order);
            for (String segment : place.path.segments()) {
                draft = draft.child(segment);
                draft.first = Math.min(draft.first, place.order);
            }
            boolean anywhere = place.path.open() || place.path.regex().isPresent();
            (anywhere ? draft.open : draft.closed).add(place);
        }

        private Draft child(String segment) {
            if (!PathPattern.isParameter(segment)) {
                return below.computeIfAbsent(segment, _ -> new Draft());
            }
            if (parameter == null) {
                parameter = new Draft();
            }
            return parameter;
        }

        PathTree build() {
            return new PathTree(this);
        }
    }
}
