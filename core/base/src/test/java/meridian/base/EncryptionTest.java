package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EncryptionTest {
    private static final byte[] TEXT = Bytes.utf8("attack at dawn").array();
    private static final byte[] CONTEXT = {1};

    private final byte[] key = Machine.randomness().nextBytes(Encryption.KEY_BYTES);
    private final Encryption encryption = Encryption.with(key, Machine.randomness());

    @Test
    void decryptsARecordFromAnIndependentImplementation() {
        // From Node's hkdfSync and aes-256-gcm, with a key of zeros.
        byte[] record = HexFormat.of()
                .parseHex(
                        "0102030405060708090a0b0c000000073e91b9b5d27a58355efc08e0cfed7db05af2e7aa3f59b1569b846f17f7df");

        assertThat(Encryption.with(new byte[Encryption.KEY_BYTES], Machine.randomness())
                        .decrypt(record, CONTEXT))
                .isEqualTo(TEXT);
    }

    @Test
    void writersWithOneKeyReadEachOtherAndNeverRepeatARecord() {
        Encryption other = Encryption.with(key, Machine.randomness());

        List<byte[]> records = IntStream.range(0, 1000)
                .parallel()
                .mapToObj(i -> (i % 2 == 0 ? encryption : other).encrypt(TEXT))
                .toList();

        assertThat(records.stream().map(Bytes::wrap)).doesNotHaveDuplicates();
        assertThat(records)
                .allSatisfy(record -> assertThat(other.decrypt(record)).isEqualTo(TEXT));
    }

    @Test
    void detectsEveryChangedByteAndEveryTruncation() {
        byte[] record = encryption.encrypt(TEXT);
        for (int i = 0; i < record.length; i++) {
            byte[] changed = record.clone();
            changed[i] ^= 1;
            byte[] truncated = Arrays.copyOf(record, i);

            assertThatThrownBy(() -> encryption.decrypt(changed)).isInstanceOf(Encryption.InvalidRecord.class);
            assertThatThrownBy(() -> encryption.decrypt(truncated)).isInstanceOf(Encryption.InvalidRecord.class);
        }
    }

    @Test
    void rejectsAnotherKeyOrContext() {
        byte[] record = encryption.encrypt(TEXT, CONTEXT);

        assertThatThrownBy(() -> encryption.decrypt(record)).isInstanceOf(Encryption.InvalidRecord.class);
        assertThatThrownBy(() -> Encryption.with(encryption.derive("other"), Machine.randomness())
                        .decrypt(record, CONTEXT))
                .isInstanceOf(Encryption.InvalidRecord.class);
    }
}
