package meridian.time.ntp;

import java.nio.ByteBuffer;
import java.util.Optional;

/** Authenticates one request and its response. */
public interface PacketAuthenticator {
    PacketAuthenticator NONE = new PacketAuthenticator() {
        @Override
        public byte[] prove(byte[] header) {
            return header;
        }

        @Override
        public Optional<String> defect(byte[] packet) {
            return Optional.empty();
        }
    };

    /** Returns the packet to send: the header, followed by its authentication data. */
    byte[] prove(byte[] header);

    /** Returns why this packet, which has a complete header, is not authentic; empty if it is. */
    Optional<String> defect(byte[] packet);

    /** Authenticates packets with a symmetric key. */
    record ByKey(SharedKey key) implements PacketAuthenticator {
        @Override
        public byte[] prove(byte[] header) {
            return PacketMac.seal(header, key);
        }

        @Override
        public Optional<String> defect(byte[] packet) {
            ByteBuffer rest = ByteBuffer.wrap(packet);
            byte[] header = new byte[NtpPacket.BYTES];
            int version = NtpPacket.read(rest).version();
            rest.get(0, header);
            return PacketMac.read(rest, version)
                            .filter(seal -> seal.isOf(header, key))
                            .isPresent()
                    ? Optional.empty()
                    : Optional.of("it is not authenticated with " + key);
        }
    }
}
