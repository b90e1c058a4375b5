package meridian.files.meta;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/**
 * ETag and checksum of an object or a part.
 *
 * @param etag without quotes
 * @param algorithm of the checksum, such as {@code CRC32}; empty for none
 * @param checksum in Base64, with the suffix {@code -N} for a composite checksum of N parts
 */
public record Digests(String etag, String algorithm, String checksum) {
    static final Digests NONE = new Digests("", "", "");

    public String quotedEtag() {
        return '"' + etag + '"';
    }

    ByteWriter write(ByteWriter out) {
        return out.text(etag).text(algorithm).text(checksum);
    }

    static Digests read(ByteReader in) {
        return new Digests(in.text(), in.text(), in.text());
    }

    /** The checksum's XML element name. */
    public String element() {
        return "Checksum" + algorithm;
    }

    /** {@code COMPOSITE} or {@code FULL_OBJECT}; empty without a checksum. */
    public String checksumType() {
        return algorithm.isEmpty() ? "" : checksum.contains("-") ? "COMPOSITE" : "FULL_OBJECT";
    }
}
