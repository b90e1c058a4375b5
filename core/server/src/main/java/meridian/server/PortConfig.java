package meridian.server;

import java.util.Optional;
import meridian.base.Address;

/**
 * A port's listen address and TLS settings.
 *
 * @param tls empty for plaintext
 */
public record PortConfig(Address listen, Optional<TlsFiles> tls) {
    /**
     * Whether other machines can reach it without authentication. With TLS they must present a certificate or log in.
     */
    public boolean isOpen() {
        return !listen.isLoopback() && tls.isEmpty();
    }

    /** The error message if it is open. */
    public Optional<String> exposure(String setting, String tlsSection) {
        return isOpen()
                ? Optional.of(setting + ": '" + listen
                        + "' can be reached from other machines, which requires TLS and a"
                        + " login: set " + tlsSection + ".certificate, .key and .authorities, whose certificates are"
                        + " then asked for, or listen on 127.0.0.1")
                : Optional.empty();
    }

    /** @throws IllegalArgumentException when it is open */
    public void requireClosed(String setting, String tlsSection) {
        exposure(setting, tlsSection).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
    }

    public String url() {
        return (tls.isPresent() ? "https://" : "http://") + listen;
    }

    /** Drops TLS on loopback, for ports that need no confidentiality there. */
    public PortConfig plainOnLoopback() {
        return listen.isLoopback() ? new PortConfig(listen, Optional.empty()) : this;
    }
}
