package meridian.component;

import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** When a component with a client port starts its work. */
public enum Startup {
    FIRST_USE,
    ALWAYS,
    NEVER;

    /**
     * Reads the keys {@code startup} and {@code enabled}.
     *
     * @param details what the choices mean for this component
     */
    public static Startup read(Fields fields, String details) {
        Startup startup = fields.value(
                "startup",
                Kind.oneOf(Startup.class),
                "first-use",
                "When it starts: at the first client of any node, with the node, or never. " + details);
        return fields.value("enabled", Kinds.YES_OR_NO, "true", "`false` is an alias of `startup: never`.")
                ? startup
                : NEVER;
    }
}
