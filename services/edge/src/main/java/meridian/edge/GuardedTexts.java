package meridian.edge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.component.Quarantine;

/** Applies the {@link Quarantine} to the texts of which a gateway's stored configuration consists. */
final class GuardedTexts {
    private static final int NAME_LENGTH_MAX = 60;

    private final Quarantine quarantine;

    /** Has the items that the node has survived in its last change. */
    private Set<String> applied = Set.of();

    GuardedTexts(Quarantine quarantine) {
        this.quarantine = quarantine;
    }

    private static String itemOf(String application, String text) {
        String name = application.replaceAll("[^\\w.~-]", "_");
        return RoutesKind.KIND.id(name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX))) + "@"
                + Integer.toHexString(text.hashCode());
    }

    boolean isQuarantined(String application, String text) {
        return quarantine.contains(itemOf(application, text));
    }

    /**
     * Passes the fragments that are not quarantined to the gateway.
     *
     * @param base the text of {@code edge.key}
     * @throws Refusal if that is quarantined, since no route may be served without its access rules
     */
    void apply(String base, Map<String, String> fragments, Consumer<Map<String, String>> gateway) {
        Map<String, String> allowed = new TreeMap<>(fragments);
        allowed.entrySet().removeIf(each -> isQuarantined(each.getKey(), each.getValue()));
        Set<String> items = new TreeSet<>();
        allowed.forEach((application, text) -> items.add(itemOf(application, text)));
        if (!base.isEmpty()) {
            items.add(itemOf("~key", base));
        }
        List<Quarantine.Start> starts = new ArrayList<>();
        try {
            for (String item : toBlame(items)) {
                starts.add(quarantine.begin(item, Quarantine.Scope.NODE));
            }
            gateway.accept(allowed);
            applied = items;
        } finally {
            starts.forEach(Quarantine.Start::close);
        }
    }

    /** A crash counts against the texts that are new. After a restart all are, so it counts against those of the last crash. */
    private List<String> toBlame(Set<String> items) {
        List<String> changed =
                items.stream().filter(item -> !applied.contains(item)).toList();
        List<String> suspects = changed.stream().filter(quarantine::isSuspect).toList();
        return suspects.isEmpty() ? changed : suspects;
    }
}
