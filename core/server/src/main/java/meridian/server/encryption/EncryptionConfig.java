package meridian.server.encryption;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.Optional;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The section {@code encryption}. */
public record EncryptionConfig(MasterKeys masterKeys, Path keyring) {
    /** {@code meridian up} copies settings into another folder, where a relative path would name another file. */
    private static final Kind<Path> ABSOLUTE = Kind.of("an absolute path", "/etc/meridian/keyring", text -> {
        if (!Path.of(text).isAbsolute()) {
            throw new IllegalArgumentException("it is relative");
        }
        return Path.of(text);
    });

    public static EncryptionConfig read(Fields fields) {
        Optional<Path> file = fields.optional(
                "key-file",
                ABSOLUTE,
                "A file with the master key: 256 bits in hexadecimal or Base64. Keep it on another disk than the data.");
        Optional<String> command = fields.optional(
                "key-command",
                Kinds.TEXT,
                "Instead of `key-file`: a shell command that prints the master key. It runs when the node starts.");
        Path keyring = fields.required(
                "keyring",
                ABSOLUTE,
                "The file with the encrypted data key, from `meridian encryption init`. All nodes need a copy of the same one.");
        return new EncryptionConfig(new MasterKeys(file, command), keyring);
    }

    public Keyring readKeyring(Disk disk) {
        Refusal.unless(
                disk.exists(keyring),
                REFUSED,
                "encryption.keyring: " + keyring
                        + " does not exist. Copy it from another node, or for a new cluster create it: meridian encryption init");
        return Refusal.unlessReadable("encryption.keyring", keyring, disk, Keyring::parse);
    }

    /** @throws Refusal if the keyring or its master key is missing */
    public Encryption unlock(Disk disk) {
        return readKeyring(disk).unlock(masterKeys, disk);
    }
}
