package meridian.edge.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Content codings, best first. */
public enum Encoding {
    BR(".br"),
    ZSTD(".zst"),
    GZIP(".gz");

    private final String suffix;

    Encoding(String suffix) {
        this.suffix = suffix;
    }

    public String suffix() {
        return suffix;
    }

    /** Its name in headers. */
    public String coding() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The best one that a request accepts. */
    public static Optional<Encoding> preferredBy(HttpHeaders headers) {
        return headers.contains(HttpHeaderNames.ACCEPT_ENCODING)
                ? Stream.of(values())
                        .filter(encoding -> encoding.isWantedBy(headers))
                        .findFirst()
                : Optional.empty();
    }

    /** A star means every coding that is not named (RFC 9110, 12.5.3). */
    public boolean isWantedBy(HttpHeaders headers) {
        boolean others = false;
        for (String header : headers.getAll(HttpHeaderNames.ACCEPT_ENCODING)) {
            for (String element : header.split(",", -1)) {
                String[] parts = element.split(";", -1);
                String coding = parts[0].strip();
                boolean wanted = parts.length < 2 || !isZero(parts[1].strip());
                if (coding.equalsIgnoreCase(coding())) {
                    return wanted;
                }
                others |= coding.equals("*") && wanted;
            }
        }
        return others;
    }

    private static boolean isZero(String quality) {
        return quality.matches("[qQ]\\s*=\\s*0(\\.0*)?");
    }
}
