package meridian.node;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import meridian.access.AuditLog;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Environment;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.base.SpareCopy;
import meridian.component.DamagedCopies;
import meridian.component.PendingRestore;
import meridian.component.Production;
import meridian.component.Quarantine;
import meridian.node.pki.KeyFolder;
import meridian.raft.RaftConfig;
import meridian.server.Refusal;
import meridian.server.sandbox.Sandboxes;

/** A node's open data folder: locked, and verified to belong to this node. */
public final class DataFolder implements AutoCloseable {
    private static final String IDENTITY = "identity.json";
    private static final String LOG = "node.log";
    private static final String RAFT = "raft";
    private static final String STORE = "store";
    private static final String RESTORING = "restoring";
    private static final String DUPLICATE = "duplicate";
    private static final String FENCED = "fenced";

    private final Path path;
    private volatile Identity identity;
    private final boolean wasIdentityRestored;
    private final Encryption encryption;
    private final FolderLock lock;

    private DataFolder(
            Path path, Identity identity, boolean wasIdentityRestored, Encryption encryption, FolderLock lock) {
        this.wasIdentityRestored = wasIdentityRestored;
        this.path = path;
        this.encryption = encryption;
        this.identity = identity;
        this.lock = lock;
    }

    /** Throws {@link Refusal} if the folder is in use, belongs to another node or key, or is corrupt or partially restored. */
    public static DataFolder open(NodeConfig config, Environment ports) {
        config.production().ifPresent(production -> requireOrigin(config, production, ports.disk()));
        return open(
                config.node().data(),
                config.cluster().name(),
                config.node().id(),
                config.unlock(ports.disk()),
                ports.disk(),
                ports.randomness());
    }

    /** A single node whose disk is not mounted would otherwise start an empty cluster, without access control. */
    private static void requireOrigin(NodeConfig config, Production production, Disk disk) {
        Path path = config.node().data();
        Refusal.unless(
                disk.exists(path.resolve(IDENTITY))
                        || !isUntouched(path, disk)
                        || disk.exists(production.keys().resolve(KeyFolder.FIRST_START))
                        || !config.knownMembers(disk).isEmpty(),
                REFUSED,
                "The data folder " + path
                        + " is empty, and there is no other node to copy from. Mount its disk, or restore a backup. For a new cluster, delete the configuration file and run `meridian init`.");
    }

    public static DataFolder open(
            Path path, String cluster, NodeId node, Encryption encryption, Disk disk, Randomness randomness) {
        DataFolder folder = claim(path, cluster, node, encryption, disk, randomness);
        if (disk.exists(restoring(path))) {
            folder.close();
            throw new Refusal(
                    REFUSED,
                    "The data folder " + path
                            + " belongs to a partially restored cluster: restore it again (./meridian snapshot restore).");
        }
        if (disk.exists(path.resolve(DUPLICATE))) {
            folder.close();
            throw folder.duplicate("A peer");
        }
        if (disk.exists(path.resolve(FENCED))) {
            folder.close();
            throw folder.fenced("another node");
        }
        return folder;
    }

