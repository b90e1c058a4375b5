package meridian.spaces;

import java.util.Arrays;
import java.util.Locale;

/** A space's survival goal. */
enum Survival {
    /** One voter. */
    NONE,
    /** Three voters, as far apart as can be; fewer only until there are three nodes. For internal and restored spaces. */
    NODE,
    /** Three voters in its home region, each in another zone. */
    ZONE,
    /** Voters in three regions. */
    REGION;

    static Survival parse(String word) {
        return Arrays.stream(values())
                .filter(each -> each.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("a space survives region, zone or none"));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
