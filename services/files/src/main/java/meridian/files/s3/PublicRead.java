package meridian.files.s3;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.stream.Stream;
import meridian.files.meta.Bucket;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** Public read access by bucket policy, which roles cannot express. */
final class PublicRead {
    private static final ObjectMapper JSON = new ObjectMapper();

    private PublicRead() {}

    /** Excludes old versions and response header overrides. */
    static boolean allows(Bucket bucket, S3Request request) {
        String key = page(bucket, request).key();
        return !key.isEmpty()
                && request.query.keySet().stream()
                        .noneMatch(each -> each.equals("versionId") || each.startsWith("response-"))
                && bucket.setting("policy").stream()
                        .flatMap(policy -> patterns(bucket.name(), policy).stream())
                        .anyMatch(pattern -> CorsRules.matches(pattern, key));
    }

    /** Website requests for a folder get its index document. */
    static ObjectName page(Bucket bucket, S3Request request) {
        String key = request.name.key();
        return request.isAnonymous() && (key.isEmpty() || key.endsWith("/"))
                ? request.name.with(
                        key + bucket.setting("website").map(PublicRead::index).orElse(""))
                : request.name;
    }

    static String index(String website) {
        return Xml.parse(website).only("IndexDocument").at("IndexDocument").text("Suffix");
    }

    /** Patterns of the public keys. */
    static List<String> patterns(String bucket, String policy) {
        String arn = "arn:aws:s3:::" + bucket + "/";
        return oneOrMany(json(policy).path("Statement"))
                .flatMap(statement -> {
                    JsonNode principal = statement.path("Principal");
                    S3Error.NotImplemented.unless(
                            statement.size() == (statement.has("Sid") ? 5 : 4)
                                    && is("Allow", statement.path("Effect"))
                                    && is("*", principal.isObject() ? principal.path("AWS") : principal)
                                    && is("s3:GetObject", statement.path("Action")),
                            "A policy can only allow s3:GetObject to *. For all else: meridian role grant --on files.");
                    return oneOrMany(statement.path("Resource")).map(JsonNode::asText);
                })
                .map(resource -> {
                    S3Error.MalformedPolicy.unless(resource.startsWith(arn), "A resource must begin with " + arn);
                    return resource.substring(arn.length());
                })
                .toList();
    }

    private static boolean is(String wanted, JsonNode given) {
        return oneOrMany(given).map(JsonNode::asText).toList().equals(List.of(wanted));
    }

    private static Stream<JsonNode> oneOrMany(JsonNode node) {
        return node.isArray() ? node.valueStream() : Stream.of(node);
    }

    static JsonNode json(String policy) {
        try {
            return JSON.readTree(policy);
        } catch (JsonProcessingException _) {
            throw S3Error.MalformedPolicy.because("The policy is not JSON.");
        }
    }
}
