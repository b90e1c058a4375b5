package meridian.files.s3;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.access.Access;
import meridian.access.AccessKey;
import meridian.access.ApiTokens;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.KeyRange;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;

/**
 * Authentication and role-based authorization of S3 requests. Permissions are on names of the form {@code bucket/key}.
 */
public record S3Access(Users users, Clock clock, UnaryOperator<AccessKey> underMasterKey) {
    public static final String KIND = "files";

    private static final Duration SKEW_MAX = Duration.ofMinutes(15);
    private static final Pattern AUTHORIZATION =
            Pattern.compile(SigV4.ALGORITHM + " Credential=([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\\w+)");
    private static final Pattern CREDENTIAL = Pattern.compile("([^/]+)/((\\d{8})/[^/]*/s3/aws4_request)");
    private static final String ONLY_V4 = "Requests must be signed with Signature Version 4 (s3v4).";

    /** The cluster's users. */
    public interface Users {
        /** This node's possibly stale view. */
        Access known();

        /** Waits briefly until this node has applied all changes. */
        void catchUp();
    }

    S3Request.Signed identify(S3Request request) {
        Optional<String> authorization = request.header("authorization");
        if (authorization.isPresent()) {
            Matcher parts = AUTHORIZATION.matcher(authorization.get());
            S3Error.AuthorizationHeaderMalformed.unless(parts.matches(), ONLY_V4);
            String time = request.header("x-amz-date").orElse("");
            S3Error.RequestTimeTooSkewed.unless(
                    age(time).abs().compareTo(SKEW_MAX) <= 0, "The clocks differ by more than 15 minutes.");
            String payload = request.header("x-amz-content-sha256")
                    .orElseThrow(() -> S3Error.InvalidRequest.because("The header x-amz-content-sha256 is missing."));
            return verify(
                    request,
                    parts.group(1),
                    time,
                    parts.group(3),
                    key -> signature(request, key, parts.group(2), payload));
        }
        S3Error.InvalidRequest.unless(!request.query.containsKey("AWSAccessKeyId"), ONLY_V4);
        if (!request.query.containsKey("X-Amz-Algorithm")) {
            return S3Request.Signed.ANONYMOUS;
        }
        String time = request.parameter("X-Amz-Date");
        Duration expires = Duration.ofSeconds(S3Request.number(request.parameter("X-Amz-Expires")));
        S3Error.AccessDenied.unless(
                expires.compareTo(SigV4.EXPIRES_MAX) <= 0
                        && age(time).compareTo(expires) <= 0
                        && age(time).plus(SKEW_MAX).isPositive(),
                "The link has expired, or would last more than a week.");
        return verify(
                request,
                request.parameter("X-Amz-Credential"),
                time,
                request.parameter("X-Amz-Signature"),
                key -> signature(request, key, request.parameter("X-Amz-SignedHeaders"), SigV4.UNSIGNED));
    }

    private Duration age(String time) {
        return Duration.between(SigV4.TIME.parse(time, Instant::from), Instant.ofEpochMilli(clock.unixMillis()));
    }

    private static String signature(S3Request request, SigV4 key, String names, String payload) {
        SortedMap<String, String> signed = new TreeMap<>();
        for (String name : names.split(";", -1)) {
            signed.put(name, request.header(name).orElse(""));
        }
        S3Error.AccessDenied.unless(
                signed.containsKey("host")
                        && request.exchange.head().headers().names().stream()
                                .map(name -> name.toLowerCase(Locale.ROOT))
                                .allMatch(name -> !name.startsWith("x-amz-")
                                        || name.equals("x-amz-content-sha256")
                                        || signed.containsKey(name)),
                "The host and all x-amz- headers have to be signed.");
        return key.ofRequest(request.method, request.path, request.query, signed, payload);
    }

    S3Request.Signed verify(
            S3Request request, String credential, String time, String signature, Function<SigV4, String> expected) {
        Matcher parts = CREDENTIAL.matcher(credential);
        S3Error.AuthorizationHeaderMalformed.unless(
                parts.matches() && time.startsWith(parts.group(3)),
                "The credential is not KEY/DATE/REGION/s3/aws4_request.");
        String id = parts.group(1);
        boolean open = id.equals(AccessKey.OPEN.id()) && !users.known().enabled() && request.isLocal();
        Optional<Access.Token> token = open ? Optional.empty() : Optional.of(token(id));
        SigV4 key = new SigV4(
                token.map(AccessKey::of)
                        .map(underMasterKey)
                        .orElse(AccessKey.OPEN)
                        .secret(),
                time,
                parts.group(2));
        SigV4.require(expected.apply(key), signature);
        request.exchange.trust();
        return new S3Request.Signed(
                token.<Caller>map(each -> new Caller.Token(each.content().user(), id))
                        .orElse(Caller.ANONYMOUS),
                Optional.of(key),
                signature);
    }

    /** Exchanges a token for the secret of its access key. The state holds only the token's hash. */
    void exchange(S3Request request) throws IOException {
        AccessKey shown = request.header(S3Client.TOKEN_HEADER)
                .filter(ApiTokens::isSpelledLikeOne)
                .map(AccessKey::of)
                .orElseThrow(
                        () -> S3Error.AccessDenied.because("The header " + S3Client.TOKEN_HEADER + " holds no token."));
        SigV4.require(AccessKey.of(token(shown.id())).secret(), shown.secret());
        request.respond(new Xml("AccessKey")
                .add("AccessKeyId", shown.id())
                .add("SecretAccessKey", underMasterKey.apply(shown).secret()));
    }

    private Access.Token token(String id) {
        if (users.known().token(id).isEmpty()) {
            users.catchUp();
        }
        return users.known()
                .token(id)
                .filter(token -> !token.content().hasEnded(clock.unixMillis()))
                .orElseThrow(() -> S3Error.InvalidAccessKeyId.because(
                        "There is no such access key: `meridian files key` creates one."));
    }

    public Authorizer authorizer(Caller caller) {
        return Authorizer.at(clock.unixMillis(), users.known(), caller);
    }

    /** For all names with this prefix. */
    public boolean mayAll(Caller caller, Permission.Action action, ObjectName prefix) {
        return authorizer(caller)
                .use(KIND, action, KeyRange.prefix(Bytes.utf8(prefix.toString())))
                .isEmpty();
    }

    public boolean may(Caller caller, Permission.Action action, ObjectName name) {
        return authorizer(caller).use(KIND, action, Bytes.utf8(name.toString())).isEmpty();
    }

    public static void require(boolean allowed) {
        S3Error.AccessDenied.unless(allowed, "Your roles do not allow this.");
    }
}
