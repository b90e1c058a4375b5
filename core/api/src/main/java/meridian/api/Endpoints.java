package meridian.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.access.Authorizer;
import meridian.command.ApiCall;
import meridian.server.AdminRequest;
import meridian.server.Json;
import meridian.server.Refusal;

/** Adds the handlers of {@link ApiCall}s to the {@link Api}, for one group of users. */
public final class Endpoints {
    private final Api api;
    private final ApiContext node;
    private final Function<Authorizer, Optional<String>> denial;
    private final boolean checksAll;

    /** Answers a call, and may block. The user receives the message of any exception, and the code of a {@link Refusal}. */
    public interface Handler<Q, R> {
        R handle(Request request, Q body) throws InterruptedException, ExecutionException;
    }

    /** A change that a request may make, and what the audit log says it concerns. */
    public record Write<R>(String auditTarget, Supplier<R> change) {}

    /** @param checksAll whether the denial also applies to requests that are no more than a name */
    Endpoints(Api api, ApiContext node, Function<Authorizer, Optional<String>> denial, boolean checksAll) {
        this.api = api;
        this.node = node;
        this.denial = denial;
        this.checksAll = checksAll;
    }

    /** Adds a handler that changes something. It is called like that of {@link #read}, and its success is audited. */
    public <Q, R> void audited(ApiCall<Q, R> call, Handler<Q, R> handler) {
        read(call, (request, body) -> {
            R response = handler.handle(request, body);
            request.auditSuccess();
            return response;
        });
    }

    /**
     * Adds a change that the audit log describes in its own words, with its outcome. The handler is called like that of {@link #read}. It checks the request, and returns the change without making it.
     */
    public <Q, R> void write(ApiCall<Q, R> call, String action, Handler<Q, Write<R>> handler) {
        add(
                call,
                (request, body) -> {
                    Write<R> write = handler.handle(request, body);
                    return request.audited(action, write.auditTarget, write.change);
                },
                node::catchUp);
    }

    /** Adds a handler that sees all acknowledged changes of the system state. */
    public <Q, R> void read(ApiCall<Q, R> call, Handler<Q, R> handler) {
        add(call, handler, node::catchUp);
    }

    /** Adds a handler that needs no leader. */
    public <Q, R> void local(ApiCall<Q, R> call, Handler<Q, R> handler) {
        add(call, handler, () -> {});
    }

    private <Q, R> void add(ApiCall<Q, R> call, Handler<Q, R> handler, Runnable first) {
        api.add(call, (request, name, http) -> {
            first.run();
            if (checksAll || !call.fields().isEmpty()) {
                request.require(name, denial.apply(request.user()));
            }
            return handler.handle(
                    request, call.request() == String.class ? call.request().cast(name) : parse(call, name, http));
        });
    }

    private static <Q> Q parse(ApiCall<Q, ?> call, String name, AdminRequest http) {
        ObjectNode fields = call.fields().isEmpty() ? Json.object() : RequestBody.parse(http.body());
        if (call.method().equals("GET")) {
            call.fields()
                    .forEach(field ->
                            http.parameter(field.getName()).ifPresent(value -> fields.put(field.getName(), value)));
        }
        return RequestBody.convert(call.isNamed() ? fields.put("name", name) : fields, call.request());
    }
}
