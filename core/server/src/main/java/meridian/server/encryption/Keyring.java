package meridian.server.encryption;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Machine;
import meridian.server.Refusal;

/** A cluster's data key, encrypted with a master key. All nodes share the data key, since they exchange log entries and snapshots. */
public record Keyring(String dataKeyId, String masterKeyId, Bytes encrypted) {
    private static final String FORMAT = "meridian keyring 1\ndata-key %s\nmaster-key %s\n%s\n";
    private static final Pattern PATTERN = Pattern.compile(FORMAT.strip().replace("%s", "(\\S+)"));

    public static Keyring generate(MasterKeys masterKeys, Disk disk) {
        return wrap(
                Machine.randomness().nextBytes(Encryption.KEY_BYTES),
                masterKeys.read(disk).getFirst());
    }

    private static Keyring wrap(byte[] dataKey, Encryption masterKey) {
        String id = Encryption.with(dataKey, Machine.randomness()).keyId();
        return new Keyring(
                id,
                masterKey.keyId(),
                Bytes.wrap(masterKey.encrypt(dataKey, Bytes.utf8(id).array())));
    }

    /** @throws IllegalArgumentException if it is not a keyring */
    public static Keyring parse(byte[] file) {
        Matcher fields = PATTERN.matcher(Bytes.wrap(file).toUtf8().strip());
        if (!fields.matches()) {
            throw new IllegalArgumentException("it is not a keyring");
        }
        return new Keyring(
                fields.group(1), fields.group(2), Bytes.wrap(Base64.getDecoder().decode(fields.group(3))));
    }

    public byte[] encode() {
        return Bytes.utf8(FORMAT.formatted(
                        dataKeyId, masterKeyId, Base64.getEncoder().encodeToString(encrypted.array())))
                .array();
    }

    /** @throws Refusal if its master key is not among these */
    public Encryption unlock(MasterKeys masterKeys, Disk disk) {
        return Encryption.with(unwrap(masterKeys.read(disk), masterKeys), Machine.randomness());
    }

    /** The same data key, encrypted with the current master key. */
    public Keyring rotate(MasterKeys masterKeys, Disk disk) {
        List<Encryption> keys = masterKeys.read(disk);
        return wrap(unwrap(keys, masterKeys), keys.getFirst());
    }

    private byte[] unwrap(List<Encryption> keys, MasterKeys source) {
        Encryption masterKey = keys.stream()
                .filter(each -> each.keyId().equals(masterKeyId))
                .findFirst()
                .orElseThrow(() -> new Refusal(
                        REFUSED,
                        "Wrong master key: the keyring needs the key with the ID %s, but %s has %s."
                                .formatted(
                                        masterKeyId,
                                        source,
                                        keys.stream().map(Encryption::keyId).collect(Collectors.joining(", ")))));
        try {
            return masterKey.decrypt(encrypted.array(), Bytes.utf8(dataKeyId).array());
        } catch (Encryption.InvalidRecord e) {
            throw new Refusal(REFUSED, "The keyring is damaged: copy it from another node.", e);
        }
    }
}
