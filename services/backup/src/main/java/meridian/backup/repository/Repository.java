package meridian.backup.repository;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Hashes;
import meridian.cluster.Rpc;
import meridian.command.Failure;
import meridian.s3.RemoteStorage;
import meridian.server.Refusal;
import meridian.server.encryption.Keyring;
import meridian.server.encryption.MasterKeys;

/**
 * The backups at one destination. No file is ever rewritten, so a key that can only create objects suffices.
 *
 * <pre>
 * lineage         the cluster that owns the destination
 * keyrings/ID     the data key, encrypted with the master key ID
 * packs/XX/ID     chunks
 * packs/XX/ID.damaged
 * indexes/XX/ID   the chunks of a pack, written once the pack was read back
 * NAME/started    shows other nodes that they have the same destination
 * NAME/manifest   a backup
 * </pre>
 */
public record Repository(RemoteStorage storage, Encryption encryption) {
    static final String PACKS = "packs/";
    static final String INDEXES = "indexes/";
    private static final String KEYRINGS = "keyrings/";
    private static final String DAMAGED = ".damaged";
    private static final String STARTED = "/started";
    private static final String LINEAGE = "lineage";
    private static final Pattern BACKUP_FILE = Pattern.compile("(" + Backup.NAME + ")/([^/]+)");
    private static final Rpc.Codec<Manifest> JSON = Rpc.Codec.json(Manifest.class);
    private static final int CHECKSUM_BYTES = 32;

    /** Returns the error for a file that is missing, truncated or changed. */
    public static Failure damaged(String file) {
        return new Failure("The backup is damaged: " + file + " is missing or does not match its checksum.");
    }

    /**
     * Binds the destination to one cluster and those restored from it. Otherwise a reinstalled cluster would displace the good backups
     * with empty ones.
     */
    public void claim(Bytes lineage) {
        Bytes own = lineage.concat(Bytes.utf8(encryption.keyId()));
        Optional<Bytes> found = read(LINEAGE).map(Bytes::wrap);
        if (found.isEmpty()) {
            storage.put(LINEAGE, own.array());
        } else if (!found.get().equals(own)) {
            throw new Failure(
                    found.get().startsWith(lineage)
                            ? "The backups there differ from this cluster in their encryption: choose another backup.to."
                            : "The backups there belong to another cluster: restore one, or choose another backup.to.");
        }
    }

    /** Marks this as the destination of a backup. Equal settings do not show that, since a path may be local to each machine. */
    public void announce(String backup) {
        if (!isAnnounced(backup)) {
            storage.put(backup + STARTED, Bytes.utf8(backup).array());
        }
    }

    public boolean isAnnounced(String backup) {
        return read(backup + STARTED).isPresent();
    }

    /** Keeps later backups from reusing the pack, and returns the error for its reader. */
    Failure markDamaged(String pack) {
        String remedy = " The next backup uploads its data again.";
        try {
            storage.put(pack + DAMAGED, new byte[0]);
        } catch (Failure | UncheckedIOException _) {
            remedy = " Run meridian backup now --full.";
        }
        return new Failure(damaged(pack).getMessage() + remedy);
    }

    /** Returns the packs that exist, and that no reader has found damaged. */
    Set<Long> usablePacks() {
        List<String> files = storage.names();
        Set<String> marks =
                files.stream().filter(file -> file.endsWith(DAMAGED)).collect(Collectors.toSet());
        Set<Long> packs = ids(PACKS, files);
        packs.removeIf(pack -> marks.contains(file(PACKS, pack) + DAMAGED));
        return packs;
    }

    /** Returns whether a backup is already known to be damaged, without reading any pack. */
    public boolean isKnownToBeDamaged(Backup backup) {
        return findManifest(backup)
                .filter(found -> usablePacks().containsAll(found.packs().keySet()))
                .isEmpty();
    }

