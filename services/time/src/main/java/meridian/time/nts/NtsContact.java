package meridian.time.nts;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import meridian.base.Address;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.time.ntp.Contact;
import meridian.time.ntp.PacketAuthenticator;
import meridian.time.ntp.Reply;
import org.jspecify.annotations.Nullable;

/** A server authenticated by NTS. Not thread-safe. */
public final class NtsContact implements Contact {
    private static final Duration RETRY_FIRST = Duration.ofSeconds(10);
    private static final Duration RETRY_LAST = Duration.ofHours(1);

    /** After this many requests without an authenticated response the server may have rotated its keys. */
    private static final int FAILURES_MAX = 3;

    private static final int NONCE_BYTES = 16;

    private final Address server;
    private final KeyExchange exchange;
    private final Ticker ticker;
    private final Randomness randomness;
    private @Nullable NtsGrant grant;
    private int failures;
    private Duration retry = RETRY_FIRST;
    private long retryAt;
    private String error = "";

    /** @param server the NTS-KE server */
    public NtsContact(Address server, KeyExchange exchange, Ticker ticker, Randomness randomness) {
        this.server = server;
        this.exchange = exchange;
        this.ticker = ticker;
        this.randomness = randomness;
        this.retryAt = ticker.nanos();
    }

    /** Gets keys from a server. */
    @FunctionalInterface
    public interface KeyExchange {
        NtsGrant with(Address server) throws IOException;
    }

    @Override
    public Call next() throws IOException {
        NtsGrant usable = usable();
        byte[] cookie = usable.take().orElseThrow(() -> new IOException("the server gave no cookies"));
        PacketAuthenticator proof =
                new NtsAuthenticator(usable, cookie, random(NtsAuthenticator.UNIQUE_BYTES), random(NONCE_BYTES));
        Address requested = usable.server();
        return new Call(new InetSocketAddress(requested.host(), requested.port()), proof);
    }

    private NtsGrant usable() throws IOException {
        NtsGrant known = grant;
        if (known != null && known.missing() < NtsGrant.COOKIES_MAX && failures < FAILURES_MAX) {
            return known;
        }
        if (ticker.nanos() - retryAt < 0) {
            throw new IOException(error);
        }
        NtsGrant fresh = exchange();
        grant = fresh;
        failures = 0;
        return fresh;
    }

    /** Key exchanges back off if they fail or yield unusable keys. */
    private NtsGrant exchange() throws IOException {
        retryAt = ticker.nanos() + retry.toNanos();
        retry = retry.multipliedBy(2).compareTo(RETRY_LAST) < 0 ? retry.multipliedBy(2) : RETRY_LAST;
        error = "it does not use the keys from its NTS key exchange";
        try {
            return exchange.with(server);
        } catch (IOException e) {
            error = "no keys from " + server + ": " + e.getMessage();
            throw new IOException(error, e);
        }
    }

    @Override
    public boolean received(Reply reply, boolean outvoted) {
        if (reply.isOfServer()) {
            failures = 0;
            retry = RETRY_FIRST;
        } else {
            failures++;
        }
        return false;
    }

    private byte[] random(int bytes) {
        ByteBuffer random = ByteBuffer.allocate(bytes);
        while (random.hasRemaining()) {
            random.putLong(randomness.nextLong());
        }
        return random.array();
    }
}
