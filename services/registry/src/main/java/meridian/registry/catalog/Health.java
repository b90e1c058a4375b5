package meridian.registry.catalog;

import java.util.Comparator;
import java.util.stream.Stream;

/** The status of a check, from best to worst. */
public enum Health {
    PASSING,
    WARNING,
    CRITICAL;

    public static Health parse(String label) {
        return Stream.of(values())
                .filter(each -> each.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        RegistryException.invalid("Invalid check status: expected passing, warning or critical."));
    }

    public static Health worst(Stream<Health> all) {
        return all.max(Comparator.naturalOrder()).orElse(PASSING);
    }

    public String label() {
        return Keyspace.fold(name());
    }
}