    /** Makes the master key sufficient for a restore. A damaged copy is replaced, since every backup needs it. */
    public void add(Keyring keyring) {
        String file = KEYRINGS + keyring.masterKeyId();
        if (read(file).filter(stored -> Arrays.equals(stored, keyring.encode())).isEmpty()) {
            storage.put(file, keyring.encode());
        }
    }

    /** Lets a new master key open the backups too, if they are encrypted with its data key. */
    public void addIfUsed(Keyring keyring) {
        if (keyringFiles()
                .flatMap(file -> read(file).stream())
                .anyMatch(stored -> Bytes.wrap(stored).toUtf8().contains(keyring.dataKeyId()))) {
            add(keyring);
        }
    }

    /** Keeps earlier master keys from opening the backups. */
    public void retainOnly(Keyring keyring) {
        keyringFiles()
                .filter(file -> !file.equals(KEYRINGS + keyring.masterKeyId()))
                .forEach(storage::delete);
    }

    private Stream<String> keyringFiles() {
        return storage.names().stream().filter(file -> file.matches(KEYRINGS + "\\p{XDigit}+"));
    }

    /** Returns the keyring that these keys open; empty if the backups are not encrypted. */
    public Optional<Keyring> keyring(MasterKeys keys, Disk disk) {
        List<String> files = keyringFiles().toList();
        if (files.isEmpty()) {
            return Optional.empty();
        }
        Refusal.unless(keys.isSet(), REFUSED, "The backups are encrypted: pass --key-file or --key-command.");
        String file = keys.ids(disk).stream()
                .map(KEYRINGS::concat)
                .filter(files::contains)
                .findFirst()
                .orElse(files.getFirst());
        try {
            return read(file).map(Keyring::parse);
        } catch (IllegalArgumentException _) {
            throw damaged(file);
        }
    }

    public boolean isEncrypted() {
        return keyringFiles().findAny().isPresent();
    }

    /**
     * Returns a repository that decrypts with these keys. With a key, only backups that it authenticates are accepted:
     * whoever can write the storage could put others in their place.
     */
    public Repository unlock(MasterKeys keys, Disk disk) {
        Refusal.unless(
                !keys.isSet() || isEncrypted(),
                REFUSED,
                "The backups are not encrypted, so the key cannot show who wrote them. If you expect that, leave out the key, or restore with --encrypt.");
        return new Repository(
                storage,
                keyring(keys, disk).map(keyring -> keyring.unlock(keys, disk)).orElse(Encryption.NONE));
    }

    /** Returns all backups, oldest first. Other files are ignored. */
    public List<Backup> all() {
        return storage.names().stream()
                .map(BACKUP_FILE::matcher)
                .filter(Matcher::matches)
                .flatMap(file -> Stream.of(Backup.Kind.values())
                        .filter(kind -> kind.file.equals(file.group(2)))
                        .map(kind -> new Backup(file.group(1), kind)))
                .toList();
    }

    /** @param name empty for the newest complete one */
    public Backup find(String name) {
        return all().reversed().stream()
                .filter(each -> name.isEmpty() ? each.isComplete() : each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Failure(
                        name.isEmpty()
                                ? "There is no complete backup at this location."
                                : "There is no backup " + name + "."));
    }

    public Manifest manifest(Backup backup) {
        return findManifest(backup).orElseThrow(() -> damaged(backup.file()));
    }

    /** Reads a backup's manifest. The result is empty if it is damaged. */
    public Optional<Manifest> findManifest(Backup backup) {
        Optional<Manifest> manifest = readChecked(backup.file()).flatMap(Repository::parse);
        Refusal.unless(
                manifest.stream().allMatch(found -> found.format() == Manifest.FORMAT),
                REFUSED,
                backup.name() + " has the format of another version of Meridian.");
        return manifest.filter(Manifest::isWellFormed);
    }

    private static Optional<Manifest> parse(byte[] json) {
        try {
            return Optional.ofNullable(JSON.decode().apply(json));
        } catch (UncheckedIOException _) {
            return Optional.empty();
        }
    }

