package meridian.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keys of one group, read one by one. The reader supplies each key's description, so that the same code parses a
 * file and generates its schema.
 *
 * <p>An invalid value is recorded as a problem and replaced by a sample, so that the rest is checked too. Results built
 * from samples are never returned: the caller gets the problems instead.
 */
public interface Fields {
    /** @param fallback the default, in file syntax */
    <T> T value(String name, Kind<T> kind, String fallback, String meaning);

    <T> T required(String name, Kind<T> kind, String meaning);

    <T> Optional<T> optional(String name, Kind<T> kind, String meaning);

    /** Reads a list. A single value counts as a list of one, and an absent key as an empty list. */
    <T> List<T> values(String name, Kind<T> kind, String meaning);

    /** @param fallback the default: comma-separated values, or an empty string for none */
    <T> List<T> values(String name, Kind<T> kind, String fallback, String meaning);

    /** Reads a group that always exists, if only with its defaults. It must not have required keys. */
    <T> T group(String name, Part<T> part, String meaning);

    <T> Optional<T> optionalGroup(String name, Part<T> part, String meaning);

    /** Reads an optional group that may also be written as {@code true}, for its defaults, or as {@code false}. */
    <T> Optional<T> groupOrSwitch(String name, Part<T> part, String meaning);

    <T> List<T> groups(String name, Part<T> part, String meaning);

    /** Reads groups under names of the user's choice, in the order of the file. */
    <T> Map<String, T> named(String name, Part<T> part, String meaning);

    /** Reads values under names of the user's choice, in the order of the file. */
    <T> Map<String, T> namedValues(String name, Kind<T> kind, String meaning);

    /**
     * Records a problem unless the condition holds. Unlike an exception of the {@link Part}, it is reported even if other
     * keys are invalid.
     *
     * @param name the key that the condition is about, or empty for the group
     */
    void check(boolean condition, String name, String problem);

    /** Returns the folder against which relative paths are resolved. */
    Path folder();

    /**
     * Builds one part of the configuration from its keys.
     *
     * @param <T> what it builds
     */
    @FunctionalInterface
    interface Part<T> {
        /** Throws {@link IllegalArgumentException} if values are inconsistent. */
        T read(Fields fields);
    }
}
