package meridian.edge.balance;

import java.util.List;
import java.util.regex.Pattern;
import meridian.base.Address;

/**
 * An endpoint's address, weight and region, as configured or discovered.
 *
 * @param weight relative to the other endpoints of its service
 * @param region a name, or empty if unspecified
 */
public record EndpointInfo(Address address, int weight, String region) {
    public static final int WEIGHT_MAX = 1_000;
    private static final Pattern WORDS = Pattern.compile("\\s+");

    public EndpointInfo {
        if (weight < 0 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException(
                    "weight " + weight + " of " + address + " is not from 0 to " + WEIGHT_MAX);
        }
    }

    /** Parses {@code 10.0.0.1:80} or {@code 10.0.0.1:80 weight 2 region eu}. */
    public static EndpointInfo parse(String text) {
        List<String> words = WORDS.splitAsStream(text.strip()).toList();
        int weight = 1;
        String region = "";
        for (int i = 1; i < words.size(); i += 2) {
            String value = i + 1 < words.size() ? words.get(i + 1) : "";
            switch (words.get(i)) {
                case "weight" -> weight = Integer.parseInt(value);
                case "region" -> region = value;
                default -> throw new IllegalArgumentException("'" + words.get(i) + "' is neither weight nor region");
            }
        }
        return new EndpointInfo(Address.parse(words.getFirst()), weight, region);
    }
}
