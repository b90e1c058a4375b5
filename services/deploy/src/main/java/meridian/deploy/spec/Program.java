package meridian.deploy.spec;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.node.application.ApplicationFile;
import meridian.run.Origin;
import meridian.run.ProcessSpec;
import meridian.run.ReleaseProcess;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/**
 * What services and jobs have in common, as their file has it.
 *
 * @param build the hash of its files
 * @param secrets their names
 */
public record Program(
        ProcessSpec spec, @Nullable String build, @Nullable String image, List<String> secrets) {
    /** Begins the value of {@code build} once it has been uploaded. */
    public static final String HASH_PREFIX = "sha256:";

    /** Precedes that for the image of a Dockerfile. */
    static final String IMAGE_PREFIX = "image:";

    /** With a registry, no name can be taken for one of a runtime's other sources, such as {@code dir:}. */
    private static final Kind<String> IMAGE = Kinds.matching(
            "(localhost|[a-z0-9-]{1,63}(\\.[a-z0-9-]{1,63}){1,9})(:\\d{1,5})?(/[a-z0-9][a-z0-9._-]{0,99}){1,9}(:\\w[\\w.-]{0,127})?(@sha256:[0-9a-f]{64})?",
            "an image with its registry, such as registry.example.org/shop:1.2",
            "localhost/shop");

    private static final Kind<String> BUILD = Kind.of(
            "a file, a folder or the context of a Dockerfile, which `meridian apply` uploads and replaces by its hash",
            HASH_PREFIX + "0".repeat(64),
            text -> {
                Declaration.require(
                        text.matches("(" + IMAGE_PREFIX + ")?" + HASH_PREFIX + "[0-9a-f]{64}"), "is not a hash");
                return text;
            });

    private static final long MEMORY_BYTES_MIN = 16 << 20;

    /** Each is checked against the capacity of its nodes. */
    private static final int REGIONS_MAX = 64;

    /** Many programs in images size themselves by their limit, or else by the whole machine. */
    private static final long IMAGE_MEMORY_BYTES = 512 << 20;

    static Program read(Fields fields, ProcessSpec.Role role, String application) {
        Optional<String> uploaded = fields.optional(
                "build", BUILD, "Its files, relative to the application file, or the context of its Dockerfile.");
        Optional<String> named =
                fields.optional("image", IMAGE, "A container image, instead of a build. Its default memory is 512MiB.");
        fields.check(uploaded.isEmpty() || named.isEmpty(), "image", "build and image exclude each other");
        fields.check(
                named.filter(Origin::isBuilt).isEmpty(),
                "image",
                "that name is reserved for the images of Dockerfiles");
        Optional<String> build = uploaded.map(text -> text.substring(text.lastIndexOf(':') + 1));
        Optional<String> image = uploaded.orElse("").startsWith(IMAGE_PREFIX)
                ? Optional.of(Origin.builtImage(application, build.orElseThrow()))
                : named;
        ProcessSpec spec =
                ProcessSpec.read(fields, role, image.isPresent() ? IMAGE_MEMORY_BYTES : ProcessSpec.UNLIMITED);
        List<String> command = ProcessSpec.words(spec.command());
        fields.check(
                !command.isEmpty() || image.isPresent(),
                "command",
                "command is missing; expected a list such as [java, -jar, app.jar]");
        Map<String, String> env = spec.env();
        // A shell passes on the variables of a build.
        String syntax = image.isPresent() ? "[A-Za-z_][\\w.-]*" : "[A-Za-z]\\w*";
        env.keySet().forEach(name -> fields.check(name.matches(syntax), "env", name + " is not a variable name"));
        fields.check(
                image.isPresent() || spec.overrides().equals(ProcessSpec.Overrides.NONE),
                "",
                "entrypoint and user are for an image");
        fields.check(
                Stream.concat(command.stream(), env.values().stream()).noneMatch(text -> text.contains("\0")),
                "",
                "a command or a variable has a NUL character");
        fields.check(spec.limits().memoryBytes() >= MEMORY_BYTES_MIN, "memory", "memory must be at least 16MiB");
        List<String> secrets = fields.values("secrets", ProcessSpec.VARIABLE, "The secrets that it gets as variables.");
        ProcessSpec.Needs needs = spec.needs();
        fields.check(
                image.isPresent()
                        || (needs.files().isEmpty() && needs.secretFiles().isEmpty()),
                "",
                "files and secret-files are for an image; a build has its own folder");
        fields.check(
                Stream.concat(build.stream(), needs.builds().stream())
                                .distinct()
                                .count()
                        <= 1,
                "files",
                "files: some are hashes of other uploads; name all by their paths");
        needs.secretFiles()
                .values()
                .forEach(name -> fields.check(
                        !secrets.contains(name),
                        "secrets",
                        name + " is a file, and so no variable; for both, set env: {" + name + ": $(" + name + ")}"));
        List<String> all = new ArrayList<>(secrets);
        all.addAll(needs.secretFiles().values());
        all.addAll(needs.generatedSecrets().keySet());
        String files = needs.builds().isEmpty() ? null : needs.builds().getFirst();
        return new Program(spec.withCommand(command), build.orElse(files), image.orElse(null), all);
    }

    static List<String> regions(Fields fields, List<String> inherited) {
        List<String> own = fields.values(
                "regions",
                Kinds.NAME,
                "Where it runs, the preferred one first (default: by the application's home and survive).");
        fields.check(own.size() <= REGIONS_MAX, "regions", "at most " + REGIONS_MAX + " regions are allowed");
        return own.isEmpty() ? inherited : own.stream().distinct().toList();
    }

    /** Gives it the application's user, and its name in the registry. */
    ReleaseProcess named(String application, String name) {
        Map<String, Long> versions = new TreeMap<>();
        secrets.forEach(secret -> versions.put(secret, 0L));
        return new ReleaseProcess(
                spec,
                application + "-" + name,
                ApplicationFile.accountOf(application),
                new Origin(application, 0, build, image, versions));
    }
}
