package meridian.deploy.command;

import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import meridian.api.Releases;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.command.BaseCommand;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.Text;
import meridian.deploy.compose.ComposeImport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian import}. */
@Command(
        description = "Writes an application file for a Compose file.",
        footer = {
            "",
            "It writes NAME.yaml beside the Compose file, and needs no cluster.",
            "It lists each choice that it has made, and all that it has left out.",
            "",
            "Examples:",
            "  meridian import compose.yaml --name wiki --url https://wiki.example.org"
        })
public final class ImportCommand extends BaseCommand implements Runnable {
    private static final int TEXT_BYTES_MAX = 1 << 20;

    @Parameters(paramLabel = "FILE", description = "The Compose file.")
    private Path file = Path.of("");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The application's name (default: that of the folder).")
    private @Nullable String name;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "Where browsers reach it (default: http://NAME.localhost).")
    private @Nullable String url;

    private ImportCommand() {}

    public static CommandEntry entry() {
        return CommandEntry.of("import", () -> new ImportCommand());
    }

    private record LocalFolder(Disk disk, Path root) implements ComposeImport.Folder {
        @Override
        public Optional<String> read(String path) {
            if (!isFile(path) || disk.size(root.resolve(path)) > TEXT_BYTES_MAX) {
                return Optional.empty();
            }
            return Optional.of(Bytes.wrap(disk.read(root.resolve(path))).toUtf8());
        }

        @Override
        public boolean isFile(String path) {
            return disk.find(root.resolve(path))
                    .filter(found -> !found.isFolder())
                    .isPresent();
        }
    }

    @Override
    public void run() {
        Path root = file.toAbsolutePath().normalize().resolveSibling("");
        LocalFolder folder = new LocalFolder(disk, root);
        String application = name != null
                ? name
                : String.valueOf(root.getFileName()).toLowerCase(Locale.ROOT).replace('_', '-');
        if (Releases.nameProblem(application).isPresent()) {
            throw new Failure(
                    Text.printable("\"" + application + "\" is not " + Releases.NAME.expects() + ": set --name."));
        }
        String address = url != null ? url : "http://" + application + ".localhost";
        if (!address.matches("https?://[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\\d{1,5})?/?")) {
            throw new Failure("--url takes a URL without a path, such as https://wiki.example.org.");
        }
        String text = folder.read(file.toAbsolutePath().toString())
                .orElseThrow(() -> new Failure(Text.printable(file + " is not a file of up to 1 MiB.")));
        ComposeImport.Result result;
        try {
            result = ComposeImport.convert(text, application, URI.create(address), folder);
        } catch (IllegalArgumentException e) {
            throw new Failure(Text.printable("Failed to import " + file + ": " + e.getMessage()), e);
        }
        Path written = file.resolveSibling(application + ".yaml");
        write(written, result);
        result.notes().stream().distinct().forEach(note -> screen.print("- " + Text.printable(note)));
        screen.print("\nWrote " + written + ". Read it, and then run:");
        for (String secret : result.secrets()) {
            screen.print("  " + screen.command() + " secret set " + Text.printable(secret) + " --app " + application);
        }
        screen.print("  " + screen.command() + " apply " + written);
    }

    private void write(Path target, ComposeImport.Result result) {
        Map<Path, String> files = new LinkedHashMap<>(Map.of(target.toAbsolutePath(), result.yaml()));
        result.files()
                .forEach((path, content) -> files.put(target.toAbsolutePath().resolveSibling(path), content));
        for (Path each : files.keySet()) {
            if (disk.exists(each)) {
                throw new Failure(
                        Text.printable(each + " exists: move it, or choose another --name. Nothing was written."));
            }
        }
        files.forEach((path, content) -> {
            disk.createFolders(path.resolveSibling(""));
            disk.replace(path, Bytes.utf8(content).array());
        });
    }
}
