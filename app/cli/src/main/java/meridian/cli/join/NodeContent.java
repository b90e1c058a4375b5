package meridian.cli.join;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.api.Api;
import meridian.api.Item;
import meridian.api.ResourceClient;
import meridian.api.ResourceKind;
import meridian.command.ApiFailure;
import meridian.command.ClusterConnection;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.NodeReport;
import meridian.node.access.UserKind;
import meridian.node.application.ApplicationApi;
import meridian.server.Refusal;

/** Finds out whether anyone has used a single node. */
final class NodeContent {
    private NodeContent() {}

    /** Returns what it has, in words; nothing if it is as new. It starts no component. */
    static Optional<String> find(ClusterConnection node, List<Component<?>> components) {
        if (requiresLogin(node) || !firstOf(UserKind.KIND, node).isEmpty()) {
            return Optional.of("users");
        }
        if (ApplicationApi.LIST.send(node).length > 0) {
            return Optional.of("applications");
        }
        ByteString all = ByteString.copyFrom(new byte[1]);
        RangeRequest anyKey = RangeRequest.newBuilder()
                .setKey(all)
                .setRangeEnd(all)
                .setLimit(1)
                .build();
        if (node.keys().range(anyKey).getKvsCount() > 0) {
            return Optional.of("keys");
        }
        Map<String, ComponentStatus> statuses = ComponentStatus.allOf(
                NodeReport.OF_CLUSTER.send(node).path("nodes").path(0));
        for (Component<?> component : components) {
            ComponentStatus status = statuses.get(component.name());
            if (!component.ports().isEmpty()) {
                // These start at their first use, and from then on with the node.
                if (status != null && status.state().compareTo(ComponentStatus.State.IDLE) > 0) {
                    return Optional.of("data in " + component.name());
                }
                continue;
            }
            for (ResourceKind<?, ?> kind : component.resources()) {
                if (kind.content() == ResourceKind.Content.RELEASE) {
                    continue;
                }
                for (Item<?> item : firstOf(kind, node)) {
                    if (!item.name().equals("default")) {
                        return Optional.of(kind.plural());
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static boolean requiresLogin(ClusterConnection node) {
        try {
            return !Api.CURRENT_USER.send(node).isEmpty();
        } catch (ApiFailure e) {
            if (e.is(Refusal.Code.UNAUTHENTICATED)) {
                return true;
            }
            throw e;
        }
    }

    /** A component that is disabled has no list. */
    private static <T> List<Item<T>> firstOf(ResourceKind<?, T> kind, ClusterConnection node) {
        try {
            return new ResourceClient<>(kind, node).list("", 2);
        } catch (ApiFailure e) {
            if (e.is(Refusal.Code.NOT_FOUND)) {
                return List.of();
            }
            throw e;
        }
    }
}
