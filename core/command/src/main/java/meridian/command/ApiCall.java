package meridian.command;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** An operation of a component, with records as its request and response. A {@code Boolean} stands for none. */
public record ApiCall<Q, R>(String component, String name, Class<Q> request, Class<R> response) {
    public static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .setVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE);

    public String operation() {
        return component + "-" + name;
    }

    public R send(ClusterConnection cluster, Q body) {
        try {
            return JSON.convertValue(cluster.run(operation(), JSON.valueToTree(body)), response);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
                throw new Failure(
                        Text.printableLines(String.valueOf(e.getStatus().getDescription())), e);
            }
            throw e;
        }
    }
}
