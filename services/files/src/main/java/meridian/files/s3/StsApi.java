package meridian.files.s3;

import static meridian.server.Refusal.Code.NOT_FOUND;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import meridian.access.AccessKey;
import meridian.access.ApiToken;
import meridian.component.SingleSignOn;
import meridian.s3.S3Error;
import meridian.s3.Xml;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** The one operation of AWS STS that S3's clients need to log in with an identity token: {@code AssumeRoleWithWebIdentity}. */
record StsApi(S3Access access, S3Handler.Cluster cluster) {
    static final String ACTION = "AssumeRoleWithWebIdentity";

    private static final String NAMESPACE = " xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"";
    private static final int BODY_BYTES_MAX = 32 << 10;

    /** The protocol requires one, but the access key alone identifies the token. */
    private static final String SESSION_TOKEN = "meridian";

    /** AWS's clients send the parameters as a form, and some of MinIO's in the query. */
    void assumeRole(S3Request request) throws IOException {
        S3Error.EntityTooLarge.unless(
                request.header("transfer-encoding").isEmpty()
                        && S3Request.number(request.header("content-length").orElse("0")) <= BODY_BYTES_MAX,
                "The request needs a length of at most 32 KiB.");
        Map<String, String> parameters = new HashMap<>(request.query);
        parameters.putAll(S3Request.parameters(request.document()));
        if (!ACTION.equals(parameters.get("Action"))) {
            fail(request, 400, "InvalidAction", "Only " + ACTION + " is implemented.");
        } else if (parameters.keySet().stream().anyMatch(name -> name.startsWith("Policy"))) {
            fail(
                    request,
                    400,
                    "InvalidParameterValue",
                    "Session policies are not supported: the provider's rules choose the roles.");
        } else {
            exchange(request, parameters.getOrDefault("WebIdentityToken", ""));
        }
    }

    private void exchange(S3Request request, String identityToken) throws IOException {
        try {
            SingleSignOn service = cluster.singleSignOn()
                    .orElseThrow(() -> new Refusal(NOT_FOUND, "This node has no single sign-on."));
            request.respond(response(
                    service.exchange(identityToken, request.exchange.from().getHostAddress())));
        } catch (Refusal e) {
            boolean isTemporary = e.code() == Refusal.Code.UNAVAILABLE || e.code() == Refusal.Code.BUSY;
            fail(
                    request,
                    isTemporary ? 503 : 403,
                    isTemporary ? "ServiceUnavailable" : "AccessDenied",
                    Tasks.messageOf(e));
        }
    }

    private Xml response(ApiToken.Issued issued) {
        AccessKey key = access.underMasterKey().apply(AccessKey.of(issued.secret()));
        String user = issued.token().user();
        Xml response = new Xml(ACTION + "Response" + NAMESPACE);
        Xml result = response.child(ACTION + "Result");
        result.child("AssumedRoleUser")
                .add("Arn", "arn:aws:sts::000000000000:assumed-role/meridian/" + user)
                .add("AssumedRoleId", user);
        result.child("Credentials")
                .add("AccessKeyId", key.id())
                .add("SecretAccessKey", key.secret())
                .add("SessionToken", SESSION_TOKEN)
                .add("Expiration", Instant.ofEpochMilli(issued.token().expiresMillis()));
        return response;
    }

    private static void fail(S3Request request, int status, String code, String message) throws IOException {
        Xml response = new Xml("ErrorResponse" + NAMESPACE);
        response.child("Error")
                .add("Type", status < 500 ? "Sender" : "Receiver")
                .add("Code", code)
                .add("Message", message);
        request.response().set("Content-Type", "text/xml");
        request.exchange.respond(status, response.document());
    }
}
