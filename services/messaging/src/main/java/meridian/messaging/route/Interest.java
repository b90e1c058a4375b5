package meridian.messaging.route;

import java.util.Comparator;

/**
 * What a subscription asks for. Other nodes learn each distinct one, with its number of subscriptions.
 *
 * @param queue empty without a queue group
 * @param owner the user; empty without a login
 */
public record Interest(Subject pattern, String queue, String owner) implements Comparable<Interest> {
    private static final Comparator<Interest> ORDER = Comparator.comparing((Interest each) -> each.pattern.text())
            .thenComparing(Interest::queue)
            .thenComparing(Interest::owner);

    /** An upper estimate of a subscription's memory. */
    long bytes() {
        return 450
                + 150L * pattern.tokens().size()
                + 3L * pattern.text().length()
                + 2L * (queue.length() + owner.length());
    }

    /** Keeps hash maps fast when a client chooses subjects that collide. */
    @Override
    public int compareTo(Interest other) {
        return ORDER.compare(this, other);
    }
}