    void put(Backup backup, Manifest manifest) {
        putChecked(backup.file(), JSON.encode().apply(manifest));
        manifest(backup);
    }

    /** Each chunk is verified before its first record is returned. */
    public Iterator<byte[]> records(Manifest.Item item, LongConsumer progress) {
        return records(item, _ -> true, progress);
    }

    /** Returns the records of an item, and skips the sections whose names are not accepted. */
    public Iterator<byte[]> records(Manifest.Item item, Predicate<String> sections, LongConsumer progress) {
        return new RecordReader(this, ChunkRef.parse(item.root()), sections, progress);
    }

    public void verify(Manifest.Item item, LongConsumer progress) {
        records(item, progress).forEachRemaining(_ -> {});
    }

    /**
     * Deletes old backups, and then the packs that none uses. It counts back from the backup just made: those with a later time, as from
     * a wrong clock, displace none. A partial backup displaces only partial ones. No other backup may be running.
     */
    public void prune(Backup newest, int keep) {
        List<String> files = storage.names();
        int kept = 1;
        Set<Long> used = new HashSet<>();
        for (Backup each : all().reversed()) {
            if (each.time().isBefore(newest.time()) && (!each.isComplete() || (newest.isComplete() && ++kept > keep))) {
                storage.delete(each.file());
                files.stream()
                        .filter(file -> file.startsWith(each.name() + "/") && !file.equals(each.file()))
                        .forEach(storage::delete);
            } else {
                used.addAll(manifest(each).packs().keySet());
            }
        }
        files.stream().filter(file -> file.matches(Backup.NAME + STARTED)).forEach(storage::delete);
        // After a partial backup, the unused packs are what the next one resumes from.
        for (String folder : newest.isComplete() ? List.of(INDEXES, PACKS) : List.<String>of()) {
            ids(folder, files).stream()
                    .filter(pack -> !used.contains(pack))
                    .forEach(pack -> storage.delete(file(folder, pack)));
        }
    }

    static String file(String folder, long pack) {
        String id = HexFormat.of().toHexDigits(pack);
        return folder + id.substring(0, 2) + "/" + id;
    }

    static Set<Long> ids(String folder, List<String> files) {
        return files.stream()
                .map(Pattern.compile(folder + "../(\\p{XDigit}{16})")::matcher)
                .filter(Matcher::matches)
                .map(file -> HexFormat.fromHexDigitsToLong(file.group(1)))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns the size of the file. */
    int putChecked(String file, byte[] content) {
        byte[] stored = encryption.encrypt(
                Bytes.wrap(Hashes.sha256().digest(content))
                        .concat(Bytes.wrap(content))
                        .array(),
                Bytes.utf8(file).array());
        storage.put(file, stored);
        return stored.length;
    }

    /** Reads a file and verifies its checksum. The result is empty if the file is missing or damaged. */
    Optional<byte[]> readChecked(String file) {
        try {
            byte[] both = encryption.decrypt(
                    read(file).orElse(new byte[0]), Bytes.utf8(file).array());
            return Optional.of(Arrays.copyOfRange(both, Math.min(CHECKSUM_BYTES, both.length), both.length))
                    .filter(content -> Bytes.wrap(both)
                            .startsWith(Bytes.wrap(Hashes.sha256().digest(content))));
        } catch (Encryption.InvalidRecord _) {
            return Optional.empty();
        }
    }

    Optional<byte[]> read(String file) {
        return read(file, 0, RemoteStorage.END);
    }

    Optional<byte[]> read(String file, long from, long to) {
        return storage.open(file, from, to).map(in -> {
            try (in) {
                return new BufferedInputStream(in, to == RemoteStorage.END ? 1 << 17 : (int) (to - from))
                        .readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(file + ": " + e.getMessage(), e);
            }
        });
    }
}
