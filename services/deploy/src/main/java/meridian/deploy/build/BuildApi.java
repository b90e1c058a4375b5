package meridian.deploy.build;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import meridian.base.Bytes;
import meridian.command.ApiCall;
import org.jspecify.annotations.Nullable;

/** The endpoints that upload a {@link BuildArchive}: in parts, and with all requests to the same node. */
public final class BuildApi {
    /** The size of each part but the last. In Base64 it takes 1 MiB. */
    public static final int PART_BYTES = 768 << 10;

    public static final ApiCall<Begin, Missing> BEGIN = new ApiCall<>(
            "POST applications/{name}/builds/begin",
            "Begins or continues the upload of a build, and returns what the cluster lacks of it.",
            Begin.class,
            Missing.class);
    public static final ApiCall<Part, Boolean> PART = new ApiCall<>(
            "POST applications/{name}/builds/part",
            "Takes a part of a build. All but the last have 768 KiB.",
            Part.class,
            Boolean.class);
    public static final ApiCall<Finish, Boolean> FINISH = new ApiCall<>(
            "POST applications/{name}/builds/finish",
            "Verifies a build, after which releases can use it.",
            Finish.class,
            Boolean.class);

    private static final String HASH = "The SHA-256 of the archive, in hexadecimal.";

    private BuildApi() {}

    public record Begin(
            String name, @JsonPropertyDescription(HASH) String hash, long size) {}

    /** @param complete whether it has been verified */
    public record Missing(
            boolean complete,
            List<Integer> parts,

            @JsonPropertyDescription("An earlier build from which parts can copy.") @Nullable
            Base base) {}

    /** @param index see {@link Chunks} */
    public record Base(String hash, Bytes index) {}

    public record Part(
            String name,
            @JsonPropertyDescription(HASH) String hash,
            int index,

            @JsonPropertyDescription("Its bytes, except for those that it copies.")
            Bytes data,

            @JsonPropertyDescription("What it copies from an earlier build.") @Nullable
            Reuse reuse) {}

    public record Reuse(
            @JsonPropertyDescription("The hash of the earlier build.")
            String base,

            @JsonPropertyDescription("In the order of their offsets in the part.")
            List<Copy> copies) {}

    public record Copy(
            @JsonPropertyDescription("The offset in the part.")
            int to,

            @JsonPropertyDescription("The offset in the earlier archive.")
            long from,

            int length) {}

    public record Finish(
            String name, @JsonPropertyDescription(HASH) String hash) {}
}
