package meridian.deploy.state;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.deploy.spec.Programs;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;

/**
 * A numbered version of an application. Only its outcome changes.
 *
 * @param author empty if access control was off
 * @param cause such as "apply" or "rollback to 3"
 * @param sections the file's services and jobs, as YAML
 * @param message why it has failed, or what a user should know about its success
 * @param failedProcess null unless one has caused its failure
 */
public record Release(
        int number,
        long millis,
        String author,
        String cause,
        List<String> differences,
        String sections,
        Programs programs,
        State state,
        String message,
        @Nullable FailedProcess failedProcess) {
    /** Precedes the first release. */
    public static final Release NONE =
            new Release(0, 0, "", "", List.of(), "{}", Programs.NONE, State.SUCCEEDED, "", null);

    public enum State {
        DEPLOYING,
        SUCCEEDED,
        FAILED;

        @JsonValue
        public String label() {
            return Kind.written(this);
        }
    }

    /** Returns the hashes of the builds that these releases have. */
    public static Set<String> buildsOf(List<Release> releases) {
        return releases.stream()
                .flatMap(release -> release.programs.origins())
                .flatMap(origin -> Stream.ofNullable(origin.build()))
                .collect(Collectors.toSet());
    }

    public Release ended(State outcome, String text, @Nullable FailedProcess process) {
        return new Release(number, millis, author, cause, differences, sections, programs, outcome, text, process);
    }
}