    /** As above, but also during a restore. */
    public static DataFolder claim(
            Path path, String cluster, NodeId node, Encryption encryption, Disk disk, Randomness randomness) {
        disk.createFolders(path);
        FolderLock lock = FolderLock.take(path).orElseThrow(() -> inUse(path));
        try {
            SpareCopy spare = new SpareCopy(disk, path.resolve(IDENTITY));
            boolean restored = spare.repair();
            Identity identity =
                    identify(path, new Identity(cluster, node, randomness.nextLong(), encryption.keyId()), disk);
            spare.keep();
            createStoreFolders(path, disk);
            return new DataFolder(path, identity, restored, encryption, lock);
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** These folders contain all keys and the token signing secret. */
    private static void createStoreFolders(Path path, Disk disk) {
        List.of(RAFT, STORE).forEach(name -> disk.createPrivateFolder(path.resolve(name)));
    }

    private static Refusal inUse(Path path) {
        String holder =
                FolderLock.holder(path).map(used -> "process " + used.pid()).orElse("another process");
        return new Refusal(
                REFUSED,
                "The data folder " + path + " is in use by " + holder
                        + ": stop that one first, or give this node a folder of its own (node.data).");
    }

    private static Identity identify(Path path, Identity fresh, Disk disk) {
        String cluster = fresh.cluster();
        NodeId node = fresh.node();
        Path file = path.resolve(IDENTITY);
        Optional<Identity> found = read(file, node, disk);
        if (found.isEmpty()) {
            refuseForeignFiles(path, disk);
            fresh.write(disk, file);
            return fresh;
        }
        Identity identity = found.get();
        if (!identity.cluster().equals(cluster)) {
            throw new Refusal(
                    REFUSED,
                    "The data folder " + path + " belongs to cluster '" + identity.cluster() + "', not to '" + cluster
                            + "': use another folder (node.data), or correct cluster.name.");
        }
        if (!identity.node().equals(node)) {
            throw new Refusal(
                    REFUSED,
                    "The data folder " + path + " belongs to node '" + identity.node() + "', not to '" + node
                            + "': use another folder (node.data), or correct node.id.");
        }
        if (!identity.dataKeyId().equals(fresh.dataKeyId())) {
            throw new Refusal(
                    REFUSED, "The data folder " + path + keyMismatch(identity.dataKeyId(), fresh.dataKeyId()));
        }
        return identity;
    }

    private static String keyMismatch(String stored, String configured) {
        if (stored.isEmpty()) {
            return " is not encrypted: remove the section encryption. To encrypt a cluster, restore its backup into new folders.";
        }
        return configured.isEmpty()
                ? " is encrypted, but the configuration has no section encryption."
                : " is encrypted with the data key " + stored + ", but encryption.keyring has " + configured
                        + ": copy the keyring from another node.";
    }

    private static Optional<Identity> read(Path file, NodeId node, Disk disk) {
        try {
            return Identity.read(disk, file);
        } catch (Identity.DamagedIdentity e) {
            throw damaged(node, e);
        }
    }

    /** The error for corrupt node data. */
    static Refusal damaged(NodeId node, Exception reason) {
        return new Refusal(
                REFUSED,
                node + "'s data is damaged: " + reason.getMessage() + ". It will not start from it."
                        + " To rejoin empty: ./meridian up --rejoin " + node);
    }

    /** Blocks later starts too. Otherwise a clone would take over, with old data, when its original restarts. */
    Refusal markDuplicate(NodeId witness, Disk disk) {
        disk.replace(path.resolve(DUPLICATE), new byte[0]);
        return duplicate(witness.name());
    }

    /** Blocks later starts too, when the survivor may be out of reach. */
    Refusal markFenced(NodeId survivor, Disk disk) {
        disk.replace(path.resolve(FENCED), new byte[0]);
        return fenced(survivor.name());
    }

    private Refusal fenced(String survivor) {
        return new Refusal(
                REFUSED,
                "The cluster has continued from " + survivor + " without " + identity.node() + ". Its data folder "
                        + path
                        + " may have writes that were lost then, so copy it if you need them. Then join the cluster anew: meridian join TOKEN --replace");
    }

    /** Returns whether its node does not start, because it is a clone or was fenced. */
    public static boolean isBarred(Path path, Disk disk) {
        return disk.exists(path.resolve(DUPLICATE)) || disk.exists(path.resolve(FENCED));
    }

    private Refusal duplicate(String witness) {
        return new Refusal(
                REFUSED,
                witness + " was connected to another process that runs as " + identity.node()
                        + ", so one of the two machines is a clone. If it is this one, empty its data folder and give it another"
                        + " node.id. Otherwise stop the clone, and delete " + path.resolve(DUPLICATE) + ".");
    }

    private static void refuseForeignFiles(Path path, Disk disk) {
        if (!isUntouched(path, disk)) {
            throw new Refusal(
                    REFUSED,
                    "The data folder " + path + " is not empty and has no " + IDENTITY
                            + ": use an empty folder, or put the file back.");
        }
    }

    /** Whether the folder is empty, or contains only the leftovers of an aborted first start. */
    private static boolean isUntouched(Path path, Disk disk) {
        return !disk.exists(path.resolve(RAFT))
                && !disk.exists(path.resolve(STORE))
                && disk.list(path).stream().allMatch(DataFolder::isOwn);
    }

    private static boolean isOwn(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.equals(FolderLock.NAME)
                || name.startsWith(LOG)
                || name.startsWith(AuditLog.FILE)
                || name.startsWith(AuditLog.UNAUTHENTICATED_FILE)
                || name.startsWith(IDENTITY);
    }

    /** Throws {@link Refusal} if the folder contains node data. */
    public static void requireUnused(Path path, Disk disk) {
        if (disk.exists(path.resolve(IDENTITY)) || !isUntouched(path, disk)) {
            throw new Refusal(
                    REFUSED, "The data folder " + path + " is not empty: use another one, or delete what is in it.");
        }
    }

    /** Marker file that blocks startup while the cluster is being restored. */
    public static Path restoring(Path path) {
        return path.resolve(RESTORING);
    }

    /** Permanently deletes a node's data; throws {@link Refusal} if the folder is not a node's data folder. */
    public static void delete(NodeConfig node, Disk disk) {
        Path path = node.node().data();
        if (!disk.exists(path.resolve(IDENTITY)) && !isUntouched(path, disk)) {
            throw new Refusal(
                    REFUSED,
                    path + " is not a Meridian data folder (it has no " + IDENTITY
                            + ") and is not deleted: delete it yourself, or correct node.data.");
        }
        disk.delete(path.resolve(RAFT));
        disk.delete(path.resolve(STORE));
        disk.delete(RaftConfig.commitFile(path.resolve(RAFT)));
        disk.delete(path.resolve(DefaultSpaceRepair.MARKER));
        disk.delete(path.resolve(DamagedCopies.NAME));
        disk.delete(path.resolve(RevertedDisks.NAME));
        disk.delete(restoring(path));
        disk.delete(path.resolve(DUPLICATE));
        disk.delete(path.resolve(FENCED));
        disk.delete(path.resolve(Survivor.NAME));
        disk.delete(path.resolve(PendingRestore.FILE));
        disk.delete(path.resolve(Quarantine.NAME));
        node.componentTypes().forEach(component -> disk.delete(path.resolve(component.name())));
        // Some of these folders have the files of applications, which this user may be unable to list.
        for (String entry : Objects.requireNonNullElse(path.toFile().list(), new String[0])) {
            if (node.componentTypes().stream().anyMatch(component -> component.alsoOwns(entry))) {
                Sandboxes.delete(path.resolve(entry));
                // This reports what is left.
                disk.delete(path.resolve(entry));
            }
        }
        disk.list(path).stream().filter(DataFolder::isOwn).forEach(disk::delete);
    }

    public Identity identity() {
        return identity;
    }

    void reportRepair(DamagedCopies copies) {
        if (wasIdentityRestored) {
            copies.restored(IDENTITY);
        }
    }

    /** Makes the node another member of the default space. Its log and its state must have been removed. */
    void reincarnate(long incarnation, Disk disk) {
        createStoreFolders(path, disk);
        Identity next = new Identity(identity.cluster(), identity.node(), incarnation, identity.dataKeyId());
        next.write(disk, path.resolve(IDENTITY));
        identity = next;
    }

    Path path() {
        return path;
    }

    public Encryption encryption() {
        return encryption;
    }

    /** For the log and incoming snapshots. */
    Path raft() {
        return path.resolve(RAFT);
    }

    public Path store() {
        return path.resolve(STORE);
    }

    /** Where the audit log goes. */
    Path audit() {
        return path;
    }

    Path logFile() {
        return path.resolve(LOG);
    }

    /** Publishes the node's client URL and the owner's secret to the other processes of its user. */
    void announce(String clientUrl, String ownerSecret) {
        lock.announce(clientUrl, ownerSecret);
    }

    @Override
    public void close() {
        lock.close();
    }
}
