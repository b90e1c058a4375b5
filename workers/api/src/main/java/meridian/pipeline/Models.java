package meridian.pipeline;

import java.nio.file.Path;

/** The stored models, for pipelines. It checks no permissions; methods block, and throw {@link meridian.server.Refusal}. */
public interface Models {
    /** Returns {@code NAME@VERSION}. */
    String pin(String model);

    void copy(String model, Path file);
}
