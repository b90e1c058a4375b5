package meridian.files.command;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import meridian.api.Item;
import meridian.api.PlacementOptions;
import meridian.api.ResourceClient;
import meridian.api.ResourceCommands;
import meridian.base.Disk;
import meridian.command.BaseCommand;
import meridian.command.CommandEntry;
import meridian.command.Confirmation;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.Text;
import meridian.files.BucketKind;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Buckets and objects from the command line. */
public abstract class FilesCommand extends BaseCommand implements Callable<Integer> {

    private static final String SCHEME = "s3://";

    @Mixin
    final FilesOptions options = new FilesOptions(context);

    public static CommandEntry group() {
        return CommandEntry.group(
                        "files",
                        "Manages S3 buckets and objects.",
                        () -> List.of(
                                CommandEntry.group("bucket", "Manages buckets.", () -> buckets()),
                                CommandEntry.of("mb", () -> new MakeBucket()),
                                CommandEntry.of("list", () -> new Show()).alias("ls"),
                                CommandEntry.of("cp", () -> new Copy()),
                                CommandEntry.of("sync", () -> new Sync()),
                                CommandEntry.of("delete", () -> new Remove()).alias("rm"),
                                CommandEntry.of("share", () -> new Share()),
                                CommandEntry.of("key", () -> new Key()),
                                CommandEntry.of("repair", () -> new Repair())))
                .suggestedFor("s3", "minio", "bucket");
    }

    private static List<CommandEntry> buckets() {
        return new ResourceCommands<>(BucketKind.KIND, "files bucket", "photos")
                .table(
                        "NAME HOME SURVIVES OBJECTS BYTES",
                        item -> List.of(
                                item.name(),
                                item.setting("home").isEmpty() ? "-" : item.setting("home"),
                                item.observed().survives(),
                                item.observed().objects(),
                                item.observed().bytes()))
                .examples("create", "--versioning", "--home eu --survive zone")
                .examples("set", "--quota-mib 10240")
                .with();
    }

    abstract void run();

    @Override
    public Integer call() {
        try {
            run();
            return ExitCode.OK;
        } catch (UncheckedIOException | IllegalArgumentException | S3Error.Raised e) {
            throw new Failure(String.valueOf(e.getMessage()), e);
        }
    }

    private static ObjectName name(String url) {
        if (!url.startsWith(SCHEME)) {
            throw new Failure("'" + url + "' is not s3://BUCKET/KEY.");
        }
        return ObjectName.parse(url.substring(SCHEME.length()));
    }

    private static ObjectName object(String url) {
        if (name(url).key().isEmpty()) {
            throw new Failure(url + " names no object.");
        }
        return name(url);
    }

    private static ObjectName folder(String url) {
        return name(url.endsWith("/") ? url : url + "/");
    }

    private static Path local(String path) {
        if (path.startsWith(SCHEME)) {
            throw new Failure("One of the two must be a local path.");
        }
        return Path.of(path);
    }

    /** @param columns the names of the elements */
    final void table(List<Xml> rows, String... columns) {
        screen.table(Stream.concat(
                        Stream.of(Stream.of(columns)
                                .map(each ->
                                        each.replace("BucketRegion", "Home").toUpperCase(Locale.ROOT))
                                .toList()),
                        rows.stream()
                                .map(row -> Stream.of(columns)
                                        .map(each -> row.text(each).isEmpty() ? "-" : row.text(each))
                                        .toList()))
                .toList());
    }

    @Command(
            description = "Creates a bucket, as `files bucket create` does.",
            footer = {
                "",
                "Examples:",
                "  meridian files mb s3://photos",
                "  meridian files mb s3://invoices --home eu --survive zone"
            })
    static final class MakeBucket extends FilesCommand {
        @Parameters(paramLabel = "URL", description = "s3://BUCKET.")
        private String url = "";

        @Mixin
        private final PlacementOptions placement = new PlacementOptions();

        @Override
        void run() {
            Item<BucketKind.Status> created = options.remote.with(cluster -> new ResourceClient<>(
                            BucketKind.KIND, cluster)
                    .create(name(url).bucket(), PlacementOptions.keys(placement.home(), placement.survive()), false));
            screen.remark("Created bucket " + url + ".");
            if (created.setting("home").isEmpty() && placement.home() != null) {
                screen.remark(
                        "Its replicas are in three regions, and its leader is that of the space meridian-files. Only --survive zone or none keeps a bucket at home.");
            }
        }
    }

    @Command(
            description = "Lists buckets, or the objects in one.",
            footer = {"", "Examples:", "  meridian files list", "  meridian files ls s3://photos/2026/"})
    static final class Show extends FilesCommand {
        @Parameters(paramLabel = "URL", arity = "0..1", description = "s3://BUCKET/PREFIX.")
        private String url = "";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        void run() {
            options.with(s3 -> {
                if (url.isEmpty()) {
                    List<Xml> buckets = s3.call("GET", name(SCHEME), Map.of(), S3Client.NO_BODY)
                            .xml()
                            .at("Buckets")
                            .all("Bucket");
                    String[] columns = {"Name", "BucketRegion", "Survives", "Objects", "Bytes"};
                    output.print(
                            () -> buckets.stream()
                                    .map(each -> fields(each, columns))
                                    .toList(),
                            () -> table(buckets, columns));
                    return;
                }
                s3.pages(name(url), "/")
                        .forEach(page -> Stream.concat(
                                        page.all("CommonPrefixes").stream(), page.all("Contents").stream())
                                .forEach(this::print));
            });
        }

