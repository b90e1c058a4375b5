package meridian.zookeeper;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.base.Address;
import meridian.component.ClientProtocol;
import meridian.component.NodeContext;

/** How ZooKeeper's clients find the ensemble. */
final class ZooKeeperProtocol implements ClientProtocol {
    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public String url(Address address, boolean tls) {
        return address.toString();
    }

    @Override
    public void reset(NodeContext node) throws InterruptedException {
        node.services().use(ZkOperations.class).deleteAll();
    }

    /** Few programs need it, and it is a process of its own. */
    @Override
    public boolean isLazyInDev() {
        return true;
    }

    @Override
    public Map<String, String> variables(Target target) {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put("ZK_HOST", String.join(",", hosts(target)));
        target.login().ifPresent(login -> variables.put("ZK_DIGEST", login.user() + ":" + login.token()));
        return variables;
    }

    /** Makes it the registry of Dubbo, which keeps all its znodes below the one of its group. */
    @Override
    public Map<String, String> springProperties(Target target) {
        Map<String, String> properties = new TreeMap<>();
        if (hasOwnRegistry(target)) {
            return properties;
        }
        List<String> hosts = hosts(target);
        String others = String.join(",", hosts.subList(1, hosts.size()));
        properties.put(
                "dubbo.registry.address",
                "zookeeper://" + hosts.getFirst() + (others.isEmpty() ? "" : "?backup=" + others));
        target.application().ifPresent(application -> properties.put("dubbo.registry.group", application));
        target.login().ifPresent(login -> {
            properties.put("dubbo.registry.username", login.user());
            properties.put("dubbo.registry.password", login.token());
        });
        return properties;
    }

    /** ZooKeeper's Java client supports TLS only with Netty. It trusts the same authorities as its JVM. */
    @Override
    public Map<String, String> systemProperties(Target target) {
        Map<String, String> properties = new TreeMap<>();
        if (target.tls().isPresent() && !hasOwnRegistry(target)) {
            properties.put("zookeeper.client.secure", "true");
            properties.put("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        }
        return properties;
    }

    /** Dubbo would send the token to that registry too. */
    private static boolean hasOwnRegistry(Target target) {
        return target.instance().isPresent()
                && target.instance().get().variables().containsKey("DUBBO_REGISTRY_ADDRESS");
    }

    private static List<String> hosts(Target target) {
        return target.addresses().stream().map(Address::toString).toList();
    }
}
