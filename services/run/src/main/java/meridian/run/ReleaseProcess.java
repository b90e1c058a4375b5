package meridian.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The process of an application's service or job, which gets its files and its secrets from a release. */
public record ReleaseProcess(ProcessSpec spec, String service, String account, Origin origin)
        implements ProcessTemplate {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static ReleaseProcess of(ProcessSpec.Stored stored) {
        return (ReleaseProcess) stored.template();
    }

    public ReleaseProcess with(Origin other) {
        return new ReleaseProcess(spec, service, account, other);
    }

    public ReleaseProcess with(ProcessSpec other) {
        return new ReleaseProcess(other, service, account, origin);
    }

    /** Returns its volumes. */
    public Map<VolumeName, ProcessSpec.Storage.Mount> volumes() {
        Map<VolumeName, ProcessSpec.Storage.Mount> volumes = new LinkedHashMap<>();
        spec.storage()
                .volumes()
                .forEach((name, mount) -> volumes.put(new VolumeName(origin.application(), name), mount));
        return volumes;
    }

    public ReleaseProcess withCommand(List<String> command) {
        return new ReleaseProcess(spec.withCommand(command), service, account, origin);
    }

    @Override
    public Optional<String> application() {
        return Optional.of(origin.application());
    }

    @Override
    public Optional<String> image() {
        return Optional.ofNullable(origin.image());
    }
}
