package meridian.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import meridian.server.Json;

/** An operation of a component, with records as its request and response. A {@code Boolean} stands for none. */
public record ApiCall<Q, R>(String component, String name, Class<Q> request, Class<R> response) {

    public String operation() {
        return component + "-" + name;
    }

    public R send(ClusterConnection cluster, Q body) {
        try {
            return Json.MAPPER.convertValue(cluster.run(operation(), Json.tree(body)), response);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
                throw new Failure(
                        Text.printableLines(String.valueOf(e.getStatus().getDescription())), e);
            }
            throw e;
        }
    }
}
