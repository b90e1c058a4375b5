package meridian.time.ntp;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.time.TimeConfig;
import meridian.time.nts.NtsContact;
import meridian.time.nts.NtsKeyExchange;
import meridian.time.nts.Secrets;

/** Factory of {@link Contact}s. */
public record Contacts(Secrets secrets, Ticker ticker, Randomness randomness, Set<InetAddress> ofPools) {
    private static final Duration KEY_EXCHANGE_MAX = Duration.ofSeconds(5);

    public Contacts(Secrets secrets, Ticker ticker, Randomness randomness) {
        this(secrets, ticker, randomness, ConcurrentHashMap.newKeySet());
    }

    /**
     * One for each server under the name.
     *
     * @throws IllegalArgumentException if the server's key is missing
     */
    public Stream<Contact> to(TimeConfig.Server server) {
        if (server.pool().isEmpty()) {
            return Stream.of(toOne(server));
        }
        Pool pool = new Pool(server.address(), Pool.DNS, ofPools);
        return Stream.<Contact>generate(() -> new PoolContact(pool)).limit(server.requested());
    }

    private Contact toOne(TimeConfig.Server server) {
        if (server.nts()) {
            NtsKeyExchange exchange = new NtsKeyExchange(secrets.authorities().sockets(), ticker, KEY_EXCHANGE_MAX);
            return new NtsContact(server.address(), exchange::with, ticker, randomness);
        }
        return new Contact.Direct(server.address(), proof(server));
    }

    private PacketAuthenticator proof(TimeConfig.Server server) {
        return server.key().map(number -> proof(server, number)).orElse(PacketAuthenticator.NONE);
    }

    private PacketAuthenticator proof(TimeConfig.Server server, int number) {
        return secrets.keys()
                .find(number)
                .<PacketAuthenticator>map(PacketAuthenticator.ByKey::new)
                .orElseThrow(() -> new IllegalArgumentException("time.servers: " + server.address()
                        + " is to be asked with key " + Integer.toUnsignedString(number)
                        + ", which time.key-file does not have"));
    }
}
