package meridian.kafka;

import meridian.command.ApiCall;

/** The endpoint by which an operator ends the wait for messages that no intact replica has. */
public final class RecoveryApi {
    public static final ApiCall<String, Boolean> ACCEPT_LOSS = ApiCall.named(
            "POST topics/{name}/accept-loss",
            "Gives up a topic's damaged or unreachable messages, and continues with what is left.",
            Boolean.class);

    private RecoveryApi() {}
}
