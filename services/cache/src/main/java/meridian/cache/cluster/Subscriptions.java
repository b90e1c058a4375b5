package meridian.cache.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.base.ShrinkingMap;

/** A routed client's subscriptions. They determine how many replies a command gets, and whether messages may arrive. */
final class Subscriptions {
    private static final int OVERHEAD = 80;

    private final Map<String, Set<String>> byKind = new HashMap<>();
    private long bytes;

    /** @param command one that subscribes or unsubscribes */
    private Set<String> of(String command) {
        return byKind.computeIfAbsent(command.replace("un", ""), _ -> ShrinkingMap.newSet());
    }

    private static boolean ends(String command) {
        return command.contains("un");
    }

    /** The command's channels or patterns; an unsubscribe without arguments means all. */
    List<String> meant(String command, List<String> named) {
        return ends(command) && named.isEmpty() ? List.copyOf(of(command)) : named;
    }

    void apply(String command, List<String> names) {
        Set<String> known = of(command);
        for (String name : names) {
            if (ends(command)) {
                bytes -= known.remove(name) ? OVERHEAD + name.length() : 0;
            } else {
                bytes += known.add(name) ? OVERHEAD + name.length() : 0;
            }
        }
    }

    boolean isEmpty() {
        return bytes == 0;
    }

    long heldBytes() {
        return bytes;
    }

    void clear() {
        byKind.clear();
        bytes = 0;
    }
}
