package meridian.registry;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.component.ClientProtocol;

/** How Consul's clients find the registry. */
final class ConsulProtocol implements ClientProtocol {
    @Override
    public String name() {
        return "consul";
    }

    @Override
    public Map<String, String> variables(ClientProtocol.Target target) {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put(
                "CONSUL_HTTP_ADDR",
                url(target.addresses().getFirst(), target.tls().isPresent()));
        target.login().ifPresent(login -> variables.put("CONSUL_HTTP_TOKEN", login.token()));
        target.tls().ifPresent(tls -> {
            variables.put("CONSUL_CACERT", tls.authorities().toAbsolutePath().toString());
            Optional.ofNullable(tls.certificate())
                    .ifPresent(file -> variables.put(
                            "CONSUL_CLIENT_CERT", file.toAbsolutePath().toString()));
            Optional.ofNullable(tls.key())
                    .ifPresent(file -> variables.put(
                            "CONSUL_CLIENT_KEY", file.toAbsolutePath().toString()));
        });
        return variables;
    }
}
