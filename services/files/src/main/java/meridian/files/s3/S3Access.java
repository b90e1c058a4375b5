package meridian.files.s3;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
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
import meridian.component.Buckets;
import meridian.component.Callers;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;
import meridian.server.HttpDate;

/**
 * Authentication and role-based authorization of S3 requests. Permissions are on names of the form {@code bucket/key}.
 */
public record S3Access(Users users, Clock clock, UnaryOperator<AccessKey> underMasterKey, DefaultKeys defaultKeys) {
    public static final String KIND = "files";

    /** Write permission of this kind neither replaces nor deletes. */
    public static final String CREATE_KIND = "files-create";

    private static final Duration SKEW_MAX = Duration.ofMinutes(15);
    private static final Pattern AUTHORIZATION =
            Pattern.compile(SigV4.ALGORITHM + " Credential=([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\\w+)");
    private static final Pattern CREDENTIAL = Pattern.compile("([^/]+)/((\\d{8})/[^/]*/s3/aws4_request)");
    private static final Pattern AUTHORIZATION_V2 = Pattern.compile("AWS ([^:]+):(\\S+)");
    private static final String SKEWED = "The clocks differ by more than 15 minutes.";

    /** The cluster's users. */
    public interface Users {
        /** Returns this node's possibly stale view. */
        Access known();

        /** Waits briefly until this node has applied all changes, and returns whether it has. */
        boolean catchUp();
    }

    S3Request.Signed identify(S3Request request) {
        Optional<String> authorization = request.header("authorization");
        if (authorization.isPresent()) {
            Matcher v2 = AUTHORIZATION_V2.matcher(authorization.get());
            return v2.matches()
                    ? identifyV2(request, v2.group(1), v2.group(2))
                    : identifyV4(request, authorization.get());
        }
        if (request.query.containsKey("AWSAccessKeyId")) {
            String expires = request.parameter("Expires");
            S3Error.AccessDenied.unless(
                    S3Request.number(expires) >= clock.unixMillis() / 1000, "The link has expired.");
            return verifyV2(
                    request,
                    request.parameter("AWSAccessKeyId"),
                    request.parameter("Signature"),
                    SigV2.stringsToSign(request, expires));
        }
        return request.query.containsKey("X-Amz-Algorithm") ? identifyPresigned(request) : S3Request.Signed.ANONYMOUS;
    }

    private S3Request.Signed identifyV2(S3Request request, String id, String signature) {
        Optional<String> own = request.header("x-amz-date");
        String date = request.header("date").orElse("");
        Instant time = HttpDate.instant(own.orElse(date))
                .orElseThrow(() -> S3Error.AccessDenied.because("The header Date or x-amz-date is missing."));
        S3Error.RequestTimeTooSkewed.unless(age(time).abs().compareTo(SKEW_MAX) <= 0, SKEWED);
        return verifyV2(request, id, signature, SigV2.stringsToSign(request, own.isPresent() ? "" : date));
    }

    private S3Request.Signed identifyV4(S3Request request, String authorization) {
        Matcher parts = AUTHORIZATION.matcher(authorization);
        S3Error.AuthorizationHeaderMalformed.unless(
                parts.matches(), "Requests must have a signature of version 2 or 4.");
        String time = request.header("x-amz-date").orElse("");
        S3Error.RequestTimeTooSkewed.unless(age(time).abs().compareTo(SKEW_MAX) <= 0, SKEWED);
        String payload = request.header("x-amz-content-sha256")
                .orElseThrow(() -> S3Error.InvalidRequest.because("The header x-amz-content-sha256 is missing."));
        return verify(
                request, parts.group(1), time, parts.group(3), key -> signature(request, key, parts.group(2), payload));
    }

    private S3Request.Signed identifyPresigned(S3Request request) {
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
        return age(SigV4.TIME.parse(time, Instant::from));
    }

    private Duration age(Instant time) {
        return Duration.between(time, Instant.ofEpochMilli(clock.unixMillis()));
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
        Credential known = credential(request, parts.group(1));
        SigV4 key = new SigV4(known.secret, time, parts.group(2));
        SigV4.require(expected.apply(key), signature);
        request.exchange.trust();
        return new S3Request.Signed(known.caller, Optional.of(key), signature);
    }

    /** @param texts one of them must have this signature */
    S3Request.Signed verifyV2(S3Request request, String id, String signature, List<String> texts) {
        Credential known = credential(request, id);
        SigV4.requireAny(
                texts.stream().map(text -> SigV2.sign(known.secret, text)).toList(), signature);
        request.exchange.trust();
        return new S3Request.Signed(known.caller, Optional.empty(), signature);
    }

    private record Credential(Caller caller, String secret) {}

    private Credential credential(S3Request request, String id) {
        return defaultKeys
                .secret(id, request)
                .filter(_ -> !users.known().enabled())
                .map(secret -> new Credential(Caller.ANONYMOUS, secret))
                .orElseGet(() -> {
                    Access.Token token = token(id);
                    return new Credential(
                            new Caller.Token(token.content().user(), id),
                            underMasterKey.apply(AccessKey.of(token)).secret());
                });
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
            S3Error.ServiceUnavailable.unless(users.catchUp(), Callers.NOT_CHECKED);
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
        return mayAll(authorizer(caller), action, prefix);
    }

    public static boolean mayAll(Authorizer user, Permission.Action action, ObjectName prefix) {
        return may(user, action, prefix, KeyRange.prefix(Bytes.utf8(prefix.toString())));
    }

    private static boolean may(Authorizer user, Permission.Action action, ObjectName name, KeyRange names) {
        String kind = kindOf(name);
        return (kind.equals(KIND) || action == Permission.Action.READ
                        ? user.use(kind, action, names)
                        : user.useProtected(kind, action, names))
                .isEmpty();
    }

    public static boolean mayRead(Authorizer user, String bucket) {
        return mayAll(user, Permission.Action.READ, new ObjectName(bucket, ""));
    }

    public boolean may(Caller caller, Permission.Action action, ObjectName name) {
        return may(authorizer(caller), action, name, KeyRange.single(Bytes.utf8(name.toString())));
    }

    boolean mayCreate(Caller caller, ObjectName name) {
        return kindOf(name).equals(KIND)
                && authorizer(caller)
                        .use(CREATE_KIND, Permission.Action.WRITE, Bytes.utf8(name.toString()))
                        .isEmpty();
    }

    /** Workers deserialize their checkpoints, so permission to write those would be permission to run code. */
    private static String kindOf(ObjectName name) {
        return name.bucket().equals(Buckets.SYSTEM) ? Buckets.SYSTEM_KIND : KIND;
    }

    /** Write permission is not enough, or its holder could read any object by making it public. */
    void requireMayPublish(Caller caller, ObjectName name) {
        S3Error.AccessDenied.unless(
                may(caller, Permission.Action.ADMIN, name), "The ACL public-read needs admin permission.");
    }

    public static void require(boolean allowed) {
        S3Error.AccessDenied.unless(allowed, "Access Denied");
    }
}
