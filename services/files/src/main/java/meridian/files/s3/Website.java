package meridian.files.s3;

import java.util.stream.Stream;
import meridian.files.meta.Bucket;
import meridian.s3.ObjectName;
import meridian.s3.Xml;

/** A bucket's website configuration: unsigned requests for a folder get its index document. */
final class Website {
    private Website() {}

    /** The object that a download request is for. */
    static ObjectName page(Bucket bucket, S3Request request) {
        String key = request.name.key();
        return request.isAnonymous() && (key.isEmpty() || key.endsWith("/"))
                ? request.name.with(
                        key + bucket.setting("website").map(Website::index).orElse(""))
                : request.name;
    }

    /** Whether a request for the bucket itself is for the index document, and not for a listing. */
    static boolean isHomePage(Bucket bucket, S3Request request) {
        return request.isAnonymous()
                && bucket.setting("website").isPresent()
                && Stream.of("list-type", "prefix", "delimiter", "marker").noneMatch(request.query::containsKey);
    }

    static String index(String website) {
        return Xml.parse(website).only("IndexDocument").at("IndexDocument").text("Suffix");
    }
}
