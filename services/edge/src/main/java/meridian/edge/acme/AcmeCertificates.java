package meridian.edge.acme;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import meridian.base.Environment;
import meridian.edge.proxy.BuiltInHandler;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** The certificates that one gateway orders. Those that a new configuration still names keep running. */
public final class AcmeCertificates implements BuiltInHandler, AutoCloseable {
    private final Environment ports;
    private volatile List<AcmeCertificate> all = List.of();

    public AcmeCertificates(Environment ports) {
        this.ports = ports;
    }

    /** @throws IllegalArgumentException if the folder cannot be written */
    public void configure(Optional<AcmeConfig> config, AcmeStore store, Path folder) {
        List<AcmeConfig> wanted = config.map(AcmeConfig::certificates).orElse(List.of());
        Map<AcmeConfig, AcmeCertificate> next = new LinkedHashMap<>();
        for (AcmeCertificate each : all) {
            if (wanted.contains(each.config())) {
                next.put(each.config(), each);
            } else {
                each.close();
            }
        }
        try {
            for (AcmeConfig each : wanted) {
                Path own = each.separate()
                        ? folder.resolve("hosts").resolve(each.domains().getFirst())
                        : folder;
                next.computeIfAbsent(each, _ -> new AcmeCertificate(each, store, own, ports));
            }
        } finally {
            all = List.copyOf(next.values());
        }
    }

    public List<AcmeCertificate> all() {
        return all;
    }

    /** Returns the certificate for a host, if one is ordered. */
    public Optional<AcmeCertificate> of(String host) {
        return all.stream()
                .filter(each -> each.config().domains().contains(host))
                .findFirst();
    }

    /** To be called once the listeners answer challenges. */
    public void start() {
        all.forEach(AcmeCertificate::start);
    }

    @Override
    public @Nullable CompletionStage<Reply> handle(Request request) {
        if (!request.path().startsWith(AcmeCertificate.CHALLENGES)) {
            return null;
        }
        Optional<AcmeCertificate> certificate = of(request.host());
        return certificate.isEmpty() ? null : certificate.get().answer(request);
    }

    @Override
    public void close() {
        all.forEach(AcmeCertificate::close);
        all = List.of();
    }
}
