package meridian.edge.guard;

import java.net.Inet4Address;
import java.net.InetAddress;
import meridian.base.AddressBlock;
import meridian.base.Randomness;

/** Maps clients to rate limit keys. */
final class Clients {

    /** Not the prefix of any assigned IPv6 address. */
    private static final long V4_MARK = 0xffffL << 32;

    private static final int ROUNDS = 2;
    private static final int LAST_ROUNDS = 4;

    private final long key0;
    private final long key1;

    Clients(Randomness randomness) {
        this(randomness.nextLong(), randomness.nextLong());
    }

    Clients(long key0, long key1) {
        this.key0 = key0;
        this.key1 = key1;
    }

    /** For IPv6 the /64 prefix, since one machine may use all of it. */
    static long number(InetAddress address) {
        return AddressBlock.of(address).prefix() | (address instanceof Inet4Address ? V4_MARK : 0);
    }

    /**
     * SipHash-2-4 (Aumasson, Bernstein: "SipHash: a fast short-input PRF") of a header's value. Collisions cannot be
     * found without the keys.
     */
    long number(String value) {
        Sip sip = new Sip(key0, key1);
        long word = 0;
        for (int i = 0; i < value.length(); i++) {
            word |= (value.charAt(i) & 0xffL) << (Byte.SIZE * (i % Long.BYTES));
            if (i % Long.BYTES == Long.BYTES - 1) {
                sip.take(word);
                word = 0;
            }
        }
        sip.take(word | (long) value.length() << (Long.SIZE - Byte.SIZE));
        return sip.end();
    }

    private static final class Sip {
        private long v0;
        private long v1;
        private long v2;
        private long v3;

        Sip(long key0, long key1) {
            v0 = key0 ^ 0x736f6d6570736575L;
            v1 = key1 ^ 0x646f72616e646f6dL;
            v2 = key0 ^ 0x6c7967656e657261L;
            v3 = key1 ^ 0x7465646279746573L;
        }

        void take(long word) {
            v3 ^= word;
            mix(ROUNDS);
            v0 ^= word;
        }

        long end() {
            v2 ^= 0xff;
            mix(LAST_ROUNDS);
            return v0 ^ v1 ^ v2 ^ v3;
        }

        private void mix(int rounds) {
            for (int i = 0; i < rounds; i++) {
                v0 += v1;
                v1 = Long.rotateLeft(v1, 13) ^ v0;
                v0 = Long.rotateLeft(v0, 32);
                v2 += v3;
                v3 = Long.rotateLeft(v3, 16) ^ v2;
                v0 += v3;
                v3 = Long.rotateLeft(v3, 21) ^ v0;
                v2 += v1;
                v1 = Long.rotateLeft(v1, 17) ^ v2;
                v2 = Long.rotateLeft(v2, 32);
            }
        }
    }
}
