package meridian.deploy.spec;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.api.LocalFiles;
import meridian.base.Machine;
import meridian.deploy.DeployApi;
import meridian.deploy.build.BuildArchive;
import meridian.deploy.build.BuildUpload;
import meridian.deploy.build.Dockerfile;
import meridian.run.ProcessSpec.Needs;
import meridian.server.config.YamlText;

/** Sends what the services and jobs of a file need from the user's machine, and replaces its paths by hashes. It runs in a command. */
final class Uploads implements AutoCloseable {
    private final String application;
    private final LocalFiles files;
    private final BuildUpload upload;
    private final Map<String, String> builds = new HashMap<>();
    private final Map<List<Path>, String> bundles = new HashMap<>();
    private final Map<Dockerfile, Path> images = new HashMap<>();

    /** Images are too large for a /tmp that is in memory. */
    private final Path scratch = Path.of(
            Machine.variable("TMPDIR").orElse("/var/tmp"),
            "meridian-images-" + HexFormat.of().toHexDigits(Machine.randomness().nextLong()));

    Uploads(String application, LocalFiles files) {
        this.application = application;
        this.files = files;
        this.upload = new BuildUpload(application, files);
    }

    /** Returns the file with the hashes for one service or job. */
    String send(String yaml, String section, String name, JsonNode keys) {
        sendSecrets(keys);
        JsonNode build = keys.path("build");
        List<String> path = List.of(section, name, "build");
        boolean isUploaded = build.asText().matches("(" + Program.IMAGE_PREFIX + ")?" + Program.HASH_PREFIX + ".*");
        Optional<Dockerfile> dockerfile = isUploaded ? Optional.empty() : Dockerfile.of(keys, files);
        if (build.isTextual() && !isUploaded && dockerfile.isEmpty()) {
            return YamlText.withValue(
                    yaml, path, Program.HASH_PREFIX + builds.computeIfAbsent(build.asText(), upload::send));
        }
        // An image and its files become one build, so that they are stored, backed up and deleted as builds are.
        List<Path> sources = new ArrayList<>();
        dockerfile.ifPresent(each -> sources.add(images.computeIfAbsent(each, _ -> build(each, name))));
        Map<String, String> entries = new HashMap<>();
        for (Map.Entry<String, JsonNode> each : keys.path(Needs.FILES).properties()) {
            JsonNode source = each.getValue();
            if (source.isTextual()
                    && !source.asText().startsWith(Program.HASH_PREFIX)
                    && sources.size() < BuildArchive.SOURCES_MAX) {
                entries.put(each.getKey(), BuildArchive.entryOfSource(sources.size()));
                sources.add(files.resolve(source.asText()));
            }
        }
        if (sources.isEmpty()) {
            return yaml;
        }
        String title = (dockerfile.isPresent() ? "the image of " : "the files of ") + name;
        String hash = Program.HASH_PREFIX + bundles.computeIfAbsent(sources, _ -> upload.sendAll(title, sources));
        String text = dockerfile.isPresent() ? YamlText.withValue(yaml, path, Program.IMAGE_PREFIX + hash) : yaml;
        for (Map.Entry<String, String> each : entries.entrySet()) {
            text = YamlText.withValue(
                    text, List.of(section, name, Needs.FILES, each.getKey()), hash + "/" + each.getValue());
        }
        return text;
    }

    private Path build(Dockerfile dockerfile, String name) {
        Path folder = scratch.resolve(Integer.toString(images.size()));
        Machine.disk().createPrivateFolder(scratch);
        Machine.disk().createFolders(folder);
        return dockerfile.build("localhost/" + application + "-" + name, folder, files);
    }

    private void sendSecrets(JsonNode keys) {
        JsonNode secrets = keys.path("secrets");
        Stream.concat(
                        secrets.isArray() ? secrets.valueStream() : Stream.of(secrets),
                        keys.path("secret-files").valueStream())
                .map(JsonNode::asText)
                .filter(name -> !name.isEmpty())
                .forEach(name -> files.secrets()
                        .apply(name)
                        .ifPresent(value -> DeployApi.SET_SECRET.send(
                                files.cluster(), new DeployApi.NewSecret(application, name, value))));
    }

    @Override
    public void close() {
        Machine.disk().delete(scratch);
    }
}
