package meridian.etcd;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.component.ClientProtocol;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import meridian.spaces.OpenSpaces;
import meridian.store.Comparison;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Transaction;

/** How etcd clients find the client port. */
final class EtcdProtocol implements ClientProtocol {
    private static final DevOption KEY = new DevOption("key", "KEY=VALUE", "An etcd key to create.");

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Map<String, String> variables(Target target) {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put(
                "ETCDCTL_ENDPOINTS",
                target.addresses().stream()
                        .map(each -> url(each, target.tls().isPresent()))
                        .collect(Collectors.joining(",")));
        target.login().ifPresent(login -> variables.put("ETCDCTL_USER", login.user() + ":" + login.token()));
        target.tls().ifPresent(tls -> {
            variables.put("ETCDCTL_CACERT", tls.authorities().toAbsolutePath().toString());
            if (tls.certificate() != null && tls.key() != null) {
                variables.put("ETCDCTL_CERT", tls.certificate().toAbsolutePath().toString());
                variables.put("ETCDCTL_KEY", tls.key().toAbsolutePath().toString());
            }
        });
        return variables;
    }

    @Override
    public List<DevOption> devOptions() {
        return List.of(KEY);
    }

    @Override
    public void seed(NodeContext node, Address address, Function<DevOption, List<String>> options) {
        for (String pair : options.apply(KEY)) {
            String[] parts = pair.split("=", 2);
            if (parts.length < 2 || parts[0].isEmpty()) {
                throw new Refusal(INVALID, "--key " + pair + " is not KEY=VALUE.");
            }
            Bytes key = Bytes.utf8(parts[0]);
            Comparison isAbsent = new Comparison(
                    KeyRange.single(key), Comparison.Target.VERSION, Comparison.Relation.EQUAL, 0, Bytes.EMPTY);
            Transaction put =
                    new Transaction(List.of(isAbsent), List.of(Operation.Put.of(key, Bytes.utf8(parts[1]))), List.of());
            Reply<?> reply = node.store().transact(put).join();
            if (!(reply instanceof Reply.Done<?>)) {
                throw new Refusal(REFUSED, "Failed to create key " + parts[0] + ": " + reply);
            }
        }
    }

    @Override
    public void reset(NodeContext node) {
        OpenSpaces spaces = node.services().use(OpenSpaces.class);
        for (String name : spaces.names(node.access().authorizer(Caller.ANONYMOUS))) {
            spaces.find(name).ifPresent(store -> {
                Reply<?> reply = store.transact(Transaction.of(new Operation.Delete(KeyRange.ALL, false)))
                        .join();
                Refusal.unless(
                        reply instanceof Reply.Done<?>, REFUSED, "Failed to delete the keys of " + name + ": " + reply);
            });
        }
    }
}
