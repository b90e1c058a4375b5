package meridian.deploy.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Converts the volumes, configs and secrets of the services. */
final class Mounts {
    static final String VOLUME_SIZE = "10GiB";

    private static final int NAME_LENGTH_MAX = 40;
    private static final Pattern OF_MACHINE =
            Pattern.compile("/|/(etc|dev|proc|sys|run|lib|usr|tmp|var/(run|log|lib/docker))(/.*)?");

    /** The files that the Compose file has inline, by their paths beside the application file. */
    final Map<String, String> written = new LinkedHashMap<>();

    private final JsonNode compose;
    private final ComposeImport.Folder folder;
    private final Variables variables;
    private final String application;
    private final List<String> notes;

    /** The service that has each volume. */
    private final Map<String, String> owners = new HashMap<>();

    /** @param source empty for an anonymous volume */
    private record Mount(String source, String target, boolean isReadOnly, JsonNode content) {
        static Mount of(JsonNode entry) {
            if (entry.isObject()) {
                return new Mount(
                        entry.path("source").asText(""),
                        withoutLastSlash(entry.path("target").asText()),
                        entry.path("read_only").asBoolean(),
                        entry.path("content"));
            }
            String[] parts = entry.asText().split(":", -1);
            return new Mount(
                    parts.length > 1 ? parts[0] : "",
                    withoutLastSlash(parts[Math.min(1, parts.length - 1)]),
                    parts.length > 2 && List.of(parts[2].split(",")).contains("ro"),
                    entry.path("content"));
        }

        private static String withoutLastSlash(String path) {
            return path.replaceFirst("(?<=.)/$", "");
        }

        boolean isPath() {
            return source.matches("[./~].*");
        }
    }

    Mounts(JsonNode compose, ComposeImport.Folder folder, Variables variables, String application, List<String> notes) {
        this.compose = compose;
        this.folder = folder;
        this.variables = variables;
        this.application = application;
        this.notes = notes;
    }

    /** Returns the content of the files that a service gets, as far as it is at hand. */
    List<String> textsOf(Container container) {
        List<String> texts = new ArrayList<>();
        for (Mount mount : mountsOf(container)) {
            if (mount.content.isTextual()) {
                texts.add(mount.content.asText());
            } else if (mount.source.startsWith(".")) {
                folder.read(mount.source).ifPresent(texts::add);
            }
        }
        return texts;
    }

    /** A path precedes those within it. */
    private List<Mount> mountsOf(Container container) {
        List<Mount> mounts = new ArrayList<>();
        for (JsonNode entry : container.keys.path("volumes")) {
            if (!isTmpfs(entry)) {
                mounts.add(Mount.of(entry));
            }
        }
        for (JsonNode entry : container.keys.path("configs")) {
            String name = entry.isObject() ? entry.path("source").asText() : entry.asText();
            JsonNode config = compose.path("configs").path(name);
            String file = config.path("file").asText("");
            if (config.has("content") || !file.isEmpty()) {
                String source = file.matches("[./].*") ? file : "./" + file;
                mounts.add(new Mount(source, entry.path("target").asText("/" + name), true, config.path("content")));
            }
        }
        mounts.sort(Comparator.comparing(Mount::target));
        return mounts;
    }

    void addTo(ObjectNode keys, Container container, boolean isJob) {
        for (Mount mount : mountsOf(container)) {
            if (mount.content.isTextual()) {
                String path =
                        application + ".files/" + container.name + mount.target.replaceAll("[^\\w./-]|\\.\\.", "_");
                written.put(path, mount.content.asText());
                keys.withObjectProperty("files").put(mount.target, path);
            } else if (OF_MACHINE.matcher(mount.source).matches()
                    || mount.target.matches("/etc/(localtime|timezone)")) {
                leaveOut(container, mount, "an instance has no files of its machine");
            } else if (mount.source.startsWith(".") && (mount.isReadOnly || folder.isFile(mount.source))) {
                keys.withObjectProperty("files").put(mount.target, mount.source);
                if (!mount.isReadOnly) {
                    notes.add(container.key + " can no longer write to " + mount.target + ".");
                }
            } else if (isJob) {
                leaveOut(container, mount, "a job has no volumes");
            } else {
                addVolume(keys, container, mount);
            }
        }
        for (JsonNode entry : container.keys.path("volumes")) {
            if (isTmpfs(entry) && !isJob) {
                keys.withArrayProperty("temporary").add(Mount.of(entry).target);
            }
        }
        for (JsonNode entry : container.keys.path("secrets")) {
            String source = entry.isObject() ? entry.path("source").asText() : entry.asText();
            String target = entry.path("target").asText(source);
            String name = source.toUpperCase(Locale.ROOT).replaceAll("\\W", "_");
            variables.secrets.add(name);
            keys.withObjectProperty("secret-files")
                    .put(target.startsWith("/") ? target : "/run/secrets/" + target, name);
        }
    }

    private static boolean isTmpfs(JsonNode entry) {
        return entry.path("type").asText().equals("tmpfs");
    }

    private void addVolume(ObjectNode keys, Container container, Mount mount) {
        if (mount.isReadOnly) {
            leaveOut(container, mount, "nothing else can write to its volume");
            return;
        }
        for (JsonNode outer : keys.path("volumes")) {
            if (mount.target.startsWith(outer.path("path").asText() + "/")) {
                notes.add(container.key + " keeps " + mount.target + " in its volume at "
                        + outer.path("path").asText() + ".");
                return;
            }
        }
        // Compose keeps the files of an anonymous volume too.
        String name = Container.nameFor(
                mount.source.isEmpty() ? container.name + mount.target : mount.source, NAME_LENGTH_MAX);
        String owner = owners.putIfAbsent(name, container.key);
        if (owner != null) {
            leaveOut(container, mount, owner + " has that volume, and it cannot be shared");
            return;
        }
        keys.withObjectProperty("volumes")
                .putObject(name)
                .put("path", mount.target)
                .put("size", VOLUME_SIZE);
        if (mount.isPath()) {
            notes.add(container.key + " gets the empty volume " + name + " instead of the folder " + mount.source
                    + ". If it only reads that, use the key files.");
        }
    }

    private void leaveOut(Container container, Mount mount, String reason) {
        notes.add(ComposeImport.LEFT_OUT + mount.target + " of " + container.key + ", because " + reason + ".");
    }
}
