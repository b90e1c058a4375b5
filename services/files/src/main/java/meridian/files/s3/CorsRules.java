package meridian.files.s3;

import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.files.meta.Bucket;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** A bucket's CORS rules. */
final class CorsRules {
    private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";

    private CorsRules() {}

    static void apply(Bucket bucket, S3Request request) {
        Optional<String> rules = bucket.setting("cors");
        if (rules.isEmpty()) {
            return;
        }
        request.response().set("Vary", "Origin, Access-Control-Request-Method, Access-Control-Request-Headers");
        String method = request.header("access-control-request-method").orElse(request.method);
        String headers = request.header("access-control-request-headers").orElse("");
        request.header("origin")
                .ifPresent(origin -> Xml.parse(rules.get()).all("CORSRule").stream()
                        .filter(rule -> allows(rule, "AllowedOrigin", origin)
                                && allows(rule, "AllowedMethod", method)
                                && Stream.of(headers.split(",", -1))
                                        .allMatch(
                                                each -> each.isBlank() || allows(rule, "AllowedHeader", each.strip())))
                        .findFirst()
                        .ifPresent(rule -> request.response()
                                .set(ALLOW_ORIGIN, rule.texts("AllowedOrigin").contains("*") ? "*" : origin)
                                .set("Access-Control-Allow-Methods", String.join(", ", rule.texts("AllowedMethod")))
                                .set("Access-Control-Allow-Headers", headers)
                                .set("Access-Control-Expose-Headers", rule.texts("ExposeHeader"))
                                .set("Access-Control-Max-Age", rule.texts("MaxAgeSeconds"))));
    }

    static void preflight(S3Request request) throws IOException {
        S3Error.AccessDenied.unless(
                request.response().contains(ALLOW_ORIGIN), "No CORS rule of the bucket allows this.");
        request.respond(200);
    }

    private static boolean allows(Xml rule, String what, String value) {
        return rule.texts(what).stream()
                .anyMatch(pattern -> matches(pattern.toLowerCase(Locale.ROOT), value.toLowerCase(Locale.ROOT)));
    }

    /** The first asterisk is a wildcard. */
    static boolean matches(String pattern, String value) {
        String[] ends = pattern.split("\\*", 2);
        return ends.length == 1
                ? pattern.equals(value)
                : value.startsWith(ends[0]) && value.substring(ends[0].length()).endsWith(ends[1]);
    }
}
