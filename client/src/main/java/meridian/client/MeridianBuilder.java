package meridian.client;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.client.internal.Channels;
import meridian.client.internal.Credentials;
import org.jspecify.annotations.Nullable;

/** Builder for a client. Every setting has a default, shown in brackets. */
public final class MeridianBuilder {
    private static final int REGISTRY_PORT = 8500;

    private final List<String> addresses;
    private List<String> registryAddresses;
    private String space = "";
    private String name = "meridian-client";
    private Credentials credentials = new Credentials.None();
    private boolean secure;
    private @Nullable File authorities;
    private @Nullable File certificate;
    private @Nullable File key;
    private Duration timeLimit = Settings.DEFAULT.timeLimit();
    private Duration attemptLimit = Settings.DEFAULT.attemptLimit();
    private Duration connectLimit = Settings.DEFAULT.connectLimit();
    private Duration retryPauseMin = Settings.DEFAULT.retryPauseMin();
    private Duration retryPauseMax = Settings.DEFAULT.retryPauseMax();
    private Duration nodeRestMin = Settings.DEFAULT.nodeRestMin();
    private Duration nodeRestMax = Settings.DEFAULT.nodeRestMax();
    private Duration leaderCheckInterval = Settings.DEFAULT.leaderCheckInterval();
    private Duration pingInterval = Settings.DEFAULT.pingInterval();
    private Duration pingLimit = Settings.DEFAULT.pingLimit();
    private Duration sessionTimeToLive = Settings.DEFAULT.sessionTimeToLive();
    private int callsMax = Settings.DEFAULT.callsMax();
    private int messageBytesMax = Settings.DEFAULT.messageBytesMax();
    private int watchBatchesMax = Settings.DEFAULT.watchBatchesMax();
    private int lockWaitersMax = Settings.DEFAULT.lockWaitersMax();

    MeridianBuilder(List<String> addresses) {
        this.addresses = List.copyOf(addresses);
        this.registryAddresses = addresses.stream()
                .map(each -> each.replaceFirst(":\\d+$", ":" + REGISTRY_PORT))
                .distinct()
                .toList();
    }

    /**
     * Builds the client, which sends no request yet. Throws {@link IllegalArgumentException} with all invalid settings.
     */
    public Meridian connect() {
        return new Meridian(this);
    }

    /** Sets the client's name, sent to the nodes and used for its threads [meridian-client]. */
    public MeridianBuilder name(String newName) {
        name = newName;
        return this;
    }

    /** Logs in with a password, and again whenever that is needed [no login]. Give the client TLS, too. */
    public MeridianBuilder login(String user, String password) {
        credentials = new Credentials.Password(user, password);
        return this;
    }

    /** Sends this token with each call [none]. It is not renewed. */
    public MeridianBuilder token(String token) {
        credentials = new Credentials.Token(token);
        return this;
    }

    /** Uses TLS, and trusts the CAs in this PEM file [no TLS]. */
    public MeridianBuilder trust(Path newAuthorities) {
        secure = true;
        authorities = newAuthorities.toFile();
        return this;
    }

    /** Uses TLS, and trusts this machine's CAs [no TLS]. */
    public MeridianBuilder trustLikeThisMachine() {
        secure = true;
        authorities = null;
        return this;
    }

    /**
     * Presents this client certificate, whose name is the user's; two PEM files [none]. It requires {@link #trust} or
     * {@link #trustLikeThisMachine}.
     */
    public MeridianBuilder certificate(Path newCertificate, Path newKey) {
        certificate = newCertificate.toFile();
        key = newKey.toFile();
        return this;
    }

    /** Sets the timeout of a call, including all attempts [10 s]. Calls that wait for other clients have their own. */
    public MeridianBuilder timeLimit(Duration limit) {
        timeLimit = limit;
        return this;
    }

    /** Sets the timeout of one attempt that can be retried on another node [2 s]. */
    public MeridianBuilder attemptLimit(Duration limit) {
        attemptLimit = limit;
        return this;
    }

    /** Sets the connect timeout [1 s]. */
    public MeridianBuilder connectLimit(Duration limit) {
        connectLimit = limit;
        return this;
    }

    /** Sets the initial and maximum retry backoff [10 ms, 500 ms]. */
    public MeridianBuilder retryPause(Duration min, Duration max) {
        retryPauseMin = min;
        retryPauseMax = max;
        return this;
    }

    /** Sets the initial and maximum time for which a failed node is avoided [200 ms, 5 s]. */
    public MeridianBuilder nodeRest(Duration min, Duration max) {
        nodeRestMin = min;
        nodeRestMax = max;
        return this;
    }

    /** Sets how often the nodes are polled for the leader [5 s]. They are polled immediately when the leader fails. */
    public MeridianBuilder leaderCheckInterval(Duration interval) {
        leaderCheckInterval = interval;
        return this;
    }

    /**
     * The interval and timeout of keep-alive pings to a silent node [10 s, 3 s]. Nodes refuse clients that ping more
     * often than their {@code client.ping-interval-min}.
     */
    public MeridianBuilder ping(Duration interval, Duration limit) {
        pingInterval = interval;
        pingLimit = limit;
        return this;
    }

    /** Sets the TTL of the client's own session [10 s]. */
    public MeridianBuilder sessionTimeToLive(Duration timeToLive) {
        sessionTimeToLive = timeToLive;
        return this;
    }

    /**
     * Sets the maximum number of in-flight calls [10,000]. More fail immediately. Session renewals and releases do not
     * count.
     */
    public MeridianBuilder callsMax(int max) {
        callsMax = max;
        return this;
    }

    /** Sets the maximum response size [16 MiB]. */
    public MeridianBuilder messageBytesMax(int max) {
        messageBytesMax = max;
        return this;
    }

    /** Sets how many messages of a watch are buffered for a slow reader [16]. The rest waits at the node. */
    public MeridianBuilder watchBatchesMax(int max) {
        watchBatchesMax = max;
        return this;
    }

    /** Sets how many threads of this client may wait for the same name [10,000]. More fail at once. */
    public MeridianBuilder lockWaitersMax(int max) {
        lockWaitersMax = max;
        return this;
    }

    /** Sets the space of all keys, leases and locks of this client [that of the port]. */
    public MeridianBuilder space(String spaceName) {
        space = spaceName;
        return this;
    }

    /**
     * Sets the addresses of the registry's HTTP API, comma-separated, the nearest first [the nodes' hosts with port
     * 8500].
     */
    public MeridianBuilder registry(String list) {
        registryAddresses = Channels.addresses(list);
        return this;
    }

    List<String> registryAddresses() {
        return registryAddresses;
    }

    String space() {
        return space;
    }

    List<String> addresses() {
        return addresses;
    }

    String name() {
        return name;
    }

    Credentials credentials() {
        return credentials;
    }

    Channels.@Nullable Tls tls() {
        if (!secure && certificate != null) {
            throw new IllegalArgumentException(
                    "a certificate was given, but no TLS: set the trusted CAs with trust(…)");
        }
        return secure ? new Channels.Tls(authorities, certificate, key) : null;
    }

    Settings settings() {
        return new Settings(
                timeLimit,
                attemptLimit,
                connectLimit,
                retryPauseMin,
                retryPauseMax,
                nodeRestMin,
                nodeRestMax,
                leaderCheckInterval,
                pingInterval,
                pingLimit,
                sessionTimeToLive,
                callsMax,
                messageBytesMax,
                watchBatchesMax,
                lockWaitersMax);
    }
}
