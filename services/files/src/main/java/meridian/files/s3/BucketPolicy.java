package meridian.files.s3;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.files.meta.Bucket;
import meridian.s3.S3Error;
import meridian.server.Json;

/** A bucket policy. It only grants actions on objects to all clients, which roles cannot express. */
final class BucketPolicy {
    private static final String USE_ROLES = " Use roles instead: meridian role grant --on files.";
    private static final Set<String> FIELDS = Set.of("Sid", "Effect", "Principal", "Action", "Resource", "Condition");

    private static final int CACHED_CHARACTERS_MAX = 1 << 20;
    private static final LoadingCache<Source, BucketPolicy> PARSED = Caffeine.newBuilder()
            .maximumWeight(CACHED_CHARACTERS_MAX)
            .<Source, BucketPolicy>weigher((source, _) -> source.document.length())
            .executor(Runnable::run)
            .build(source -> parse(source.bucket, source.document));

    private final List<Statement> statements;

    private record Source(String bucket, String document) {}

    /** The actions that a policy can allow, named as in AWS. */
    enum Action {
        GetBucketLocation(false),
        ListBucket(false),
        ListBucketVersions(false),
        ListBucketMultipartUploads(false),
        GetObject(true),
        GetObjectVersion(true),
        PutObject(true),
        DeleteObject(true),
        DeleteObjectVersion(true),
        AbortMultipartUpload(true),
        ListMultipartUploadParts(true);

        private final boolean onObject;

        Action(boolean onObject) {
            this.onObject = onObject;
        }

        /** @param id of a version; empty for the newest */
        Action forVersion(String id) {
            return id.isEmpty()
                    ? this
                    : switch (this) {
                        case GetObject -> GetObjectVersion;
                        case DeleteObject -> DeleteObjectVersion;
                        default -> this;
                    };
        }
    }

    /**
     * @param resources patterns of {@code bucket} or {@code bucket/key}
     * @param prefixes conditions on the prefix of a list request, all of which must hold
     */
    private record Statement(Set<Action> actions, List<String> resources, List<Predicate<String>> prefixes) {}

    private BucketPolicy(String bucket, String document) {
        statements = oneOrMany(json(document).path("Statement"))
                .map(statement -> statement(bucket, statement))
                .toList();
    }

    /** @throws S3Error.Raised if it is malformed, or has anything that would not be enforced */
    static BucketPolicy parse(String bucket, String document) {
        return new BucketPolicy(bucket, document);
    }

    /** @param prefix of a list request */
    static boolean allows(Bucket bucket, Action action, String key, String prefix) {
        String resource = action.onObject ? bucket.name() + "/" + key : bucket.name();
        return statements(bucket)
                .anyMatch(statement -> statement.actions.contains(action)
                        && statement.resources.stream().anyMatch(pattern -> matches(pattern, resource))
                        && statement.prefixes.stream().allMatch(holds -> !action.onObject && holds.test(prefix)));
    }

    /** Whether it allows the action on any resource. */
    static boolean allowsAny(Bucket bucket, Action action) {
        return statements(bucket).anyMatch(statement -> statement.actions.contains(action));
    }

    private static Stream<Statement> statements(Bucket bucket) {
        return bucket.setting("policy").stream()
                .flatMap(document -> PARSED.get(new Source(bucket.name(), document)).statements.stream());
    }

    boolean isEmpty() {
        return statements.isEmpty();
    }

    private static Statement statement(String bucket, JsonNode statement) {
        S3Error.MalformedPolicy.unless(
                Stream.of("Effect", "Principal", "Action", "Resource").allMatch(statement::has),
                "A statement needs Effect, Principal, Action and Resource.");
        statement
                .fieldNames()
                .forEachRemaining(
                        name -> S3Error.NotImplemented.unless(FIELDS.contains(name), name + " is not implemented."));
        JsonNode principal = statement.path("Principal");
        S3Error.NotImplemented.unless(
                statement.path("Effect").asText().equals("Allow")
                        && texts(principal.isObject() ? principal.path("AWS") : principal)
                                .equals(List.of("*")),
                "A policy can only allow actions to the principal *." + USE_ROLES);
        return new Statement(
                texts(statement.path("Action")).stream()
                        .flatMap(BucketPolicy::actions)
                        .collect(Collectors.toSet()),
                texts(statement.path("Resource")).stream()
                        .map(arn -> resource(bucket, arn))
                        .toList(),
                statement.has("Condition") ? prefixes(statement.path("Condition")) : List.of());
    }

    private static Stream<Action> actions(String pattern) {
        List<Action> matching = Stream.of(Action.values())
                .filter(each -> matches(pattern.toLowerCase(Locale.ROOT), ("s3:" + each).toLowerCase(Locale.ROOT)))
                .toList();
        S3Error.NotImplemented.unless(!matching.isEmpty(), "A policy cannot allow " + pattern + "." + USE_ROLES);
        return matching.stream();
    }

    private static String resource(String bucket, String arn) {
        String own = "arn:aws:s3:::" + bucket;
        S3Error.MalformedPolicy.unless(
                arn.equals(own) || arn.startsWith(own + "/"),
                "A resource must be " + own + " or begin with " + own + "/.");
        S3Error.NotImplemented.unless(!arn.contains("${"), "Policy variables are not implemented.");
        return arn.substring(own.length() - bucket.length());
    }

    private static List<Predicate<String>> prefixes(JsonNode conditions) {
        String only = "Only the conditions StringEquals and StringLike on s3:prefix are implemented.";
        S3Error.NotImplemented.unless(conditions.isObject() && !conditions.isEmpty(), only);
        return conditions
                .propertyStream()
                .<Predicate<String>>map(condition -> {
                    S3Error.NotImplemented.unless(
                            condition.getValue().size() == 1
                                    && condition.getValue().has("s3:prefix"),
                            only);
                    List<String> values = texts(condition.getValue().path("s3:prefix"));
                    return switch (condition.getKey()) {
                        case "StringEquals" -> values::contains;
                        case "StringLike" -> prefix -> values.stream().anyMatch(pattern -> matches(pattern, prefix));
                        default -> throw S3Error.NotImplemented.because(only);
                    };
                })
                .toList();
    }

    /** With the wildcards {@code *} and {@code ?}. It backtracks only to the last asterisk, so its time is bounded. */
    private static boolean matches(String pattern, String text) {
        int next = 0;
        int asterisk = -1;
        int retry = 0;
        int at = 0;
        while (at < text.length()) {
            if (next < pattern.length() && pattern.charAt(next) == '*') {
                asterisk = next++;
                retry = at;
            } else if (next < pattern.length()
                    && (pattern.charAt(next) == '?' || pattern.charAt(next) == text.charAt(at))) {
                next++;
                at++;
            } else if (asterisk >= 0) {
                next = asterisk + 1;
                at = ++retry;
            } else {
                return false;
            }
        }
        return pattern.chars().skip(next).allMatch(each -> each == '*');
    }

    private static List<String> texts(JsonNode node) {
        return oneOrMany(node).map(JsonNode::asText).toList();
    }

    private static Stream<JsonNode> oneOrMany(JsonNode node) {
        return node.isArray() ? node.valueStream() : Stream.of(node);
    }

    static JsonNode json(String policy) {
        try {
            return Json.read(policy);
        } catch (JsonProcessingException _) {
            throw S3Error.MalformedPolicy.because("The policy is not JSON.");
        }
    }
}
