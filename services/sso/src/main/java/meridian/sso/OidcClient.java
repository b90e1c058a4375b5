package meridian.sso;

import static meridian.server.Refusal.Code.REFUSED;

import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationResponse;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCode;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** The requests of OpenID Connect with which a person logs in, and with which a session is renewed. */
record OidcClient(Provider provider) {
    private static final String OFFLINE = "offline_access";
    private static final List<String> USUAL_SCOPES = List.of("email", "profile", "groups", OFFLINE);

    /** These errors of RFC 6749 and RFC 8628 concern the person. Others, such as a wrong client secret, must not end all sessions at once. */
    private static final Set<String> DENIALS =
            Set.of("invalid_grant", "invalid_request", "access_denied", "expired_token");

    /** @param refreshToken empty if the provider has issued none */
    record Login(Identity identity, String refreshToken) {}

    /** @param login empty until the person has confirmed */
    record DevicePoll(Optional<Login> login, boolean slowDown) {}

    private interface Parser<T> {
        T parse(HTTPResponse response) throws ParseException;
    }

    private ProviderSpec spec() {
        return provider.spec();
    }

    private ClientID client() {
        return new ClientID(spec().clientId());
    }

    private URI endpoint(String field) {
        return provider.endpoint(field)
                .orElseThrow(() -> new Refusal(
                        REFUSED,
                        "The identity provider " + provider.name() + " does not support this login: it has no " + field
                                + "."));
    }

    private Scope scope() {
        Scope scope = new Scope("openid");
        List<String> supported = provider.supported("scopes_supported");
        (spec().scopes().isEmpty()
                        ? USUAL_SCOPES.stream()
                                .filter(each -> supported.isEmpty() || supported.contains(each))
                                .filter(each -> !each.equals(OFFLINE) || !isKeycloak())
                                .toList()
                        : spec().scopes())
                .forEach(scope::add);
        return scope;
    }

    /** Keycloak issues refresh tokens anyway. An offline one would replace the browser's session, and outlast a logout. */
    private boolean isKeycloak() {
        return endpoint("token_endpoint").getPath().endsWith("/protocol/openid-connect/token");
    }

    private boolean hasPkce() {
        return provider.supported("code_challenge_methods_supported").contains(CodeChallengeMethod.S256.getValue());
    }

    private Optional<ClientAuthentication> authentication() {
        List<String> methods = provider.supported("token_endpoint_auth_methods_supported");
        boolean inHeader = methods.isEmpty() || methods.contains("client_secret_basic");
        return Optional.of(spec().clientSecret())
                .filter(secret -> !secret.isEmpty())
                .map(Secret::new)
                .map(secret ->
                        inHeader ? new ClientSecretBasic(client(), secret) : new ClientSecretPost(client(), secret));
    }

    String authorizationUrl(LoginAttempt attempt) {
        AuthenticationRequest.Builder request = new AuthenticationRequest.Builder(
                        ResponseType.CODE, scope(), client(), URI.create(attempt.redirectUri()))
                .endpointURI(endpoint("authorization_endpoint"))
                .state(new State(attempt.state()))
                .nonce(new Nonce(attempt.nonce()))
                .codeChallenge(new CodeVerifier(attempt.verifier()), CodeChallengeMethod.S256);
        if (scope().contains(OFFLINE)) {
            // OpenID Connect Core, section 11, requires this for a refresh token.
            request.customParameter("prompt", "consent");
        }
        spec().parameters().forEach(request::customParameter);
        return request.build().toURI().toString();
    }

    /** Returns a parameter of the provider's redirect, or an empty text. */
    static String parameter(String query, String name) {
        return URLUtils.parseParameters(query).getOrDefault(name, List.of("")).getFirst();
    }

    /** Redeems the code in the query of the provider's redirect. */
    Login complete(LoginAttempt attempt, String query) {
        Failures.denyUnless(
                parameter(query, "state").equals(attempt.state()),
                "The provider's response lacks the state of this login: try again.");
        Failures.denyUnless(
                List.of("", spec().issuer()).contains(parameter(query, "iss")),
                "The response comes from another issuer.");
        String code = parameter(query, "code");
        Failures.denyUnless(
                !code.isBlank(),
                "The provider has refused the login: " + parameter(query, "error") + " "
                        + parameter(query, "error_description"));
        OIDCTokens tokens = tokensOf(request(new AuthorizationCodeGrant(
                new AuthorizationCode(code), URI.create(attempt.redirectUri()), new CodeVerifier(attempt.verifier()))));
        Map<String, Object> claims = idClaims(tokens);
        Failures.denyUnless(attempt.nonce().equals(claims.get("nonce")), "The ID token belongs to another login.");
        return new Login(identify(claims, tokens), refreshTokenOf(tokens));
    }

    /** A provider may require PKCE here too. The client gets the verifier as the beginning of its code, so any node can continue. */
    SsoApi.Device beginDevice(CodeVerifier verifier) {
        DeviceAuthorizationRequest.Builder request = authentication()
                .map(DeviceAuthorizationRequest.Builder::new)
                .orElseGet(() -> new DeviceAuthorizationRequest.Builder(client()))
                .scope(scope())
                .endpointURI(endpoint("device_authorization_endpoint"));
        if (hasPkce()) {
            request.customParameter(
                            "code_challenge",
                            CodeChallenge.compute(CodeChallengeMethod.S256, verifier)
                                    .getValue())
                    .customParameter("code_challenge_method", CodeChallengeMethod.S256.getValue());
        }
        DeviceAuthorizationResponse response =
                send(request.build().toHTTPRequest(), DeviceAuthorizationResponse::parse);
        if (!response.indicatesSuccess()) {
            throw failure(response.toErrorResponse().getErrorObject());
        }
        DeviceAuthorizationSuccessResponse device = response.toSuccessResponse();
        return new SsoApi.Device(
                verifier.getValue() + " " + device.getDeviceCode().getValue(),
                device.getUserCode().getValue(),
                Objects.requireNonNullElse(device.getVerificationURIComplete(), device.getVerificationURI())
                        .toString(),
                device.getInterval(),
                device.getLifetime());
    }

