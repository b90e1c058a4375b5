package meridian.run;

import static meridian.server.Refusal.Code.INVALID;

import meridian.server.Refusal;

/** Names a volume in the cluster. Its text, such as {@code shop.data}, is a part of keys, folders and backups. */
public record VolumeName(String application, String name) {
    static final String SYNTAX = "[a-z]([a-z0-9-]{0,38}[a-z0-9])?";

    /** Reads the result of {@link #toString}. */
    public static VolumeName parse(String text) {
        Refusal.unless(
                text.matches("[a-z0-9][a-z0-9-]{0,62}\\." + SYNTAX),
                INVALID,
                "The name of a volume is that of its application, a dot and its own, such as shop.data.");
        int dot = text.indexOf('.');
        return new VolumeName(text.substring(0, dot), text.substring(dot + 1));
    }

    @Override
    public String toString() {
        return application + "." + name;
    }
}
