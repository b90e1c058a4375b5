package meridian.api;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.server.config.Kind;

/**
 * The services and jobs of applications, whose kind has {@link ResourceKind.Content#RELEASE}. Only {@code apply} changes them, after the
 * other resources of the file.
 */
public interface Releases<S> extends Resource<S, ResourceKind.NoStatus> {
    /** The kind in {@code role grant --on} that names applications. */
    String PERMISSION = "application";

    /** The name of an application's user and role is this and its own. */
    String ACCOUNT_PREFIX = "app-";

    /** The name of an application. */
    Kind<String> NAME = Kind.of("a name of up to 26 lower-case letters, digits and dashes", "shop", text -> {
        Declaration.require(text.matches("[a-z][a-z0-9-]{0,25}"), "is not a name");
        return text;
    });

    /** Returns why no application can have this name. */
    static Optional<String> nameProblem(String name) {
        try {
            var _ = NAME.parser().apply(name);
            return Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.of("expected " + NAME.expects());
        }
    }

    /** Returns the application whose user or role has this name. */
    static Optional<String> applicationOf(String user) {
        return Optional.of(user)
                .filter(name -> name.startsWith(ACCOUNT_PREFIX))
                .map(name -> name.substring(ACCOUNT_PREFIX.length()));
    }

    /**
     * Makes a release, unless nothing has changed, and waits until it is healthy.
     *
     * @param differences what the file changes in all resources, as {@code diff} prints it
     * @param progress is told what it is waiting for
     * @return the result for the user; empty if there is nothing to say
     * @throws Refusal if the release has failed
     */
    String release(Request request, Change<S> change, List<String> differences, Consumer<String> progress);

    /**
     * Returns the output that explains a failure of {@link #release}, for a response to a client. It is not part of the
     * failure's message, which is stored in all regions.
     *
     * @param failure that message
     * @return lines that each begin with a line break; empty if there is no such output
     */
    String showOutput(String application, String failure);

    /** Stops its services and jobs, but keeps its secrets, builds and releases. */
    void stop(String application);

    /** Returns whether the application has volumes, which outlast its releases. */
    boolean hasVolumes(String application);

    /** Deletes them, after its services. */
    void deleteVolumes(String application);

    @Override
    default Optional<Releases<S>> releases() {
        return Optional.of(this);
    }

    @Override
    default ResourceKind.NoStatus status(Request request, String name) {
        return new ResourceKind.NoStatus();
    }

    @Override
    default void apply(Request request, Change<S> change) {
        var _ = release(request, change, List.of(), _ -> {});
    }
}
