package meridian.files.s3;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import meridian.base.Hashes;
import meridian.s3.S3Error;

/** S3's checksum algorithms. */
public enum ChecksumKind {
    CRC32(0xedb88320L),
    CRC32C(0x82f63b78L),
    CRC64NVME(Crc64Nvme.POLYNOMIAL),
    SHA1(0),
    SHA256(0);

    /** Reflected; 0 for a hash. */
    private final long polynomial;

    ChecksumKind(long polynomial) {
        this.polynomial = polynomial;
    }

    static Optional<ChecksumKind> parse(String name) {
        Optional<ChecksumKind> kind = Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst();
        S3Error.NotImplemented.unless(
                kind.isPresent() || name.isEmpty(), "Checksums are CRC32, CRC32C, CRC64NVME, SHA1 or SHA256.");
        return kind;
    }

    String header() {
        return "x-amz-checksum-" + name().toLowerCase(Locale.ROOT);
    }

    boolean isCrc() {
        return polynomial != 0;
    }

    MessageDigest begin() {
        return switch (this) {
            case CRC32 -> digest(new CRC32());
            case CRC32C -> digest(new CRC32C());
            case CRC64NVME -> digest(new Crc64Nvme());
            case SHA1 -> Hashes.named("SHA-1");
            case SHA256 -> Hashes.named("SHA-256");
        };
    }

    /** The digest used for ETags. */
    private MessageDigest digest(Checksum crc) {
        return new MessageDigest(name()) {
            @Override
            protected void engineUpdate(byte one) {
                crc.update(one);
            }

            @Override
            protected void engineUpdate(byte[] bytes, int offset, int length) {
                crc.update(bytes, offset, length);
            }

            @Override
            protected byte[] engineDigest() {
                return bytes(crc.getValue());
            }

            @Override
            protected void engineReset() {
                crc.reset();
            }
        };
    }

    private byte[] bytes(long crc) {
        return Arrays.copyOfRange(
                ByteBuffer.allocate(Long.BYTES).putLong(crc).array(),
                Long.numberOfLeadingZeros(polynomial) / Byte.SIZE,
                Long.BYTES);
    }

    /**
     * The CRC of two concatenated byte sequences: the first CRC times x to the power of the second's bit length, plus
     * the second CRC.
     */
    byte[] combine(byte[] first, byte[] second, long secondLength) {
        long crc = new BigInteger(1, first).longValue();
        long power = Long.highestOneBit(polynomial) >>> Byte.SIZE;
        for (long left = secondLength; left > 0; left >>= 1) {
            crc = (left & 1) == 0 ? crc : times(crc, power);
            power = times(power, power);
        }
        return bytes(crc ^ new BigInteger(1, second).longValue());
    }

    private long times(long one, long other) {
        long product = 0;
        long shifted = other;
        for (long bit = Long.highestOneBit(polynomial); bit != 0; bit >>>= 1) {
            product ^= (one & bit) == 0 ? 0 : shifted;
            shifted = (shifted >>> 1) ^ (-(shifted & 1) & polynomial);
        }
        return product;
    }
}