        private void print(Xml entry) {
            output.next(
                    () -> fields(entry, "Prefix", "Key", "Size", "LastModified"),
                    () -> screen.print("%-20s %12s  %s"
                            .formatted(
                                    entry.text("LastModified").replace(".000", ""),
                                    entry.text("Size"),
                                    Text.printable(entry.text("Key") + entry.text("Prefix")))));
        }

        /** The fields have the names of S3's elements, as in the output of its own command line. */
        private static Map<String, String> fields(Xml element, String... names) {
            Map<String, String> fields = new LinkedHashMap<>();
            Stream.of(names)
                    .filter(name -> !element.text(name).isEmpty())
                    .forEach(name -> fields.put(name, element.text(name)));
            return fields;
        }
    }

    @Command(
            description = "Uploads or downloads a file.",
            footer = {
                "",
                "Examples:",
                "  meridian files cp cat.jpg s3://photos/",
                "  meridian files cp s3://photos/cat.jpg ."
            })
    static final class Copy extends FilesCommand {
        @Parameters(paramLabel = "FROM", index = "0", description = "A path, or s3://BUCKET/KEY.")
        private String from = "";

        @Parameters(paramLabel = "TO", index = "1", description = "The destination.")
        private String to = "";

        @Override
        void run() {
            options.with(s3 -> {
                Transfers transfers = new Transfers(s3, disk, screen);
                String last = from.substring(from.lastIndexOf('/') + 1);
                if (from.startsWith(SCHEME)) {
                    transfers.download(
                            object(from),
                            to.endsWith("/")
                                            || disk.find(local(to))
                                                    .filter(Disk.Found::isFolder)
                                                    .isPresent()
                                    ? local(to).resolve(last)
                                    : local(to));
                } else {
                    ObjectName target = name(to);
                    transfers.upload(
                            local(from), target.equals(folder(to)) ? target.with(target.key() + last) : target);
                }
            });
        }
    }

    @Command(
            description = "Copies new and changed files from or to a folder. Deletes nothing.",
            footer = {"", "Examples:", "  meridian files sync site s3://www"})
    static final class Sync extends FilesCommand {
        @Parameters(paramLabel = "FROM", index = "0", description = "A path, or s3://BUCKET/KEY.")
        private String from = "";

        @Parameters(paramLabel = "TO", index = "1", description = "The destination.")
        private String to = "";

        @Override
        void run() {
            options.with(s3 -> {
                Transfers transfers = new Transfers(s3, disk, screen);
                if (from.startsWith(SCHEME)) {
                    transfers.syncDown(folder(from), local(to));
                } else {
                    transfers.syncUp(local(from), folder(to));
                }
            });
        }
    }

    @Command(
            description = "Deletes an object, a folder, or an empty bucket.",
            footer = {
                "",
                "Examples:",
                "  meridian files delete s3://photos/cat.jpg",
                "  meridian files delete s3://photos/2025 --recursive --yes"
            })
    static final class Remove extends FilesCommand {
        @Parameters(paramLabel = "URL", description = "s3://BUCKET/KEY.")
        private String url = "";

        @Option(names = "--recursive", description = "Delete all objects under the prefix.")
        private boolean recursive;

        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Override
        void run() {
            if (recursive) {
                confirmation.require("all objects under " + url);
            }
            options.with(s3 -> (recursive
                            ? s3.objects(folder(url)).map(each -> name(url).with(each.text("Key")))
                            : Stream.of(name(url)))
                    .forEach(each -> {
                        s3.call("DELETE", each, Map.of(), S3Client.NO_BODY);
                        screen.remark("Deleted " + SCHEME + each);
                    }));
        }
    }

    @Command(
            description = "Prints a presigned URL for downloading an object.",
            footer = {"", "Examples:", "  meridian files share s3://photos/cat.jpg --hours 24"})
    static final class Share extends FilesCommand {
        @Parameters(paramLabel = "URL", description = "s3://BUCKET/KEY.")
        private String url = "";

        @Option(names = "--hours", paramLabel = "N", description = "Hours until it expires, 1 to 168 (default: 1).")
        private int hours = 1;

        @Override
        void run() {
            if (hours < 1 || hours > SigV4.EXPIRES_MAX.toHours()) {
                throw new Failure("A link lasts 1 to 168 hours.");
            }
            screen.print(options.lasting(Duration.ofHours(hours))
                    .url("GET", object(url), Map.of(), Duration.ofHours(hours)));
        }
    }

    @Command(
            description = "Prints an access key for S3 clients. It is a token: `meridian token` lists and revokes it.",
            footer = {"", "Examples:", "  meridian files key --user anna"})
    static final class Key extends FilesCommand {
        @Override
        void run() {
            S3Client s3 = options.lasting(Duration.ZERO);
            screen.print("export AWS_ACCESS_KEY_ID=" + s3.key().id() + " AWS_SECRET_ACCESS_KEY="
                    + s3.key().secret() + " AWS_ENDPOINT_URL=" + s3.endpoint());
        }
    }

    @Command(
            description = "Verifies all chunks on every node, and restores missing or damaged ones.",
            footer = {"", "Examples:", "  meridian files repair"})
    static final class Repair extends FilesCommand {
        @Override
        void run() {
            options.with(s3 -> {
                List<Xml> nodes = s3.call("POST", name(SCHEME), Map.of("repair", ""), S3Client.NO_BODY)
                        .xml()
                        .all("Node");
                table(nodes, "Name", "Restored", "Missing", "Collected", "Bytes", "Error");
                if (!nodes.stream().allMatch(node -> node.text("Missing").equals("0"))) {
                    throw new Failure(
                            "Some replicas are missing. Restart the nodes that are down, free up space on full disks, and repair again.");
                }
            });
        }
    }
}
