package meridian.run;

import org.jspecify.annotations.Nullable;

/**
 * Names the processes that share a log: those of a service, of a job or of an autoscaling target. Its text is a part of
 * keys, calls and folders.
 *
 * @param application null for a target with its own file
 */
public record GroupName(@Nullable String application, String name) {
    /** The names of applications and of targets cannot have it. */
    private static final char SEPARATOR = '.';

    /** Reads the result of {@link #toString}. */
    public static GroupName parse(String text) {
        int separator = text.indexOf(SEPARATOR);
        return separator < 0
                ? new GroupName(null, text)
                : new GroupName(text.substring(0, separator), text.substring(separator + 1));
    }

    /** Returns the name that stands for all services and jobs of an application. Its text is a prefix of theirs. */
    public static GroupName allOf(String application) {
        return new GroupName(application, "");
    }

    /** Returns whether this is the other group, or stands for it. */
    public boolean includes(GroupName other) {
        return equals(other) || (other.application != null && equals(allOf(other.application)));
    }

    @Override
    public String toString() {
        return application == null ? name : application + SEPARATOR + name;
    }
}
