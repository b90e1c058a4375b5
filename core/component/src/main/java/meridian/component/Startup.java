package meridian.component;

import meridian.server.config.Fields;
import meridian.server.config.Kind;

/** When a component with a client port starts its work. */
public enum Startup {
    FIRST_USE,
    ALWAYS,
    NEVER;

    /**
     * Reads the key {@code startup}.
     *
     * @param details what the choices mean for this component
     */
    public static Startup read(Fields fields, String details) {
        return fields.value(
                "startup",
                Kind.oneOf(Startup.class),
                "first-use",
                "When it starts: at the first client of any node, with the node, or never. " + details);
    }
}
