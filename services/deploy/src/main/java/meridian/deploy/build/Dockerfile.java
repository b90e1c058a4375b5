package meridian.deploy.build;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.api.LocalFiles;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Hashes;
import meridian.base.Machine;
import meridian.command.Failure;
import meridian.command.Text;
import meridian.server.Json;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Builds an image with the user's Podman or Docker. It runs in a command.
 *
 * <p>The image is uploaded as a folder in the format of Podman's transport {@code dir}. Unlike an archive, that has no tags with
 * which it could replace another image on a node. Its layers are not compressed, so an upload finds those that the cluster has.
 *
 * @param options for the command {@code build}, with the context as the last
 */
public record Dockerfile(List<String> options) {
    /** This copy of the image's configuration is the first file of its build, so that a node need not read the others. */
    static final String CONFIGURATION = ".config.json";

    /** The keys of {@code build}, which are those of Compose. */
    public static final Set<String> KEYS = Set.of("context", "dockerfile", "args", "target");

    private static final List<String> NAMES = List.of("Dockerfile", "Containerfile");

    /** Returns nothing if the key {@code build} of this service or job means files that run without an image. */
    public static Optional<Dockerfile> of(JsonNode keys, LocalFiles files) {
        JsonNode build = keys.path("build");
        if (build.isObject()) {
            return Optional.of(ofGroup(build, files));
        }
        if (!build.isTextual() || keys.has("command")) {
            return Optional.empty();
        }
        Path context = files.resolve(build.asText());
        return fileIn(context).map(file -> new Dockerfile(List.of("--file", file.toString(), context.toString())));
    }

    private static Optional<Path> fileIn(Path context) {
        return NAMES.stream()
                .map(context::resolve)
                .filter(Machine.disk()::exists)
                .findFirst();
    }

    private static Dockerfile ofGroup(JsonNode build, LocalFiles files) {
        if (!build.propertyStream().allMatch(each -> KEYS.contains(each.getKey()))
                || (build.hasNonNull("args") && !build.get("args").isObject())) {
            throw new Failure(
                    "build has the keys context, dockerfile, target, and args with a group of values. Nothing was changed.");
        }
        Path context = files.resolve(build.path("context").asText("."));
        Path file = build.has("dockerfile")
                ? context.resolve(build.get("dockerfile").asText())
                : fileIn(context).orElse(context.resolve(NAMES.getFirst()));
        List<String> options = new ArrayList<>(List.of("--file", file.toString()));
        build.path("args").forEachEntry((name, value) -> {
            // An argument without a value has the Dockerfile's default.
            if (!value.isNull()) {
                options.add("--build-arg=" + name + "=" + value.asText());
            }
        });
        if (build.has("target")) {
            options.add("--target=" + build.get("target").asText());
        }
        options.add(context.toString());
        return new Dockerfile(options);
    }

    /**
     * Builds the image, and returns the folder that has it.
     *
     * @param scratch an empty folder
     */
    public Path build(String tag, Path scratch, LocalFiles files) {
        String program = program();
        files.screen().remark("Building " + tag + " with " + program + ".");
        Path archive = scratch.resolve("image.tar");
        Path id = scratch.resolve("id");
        List<String> build = new ArrayList<>(List.of(program, "build", "--tag", tag, "--iidfile", id.toString()));
        // Otherwise Podman would drop a HEALTHCHECK.
        build.addAll(program.equals("podman") ? List.of("--format", "docker") : List.of());
        build.addAll(options);
        run(build, files);
        Disk disk = Machine.disk();
        run(
                List.of(
                        program,
                        "save",
                        "--output",
                        archive.toString(),
                        Bytes.wrap(disk.read(id)).toUtf8().strip()),
                null);
        Path saved = scratch.resolve("saved");
        disk.createFolders(saved);
        run(List.of("tar", "-xf", archive.toString(), "-C", saved.toString()), null);
        disk.delete(archive);
        return convert(saved, scratch.resolve("image"), disk);
    }

    private static String program() {
        List<String> folders = List.of(Machine.variable("PATH").orElse("").split(":"));
        return Stream.of("podman", "docker")
                .filter(name -> folders.stream().anyMatch(each -> Machine.disk().exists(Path.of(each, name))))
                .findFirst()
                .orElseThrow(
                        () -> new Failure("A Dockerfile needs Podman or Docker on this machine. Nothing was changed."));
    }

    /** @param shown has the screen for the program's output; null to show that only after a failure */
    private static void run(List<String> command, @Nullable LocalFiles shown) {
        String name = command.get(0) + " " + command.get(1);
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            List<String> hidden = new ArrayList<>();
            try (BufferedReader output = process.inputReader()) {
                output.lines().map(Text::printable).forEach(shown == null ? hidden::add : shown.screen()::remark);
            }
            if (Refusal.unlessStopping(process::waitFor) != 0) {
                throw new Failure(
                        ("`" + name + "` has failed. Nothing was changed.\n" + String.join("\n", hidden)).strip());
            }
        } catch (IOException e) {
            throw new Failure("Failed to run `" + name + "`: " + e.getMessage(), e);
        }
    }

    /** Moves the files of an unpacked archive of {@code docker save} into a new folder. */
    public static Path convert(Path saved, Path folder, Disk disk) {
        disk.createFolders(folder);
        JsonNode contents = Json.decode(disk.read(saved.resolve("manifest.json")), JsonNode.class)
                .path(0);
        Path configuration = saved.resolve(contents.path("Config").asText());
        disk.replace(folder.resolve(CONFIGURATION), disk.read(configuration));
        // An image can have a layer twice, of which one is a link in the archive.
        Map<Path, ObjectNode> blobs = new HashMap<>();
        List<Path> layers = contents.path("Layers")
                .valueStream()
                .map(name -> disk.withoutLinks(saved.resolve(name.asText())))
                .toList();
        ObjectNode manifest = Json.object()
                .put("schemaVersion", 2)
                .put("mediaType", "application/vnd.docker.distribution.manifest.v2+json");
        manifest.set("config", moveBlob(configuration, "application/vnd.docker.container.image.v1+json", folder, disk));
        // Podman sees for itself whether a layer is compressed.
        for (Path layer : layers) {
            manifest.withArrayProperty("layers")
                    .add(blobs.computeIfAbsent(
                            layer,
                            _ -> moveBlob(layer, "application/vnd.docker.image.rootfs.diff.tar.gzip", folder, disk)));
        }
        disk.replace(folder.resolve("manifest.json"), Json.encode(manifest));
        disk.replace(
                folder.resolve("version"),
                Bytes.utf8("Directory Transport Version: 1.1\n").array());
        return folder;
    }

    private static ObjectNode moveBlob(Path file, String type, Path folder, Disk disk) {
        MessageDigest digest = Hashes.sha256();
        disk.copy(file, digest::update);
        String hash = HexFormat.of().formatHex(digest.digest());
        ObjectNode descriptor = Json.object()
                .put("mediaType", type)
                .put("size", disk.size(file))
                .put("digest", "sha256:" + hash);
        disk.rename(file, folder.resolve(hash));
        return descriptor;
    }
}
