package meridian.backup.command;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import meridian.backup.repository.Backup;
import meridian.backup.repository.Manifest;
import meridian.backup.repository.Repository;
import meridian.base.Encryption;
import meridian.base.Formats;
import meridian.command.BaseCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.ProgressBar;
import meridian.s3.SigV4;
import meridian.s3.StorageLocation;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.encryption.MasterKeys;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that read backups directly from their storage, without a cluster. */
abstract class LocationCommand extends BaseCommand implements Callable<Integer> {
    static final String WHICH = "The backup (default: the newest complete one).";

    @Parameters(index = "0", paramLabel = "LOCATION", description = "A folder, or https://HOST/BUCKET/PREFIX.")
    private String url = "";

    @Option(names = "--s3-region", paramLabel = "NAME", description = "The bucket's region (default: us-east-1).")
    private String region = SigV4.ANY_REGION;

    @Option(
            names = "--credentials",
            paramLabel = "FILE",
            description = "A file that sets AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (default: the environment).")
    private @Nullable Path credentials;

    @Option(names = "--cacert", paramLabel = "FILE", description = "PEM file with the trusted CA certificates.")
    private @Nullable Path authorities;

    /** The options that select and open one backup. */
    static final class Selection {
        @Option(names = "--name", paramLabel = "NAME", description = WHICH)
        String name = "";

        @Option(names = "--key-file", paramLabel = "FILE", description = "The master key of encrypted backups.")
        private @Nullable Path keyFile;

        @Option(names = "--key-command", paramLabel = "COMMAND", description = "A shell command that prints that key.")
        private @Nullable String keyCommand;

        MasterKeys keys() {
            Refusal.unless(
                    keyFile == null || keyCommand == null, INVALID, "--key-file and --key-command exclude each other.");
            return new MasterKeys(Optional.ofNullable(keyFile), Optional.ofNullable(keyCommand));
        }
    }

    @Override
    public final Integer call() {
        Repository locked = new Repository(location().open(disk), Encryption.NONE);
        Refusal.unless(!locked.all().isEmpty(), NOT_FOUND, "There is no backup in " + url + ".");
        run(locked);
        return ExitCode.OK;
    }

    final StorageLocation location() {
        try {
            return new StorageLocation(
                    url.contains("://")
                            ? URI.create(url).toString()
                            : Path.of(url).toAbsolutePath().toString(),
                    region,
                    Optional.ofNullable(credentials),
                    Optional.ofNullable(authorities));
        } catch (IllegalArgumentException e) {
            throw new Failure(url + ": " + e.getMessage(), e);
        }
    }

    abstract void run(Repository locked);

    final void verify(Repository repository, List<Manifest.Item> items) {
        long total = items.stream().mapToLong(Manifest.Item::bytes).sum();
        AtomicLong done = new AtomicLong();
        try (ProgressBar bar = screen.progressBar()) {
            items.forEach(item -> repository.verify(item, bytes -> {
                // Once for each MiB.
                if (done.get() >> 20 != done.addAndGet(bytes) >> 20) {
                    bar.show(done.get(), total, "verifying " + item.title());
                }
            }));
            bar.erase();
        }
    }

    final void reportGaps(Manifest manifest) {
        manifest.errors().forEach(error -> screen.remark("The backup is PARTIAL. " + error));
        manifest.items().stream()
                .filter(item -> item.root().isEmpty())
                .forEach(item -> screen.remark(item.title() + " is " + item.summary()));
    }

    @Command(
            description = "Lists the complete backups, oldest first.",
            footer = {"", "Examples:", "  meridian backup list /var/backups/meridian"})
    static final class ListBackups extends LocationCommand {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        void run(Repository locked) {
            List<Backup> all = locked.all();
            all.stream()
                    .filter(each -> !each.isComplete())
                    .forEach(each -> screen.remark(each.name() + " is partial."));
            List<String> complete =
                    all.stream().filter(Backup::isComplete).map(Backup::name).toList();
            output.print(() -> complete, () -> complete.forEach(screen::print));
        }
    }

    @Command(
            description = "Shows what a backup contains, and as of when.",
            footer = {"", "Examples:", "  meridian backup show /var/backups/meridian"})
    static final class Show extends LocationCommand {
        @Mixin
        private Selection selection = new Selection();

        @Mixin
        private final Output output = new Output(screen);

        @Override
        void run(Repository locked) {
            Repository repository = locked.unlock(selection.keys(), disk);
            Backup backup = repository.find(selection.name);
            Manifest manifest = repository.manifest(backup);
            if (!output.isTable()) {
                output.print(Json.MAPPER
                        .<ObjectNode>valueToTree(manifest)
                        .put("name", backup.name())
                        .without("packs"));
                return;
            }
            screen.print("%s: %s, %s; uploaded %s"
                    .formatted(
                            backup.name(),
                            Formats.bytes(manifest.bytes()),
                            repository.encryption().isEnabled() ? "encrypted" : "not encrypted",
                            Formats.bytes(manifest.uploadedBytes())));
            screen.table(
                    "KIND NAME AS-OF SIZE CONTENT",
                    manifest.stored().stream()
                            .map(item -> List.of(
                                    item.kind(),
                                    item.name(),
                                    Instant.ofEpochMilli(item.asOfMillis()).truncatedTo(ChronoUnit.SECONDS),
                                    Formats.bytes(item.bytes()),
                                    item.summary())));
            reportGaps(manifest);
        }
    }

    @Command(
            description = "Reads a whole backup and checks its checksums.",
            footer = {"", "Examples:", "  meridian backup verify /var/backups/meridian"})
    static final class Verify extends LocationCommand {
        @Mixin
        private Selection selection = new Selection();

        @Override
        void run(Repository locked) {
            Repository repository = locked.unlock(selection.keys(), disk);
            Backup backup = repository.find(selection.name);
            Manifest manifest = repository.manifest(backup);
            verify(repository, manifest.stored());
            screen.print(backup.name() + " is intact: " + Formats.bytes(manifest.bytes()) + ".");
            reportGaps(manifest);
        }
    }
}
