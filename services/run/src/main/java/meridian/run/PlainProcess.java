package meridian.run;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A program that is installed on the nodes, as an autoscaling target declares it. Only root can start one.
 *
 * @param directory its working directory
 */
public record PlainProcess(
        ProcessSpec spec, String service, @Nullable String account, String directory) implements ProcessTemplate {
    @Override
    public Optional<String> application() {
        return Optional.empty();
    }

    @Override
    public Optional<String> image() {
        return Optional.empty();
    }
}
