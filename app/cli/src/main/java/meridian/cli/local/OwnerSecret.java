package meridian.cli.local;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.command.Failure;
import meridian.node.FolderLock;

/** Finds the owner's secret of a node on this machine. A secret is only ever sent to the address that its node listens on. */
public final class OwnerSecret {
    /** The beginning of the name of a temporary folder of {@code meridian dev}. */
    public static final String DEV_PREFIX = "meridian-dev-";

    /** The data folder of the Debian package and of the image. */
    private static final Path PACKAGED = Path.of("/var/lib/meridian");

    private OwnerSecret() {}

    /** Looks in the selected cluster, and then where the packages and {@code meridian dev} keep their data. */
    public static Optional<String> find(Address node, ClusterOptions options, Disk disk) {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        List<Supplier<List<Path>>> places = List.of(
                () -> LocalCluster.dataFolders(options.folder(), disk),
                () -> options.isNamed()
                        ? options.cluster().nodes().stream()
                                .map(each -> each.config().node().data())
                                .toList()
                        : List.of(),
                () -> List.of(PACKAGED),
                () -> FolderLock.ownFolders(temporary, DEV_PREFIX).stream()
                        .flatMap(folder -> LocalCluster.dataFolders(folder, disk).stream())
                        .toList());
        return places.stream().flatMap(place -> find(node, place).stream()).findFirst();
    }

    /** @param dataFolders those of the nodes that may listen on the address */
    public static Optional<String> find(Address node, Supplier<List<Path>> dataFolders) {
        try {
            return dataFolders.get().stream()
                    .flatMap(folder -> FolderLock.holder(folder).stream())
                    .filter(holder ->
                            holder.clientUrl().filter(url -> isSame(url, node)).isPresent())
                    .flatMap(holder -> holder.ownerSecret().stream())
                    .findFirst();
        } catch (UncheckedIOException | Failure _) {
            // The folder belongs to another user, or has no valid configuration.
            return Optional.empty();
        }
    }

    private static boolean isSame(String url, Address node) {
        Address own = Address.parse(url.replaceFirst("^https?://", "")).connectable();
        Address wanted = node.connectable();
        return own.port() == wanted.port()
                && new InetSocketAddress(own.host(), own.port())
                        .equals(new InetSocketAddress(wanted.host(), wanted.port()));
    }
}
