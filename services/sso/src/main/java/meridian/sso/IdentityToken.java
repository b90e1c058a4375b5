package meridian.sso;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import java.text.ParseException;
import java.util.Date;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Clock;
import meridian.server.Json;
import meridian.server.JwtTimes;

/** A JWT that has been parsed, but not verified: a person's ID token, or the identity token of a workload. */
record IdentityToken(SignedJWT jwt, JWTClaimsSet unverified) {
    private static final int LENGTH_MAX = 32 << 10;

    /** HMAC is missing on purpose: its secret would be the public key. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Stream.concat(
                    JWSAlgorithm.Family.RSA.stream(), JWSAlgorithm.Family.EC.stream())
            .collect(Collectors.toSet());

    static IdentityToken parse(String text) {
        Failures.denyUnless(text.length() <= LENGTH_MAX, "The identity token is too long.");
        try {
            SignedJWT jwt = SignedJWT.parse(text.strip());
            return new IdentityToken(jwt, jwt.getJWTClaimsSet());
        } catch (ParseException | RuntimeException _) {
            // Nimbus reports some malformed headers with unchecked exceptions.
            throw Failures.denied("The identity token is not a signed JWT.");
        }
    }

    boolean isForWorkloadsOf(ProviderSpec provider) {
        return !provider.audience().isEmpty()
                && provider.issuer().equals(unverified.getIssuer())
                && unverified.getAudience().contains(provider.audience());
    }

    /** Providers name the client in different claims. Without {@code azp}, the audience of an ID token is its client. */
    boolean isForPeopleOf(ProviderSpec provider) {
        return provider.servesPeople()
                && provider.issuer().equals(unverified.getIssuer())
                && ((unverified.getClaim("azp") == null
                                && unverified.getAudience().contains(provider.clientId()))
                        || Stream.of("azp", "client_id", "cid", "appid")
                                .map(unverified::getClaim)
                                .anyMatch(provider.clientId()::equals));
    }

    boolean hasKeyIn(JWKSet keys) {
        String id = jwt.getHeader().getKeyID();
        return id == null || keys.getKeyByKeyId(id) != null;
    }

    /** Checks the signature, the issuer, the audience and the times, for which the clocks may differ by a minute. Returns the claims. */
    @SuppressWarnings("JavaUtilDate") // Nimbus uses it.
    Map<String, Object> verify(JWKSet keys, String issuer, String audience, Clock clock) {
        // The parsed claims would not do: their times have already overflowed.
        Failures.denyUnless(
                JwtTimes.areInRange(Json.tree(jwt.getPayload().toJSONObject())),
                "The identity token has a time that is out of range.");
        DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, new ImmutableJWKSet<>(keys)));
        processor.setJWTClaimsSetVerifier(
                new DefaultJWTClaimsVerifier<>(
                        audience, new JWTClaimsSet.Builder().issuer(issuer).build(), null) {
                    @Override
                    protected Date currentTime() {
                        return new Date(clock.unixMillis());
                    }
                });
        try {
            JWTClaimsSet claims = processor.process(jwt, null);
            Failures.denyUnless(
                    claims.getSubject() != null && !claims.getSubject().isEmpty() && claims.getExpirationTime() != null,
                    "The identity token lacks the claim sub or exp.");
            return claims.toJSONObject();
        } catch (BadJOSEException | JOSEException e) {
            throw Failures.denied("The identity token is invalid: " + e.getMessage());
        }
    }
}