    DevicePoll pollDevice(String code) {
        String[] parts = code.split(" ", 2);
        Failures.denyUnless(parts.length == 2 && !parts[1].isBlank(), "The device code is invalid: log in again.");
        TokenResponse response = request(
                new DeviceCodeGrant(new DeviceCode(parts[1])),
                hasPkce() ? Map.of("code_verifier", parts[0]) : Map.of());
        String error = response.indicatesSuccess()
                ? ""
                : response.toErrorResponse().getErrorObject().getCode();
        if ("authorization_pending".equals(error) || "slow_down".equals(error)) {
            return new DevicePoll(Optional.empty(), error.equals("slow_down"));
        }
        OIDCTokens tokens = tokensOf(response);
        return new DevicePoll(
                Optional.of(new Login(identify(idClaims(tokens), tokens), refreshTokenOf(tokens))), false);
    }

    /** @param rotated receives a new refresh token at once, since the old one is used up even if a later step fails */
    Identity renew(Session session, Consumer<String> rotated) {
        Identity before = session.identity();
        Failures.denyUnless(
                before.owner().subject().equals(Secrets.hash(spec().issuer(), before.subject())),
                "The provider has been replaced.");
        OIDCTokens tokens = tokensOf(request(new RefreshTokenGrant(new RefreshToken(session.refreshToken()))));
        Optional.of(refreshTokenOf(tokens))
                .filter(token -> !token.isEmpty() && !token.equals(session.refreshToken()))
                .ifPresent(rotated);
        Identity now =
                identify(tokens.getIDToken() == null ? Map.of("sub", before.subject()) : idClaims(tokens), tokens);
        Failures.denyUnless(
                now.user().equals(before.user()) && now.owner().equals(before.owner()),
                "The person's name has changed.");
        return now;
    }

    private TokenResponse request(AuthorizationGrant grant) {
        return request(grant, Map.of());
    }

    private TokenResponse request(AuthorizationGrant grant, Map<String, String> parameters) {
        URI endpoint = endpoint("token_endpoint");
        TokenRequest.Builder request = authentication()
                .map(secret -> new TokenRequest.Builder(endpoint, secret, grant))
                .orElseGet(() -> new TokenRequest.Builder(endpoint, client(), grant));
        parameters.forEach(request::customParameter);
        TokenResponse response = send(request.build().toHTTPRequest(), OIDCTokenResponseParser::parse);
        provider.reportClientRefused(!response.indicatesSuccess()
                && "invalid_client"
                        .equals(response.toErrorResponse().getErrorObject().getCode()));
        return response;
    }

    private OIDCTokens tokensOf(TokenResponse response) {
        if (!response.indicatesSuccess()) {
            throw failure(response.toErrorResponse().getErrorObject());
        }
        return response.toSuccessResponse().getTokens().toOIDCTokens();
    }

    private static String refreshTokenOf(OIDCTokens tokens) {
        return tokens.getRefreshToken() == null ? "" : tokens.getRefreshToken().getValue();
    }

    private Map<String, Object> idClaims(OIDCTokens tokens) {
        Map<String, Object> claims = provider.verify(
                IdentityToken.parse(Objects.requireNonNullElse(tokens.getIDTokenString(), "")), spec().clientId());
        Failures.denyUnless(
                spec().clientId().equals(claims.getOrDefault("azp", spec().clientId())),
                "The ID token was issued to another client.");
        return claims;
    }

    /** Many providers return the address and the groups only from their UserInfo endpoint. */
    private Identity identify(Map<String, Object> idClaims, OIDCTokens tokens) {
        Map<String, Object> claims = new HashMap<>();
        provider.endpoint("userinfo_endpoint").ifPresent(endpoint -> {
            claims.putAll(send(new UserInfoRequest(endpoint, tokens.getAccessToken()).toHTTPRequest(), response -> {
                response.ensureStatusCode(HTTPResponse.SC_OK);
                return response.getBodyAsJSONObject();
            }));
            Failures.denyUnless(
                    Objects.equals(claims.get("sub"), idClaims.get("sub")),
                    "The UserInfo response is about another person.");
        });
        claims.putAll(idClaims);
        return Identity.ofPerson(provider.name(), spec(), Claims.of(claims, spec().trustEmail()));
    }

    private <T> T send(HTTPRequest request, Parser<T> parser) {
        try {
            return parser.parse(provider.send(request));
        } catch (IOException | ParseException e) {
            throw Failures.unavailable(provider.name(), Tasks.messageOf(e));
        }
    }

    private Refusal failure(ErrorObject error) {
        String code = Objects.requireNonNullElse(error.getCode(), "status " + error.getHTTPStatusCode());
        String text = code + (error.getDescription() == null ? "" : " (" + error.getDescription() + ")");
        return DENIALS.contains(code)
                ? Failures.denied("The provider has refused the login: " + text)
                : Failures.unavailable(provider.name(), text);
    }
}
