package meridian.edge.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.quic.QuicTokenHandler;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import javax.crypto.KeyGenerator;
import javax.crypto.Mac;
import meridian.base.ByteWriter;
import meridian.base.Ticker;

/**
 * Address validation for QUIC (RFC 9000, 8.1.2), so that packets with forged sources cannot occupy connections. A token
 * is its time, a MAC, and the client's first connection ID. For one event loop.
 */
final class RetryTokens implements QuicTokenHandler {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int MAC_LENGTH = 32;
    private static final int ID_OFFSET = Long.BYTES + MAC_LENGTH;
    private static final int ID_LENGTH_MAX = 20;
    private static final Duration LIFETIME = Duration.ofSeconds(10);

    private final Ticker ticker;
    private final BooleanSupplier isRequired;
    private final Mac mac;

    /** @param isRequired whether new clients get a Retry now, which costs them a round trip */
    RetryTokens(Ticker ticker, BooleanSupplier isRequired) {
        this.ticker = ticker;
        this.isRequired = isRequired;
        try {
            this.mac = Mac.getInstance(ALGORITHM);
            mac.init(KeyGenerator.getInstance(ALGORITHM).generateKey());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    @Override
    public boolean writeToken(ByteBuf out, ByteBuf connectionId, InetSocketAddress client) {
        if (!isRequired.getAsBoolean()) {
            return false;
        }
        long now = ticker.nanos();
        byte[] id = ByteBufUtil.getBytes(connectionId);
        out.writeLong(now).writeBytes(sign(now, client, id)).writeBytes(id);
        return true;
    }

    /** Returns the offset of the connection ID, or -1. */
    @Override
    public int validateToken(ByteBuf token, InetSocketAddress client) {
        byte[] bytes = ByteBufUtil.getBytes(token);
        if (bytes.length <= ID_OFFSET) {
            return -1;
        }
        long time = token.getLong(token.readerIndex());
        byte[] expected = sign(time, client, Arrays.copyOfRange(bytes, ID_OFFSET, bytes.length));
        return MessageDigest.isEqual(expected, Arrays.copyOfRange(bytes, Long.BYTES, ID_OFFSET))
                        && ticker.since(time).compareTo(LIFETIME) < 0
                ? ID_OFFSET
                : -1;
    }

    private byte[] sign(long time, InetSocketAddress client, byte[] id) {
        return mac.doFinal(new ByteWriter(ID_OFFSET)
                .u64(time)
                .bytes(client.getAddress().getAddress())
                .varint(client.getPort())
                .raw(id)
                .toArray());
    }

    @Override
    public int maxTokenLength() {
        return ID_OFFSET + ID_LENGTH_MAX;
    }
}
