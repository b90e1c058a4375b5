package meridian.etcd;

import java.util.Optional;
import meridian.base.Address;
import meridian.component.ClientPort;
import meridian.etcd.http.HttpLimits;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The port for etcd clients: the section {@code client}. Port 0 takes a free one. */
public record EtcdConfig(PortConfig port, boolean allowInsecure, EtcdLimits limits, EtcdTimes times, HttpLimits http)
        implements ClientPort {
    static final int PORT = 2379;

    private static final EtcdConfig DEFAULT = Description.defaults(EtcdConfig::read);

    static EtcdConfig read(Fields fields) {
        Address listen = fields.value(
                "listen",
                Kinds.ADDRESS,
                "127.0.0.1:" + PORT,
                "Where etcd clients connect. Beyond loopback it requires `client.tls`, and of clients a certificate"
                        + " or a login.");
        Optional<TlsFiles> tls = fields.optionalGroup(
                "tls",
                TlsFiles.withAuthorities(
                        "PEM file with the CAs that sign client certificates. Clients need one while access control is off. Without this file remote clients are served only while access control is on, and `metrics.listen` serves only clients that can read the node's key."),
                "TLS for this port, and for `metrics.listen` beyond loopback.");
        return new EtcdConfig(
                new PortConfig(listen, tls),
                fields.value(
                        "allow-insecure",
                        Kinds.YES_OR_NO,
                        "false",
                        "As `node.allow-insecure`, for `client.listen` and `metrics.listen` only."),
                EtcdLimits.read(fields),
                EtcdTimes.read(fields),
                HttpLimits.read(fields));
    }

    /** Whether other machines can connect without a certificate, and so have to log in. */
    boolean allowsUnauthenticated() {
        return !port.listen().isLoopback() && port.tls().isPresent();
    }

    /** With the default limits. */
    public static EtcdConfig of(PortConfig port) {
        return new EtcdConfig(port, false, DEFAULT.limits, DEFAULT.times, DEFAULT.http);
    }

    /** Plaintext, with the default limits. */
    public static EtcdConfig of(Address listen) {
        return of(new PortConfig(listen, Optional.empty()));
    }

    public EtcdConfig with(EtcdLimits newLimits) {
        return new EtcdConfig(port, allowInsecure, newLimits, times, http);
    }

    public EtcdConfig with(EtcdTimes newTimes) {
        return new EtcdConfig(port, allowInsecure, limits, newTimes, http);
    }

    public EtcdConfig with(HttpLimits newHttp) {
        return new EtcdConfig(port, allowInsecure, limits, times, newHttp);
    }
}
