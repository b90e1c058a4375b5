package meridian.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A process with its identity: all that is needed to start an instance or a run. Equal templates start equal processes. */
public sealed interface ProcessTemplate permits PlainProcess, ReleaseProcess {
    ProcessSpec spec();

    /** Returns the name of its instances in the registry. */
    String service();

    /** Returns the cluster's user as which it connects; null for none. */
    @Nullable
    String account();

    /** Returns the application whose quota and residency apply to it. */
    Optional<String> application();

    /** Returns the reference of its container image. */
    Optional<String> image();

    @JsonValue
    default ProcessSpec.Stored stored() {
        return ProcessSpec.Stored.of(this);
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static ProcessTemplate of(ProcessSpec.Stored stored) {
        return stored.template();
    }
}
