package meridian.backup.repository;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import meridian.base.Encryption;
import meridian.base.Machine;
import meridian.command.Failure;
import meridian.s3.StorageLocation;
import meridian.server.Refusal;
import meridian.testkit.fuzz.FuzzTarget;
import org.junit.jupiter.api.AfterAll;

/**
 * An input is a manifest and a chunk, separated by {@code |}. Both get valid checksums, as whoever can write to an unencrypted
 * repository can compute them. In the manifest, {@code ROOT} stands for the location of the chunk, and {@code FORMAT} for the
 * current format.
 */
class ManifestFuzzTest extends FuzzTarget {
    private static final Backup BACKUP = new Backup("20300101T000000.000Z-n1", Backup.Kind.COMPLETE);

    private final ChunkCodec codec = new ChunkCodec(Encryption.NONE);
    private Repository repository;
    private long verifiedBytes;

    @Override
    @Initializer
    protected void start() throws IOException {
        var location = new StorageLocation(temporaryFolder().toString(), "", Optional.empty(), Optional.empty());
        repository = new Repository(location.open(Machine.disk()), Encryption.NONE);
    }

    @Override
    protected void accept(byte[] input) {
        String[] parts = new String(input, ISO_8859_1).split("\\|", 2);
        byte[] chunk = parts[parts.length - 1].getBytes(ISO_8859_1);
        byte[] pack = codec.encode(chunk);
        String root = new ChunkRef(codec.id(chunk), 1, 0, pack.length, chunk.length).text();
        repository.storage().names().forEach(repository.storage()::delete);
        repository.storage().put(Repository.file(Repository.PACKS, 1), pack);
        String json = parts[0].replace("ROOT", root).replace("FORMAT", Integer.toString(Manifest.FORMAT));
        repository.putChecked(BACKUP.file(), json.getBytes(ISO_8859_1));
        try {
            repository.isKnownToBeDamaged(BACKUP);
            Manifest manifest = repository.manifest(BACKUP);
            manifest.bytes();
            assertThat(manifest.errors()).doesNotContainNull();
            manifest.stored().forEach(item -> repository.verify(item, bytes -> verifiedBytes += bytes));
        } catch (Failure | Refusal _) {
            // The backup is reported as damaged, or as too new.
        }
    }

    /** If all saved inputs were refused at once, the fuzzer would not get to the chunks either. */
    @AfterAll
    void some_input_had_a_valid_record() {
        assertThat(verifiedBytes).isPositive();
    }
}
