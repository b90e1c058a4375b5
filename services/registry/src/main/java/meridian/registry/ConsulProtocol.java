package meridian.registry;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.access.Caller;
import meridian.component.ClientProtocol;
import meridian.component.NodeContext;
import meridian.registry.lookup.Registry;
import meridian.registry.write.KvCommand;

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

    @Override
    public Map<String, String> springProperties(ClientProtocol.Target target) {
        Map<String, String> properties = new TreeMap<>();
        properties.put("spring.cloud.consul.host", target.addresses().getFirst().host());
        properties.put(
                "spring.cloud.consul.port",
                Integer.toString(target.addresses().getFirst().port()));
        target.tls().ifPresent(_ -> properties.put("spring.cloud.consul.scheme", "https"));
        // Its default is the machine's name, which other machines may not resolve.
        target.instance()
                .ifPresent(instance -> properties.put("spring.cloud.consul.discovery.hostname", instance.host()));
        target.login().ifPresent(login -> {
            properties.put("spring.cloud.consul.config.acl-token", login.token());
            properties.put("spring.cloud.consul.discovery.acl-token", login.token());
            // Its default is a check that connects to the application, for which the user would need a grant on
            // check-target.
            properties.put("spring.cloud.consul.discovery.heartbeat.enabled", "true");
        });
        return properties;
    }

    /** The services stay registered, since an application registers only at its start. */
    @Override
    public void reset(NodeContext node) {
        Registry registry = node.services().use(Registry.class);
        KvCommand deleteAll = new KvCommand(
                KvCommand.Verb.DELETE_TREE, registry.topology().self().datacenter(), "", "", 0, 0, "");
        registry.writer().write(Caller.NODE, List.of(deleteAll)).join().orThrow();
    }
}
