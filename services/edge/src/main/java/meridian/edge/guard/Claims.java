package meridian.edge.guard;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.edge.guard.JwtConfig.ClaimRule;
import meridian.server.JwtTimes;

/** JWT claims (RFC 7519, 4). */
record Claims(JsonNode all) {
    private static final double MILLIS = 1e3;

    /** Longer than any configuration lives; prevents overflow. */
    private static final double SECONDS_MAX = Duration.ofDays(365).toSeconds();

    /** The error message for the client, or empty if the token is valid. */
    Optional<String> problem(JwtConfig config, long unixMillis) {
        double now = unixMillis / MILLIS;
        double leeway = config.leeway().toMillis() / MILLIS;
        if (!all.path("exp").isNumber()) {
            return Optional.of("The token has no expiry.");
        }
        if (!JwtTimes.areInRange(all)) {
            return Optional.of("The token has a time that is out of range.");
        }
        if (now >= all.path("exp").asDouble() + leeway) {
            return Optional.of("The token has expired.");
        }
        if (all.has("nbf")
                && !(all.path("nbf").isNumber() && now >= all.path("nbf").asDouble() - leeway)) {
            return Optional.of("The token is not valid yet.");
        }
        if (!config.issuers().isEmpty()
                && !config.issuers().contains(all.path("iss").asText())) {
            return Optional.of("The token's issuer is not trusted.");
        }
        if (!config.audiences().isEmpty() && texts("aud").stream().noneMatch(config.audiences()::contains)) {
            return Optional.of("The token is for another service.");
        }
        return Optional.empty();
    }

    Duration left(JwtConfig config, long unixMillis) {
        double seconds = all.path("exp").asDouble() - unixMillis / MILLIS;
        return Duration.ofMillis((long) (Math.min(seconds, SECONDS_MAX) * MILLIS))
                .plus(config.leeway());
    }

    boolean meet(List<ClaimRule> rules) {
        return rules.stream().allMatch(this::meets);
    }

    private boolean meets(ClaimRule rule) {
        return rule.values().isEmpty()
                ? all.hasNonNull(rule.name())
                : texts(rule.name()).stream().anyMatch(rule.values()::contains);
    }

    /** The values of a list, or a single value. Only a scope is space-separated (RFC 8693, 4.2). */
    private List<String> texts(String name) {
        JsonNode claim = all.path(name);
        if (claim.isArray()) {
            List<String> texts = new ArrayList<>();
            claim.forEach(element -> texts.add(element.asText()));
            return List.copyOf(texts);
        }
        if (claim.isMissingNode()) {
            return List.of();
        }
        return name.equals("scope") ? Arrays.asList(claim.asText().split(" ", -1)) : List.of(claim.asText());
    }

    /** As a header value; empty if the claim is absent. */
    Optional<String> header(String name) {
        JsonNode claim = all.path(name);
        if (claim.isMissingNode() || claim.isNull()) {
            return Optional.empty();
        }
        if (claim.isObject()) {
            return Optional.of(HeaderText.of(claim.toString()));
        }
        if (claim.isArray()) {
            return Optional.of(texts(name).stream().map(HeaderText::of).collect(Collectors.joining(",")));
        }
        return Optional.of(HeaderText.of(claim.asText()));
    }
}
