package meridian.files.command;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocketFactory;
import meridian.access.AccessKey;
import meridian.access.ApiToken;
import meridian.access.ApiTokens;
import meridian.api.Api;
import meridian.api.TokenApi;
import meridian.command.CommandContext;
import meridian.command.Remote;
import meridian.command.SavedLogin;
import meridian.command.Screen;
import meridian.s3.S3Client;
import meridian.server.TlsFiles;
import picocli.CommandLine.Mixin;

/** Endpoint and access key options of a command. A password, a session or a client certificate is exchanged for a token. */
final class FilesOptions {
    private static final int PORT = 9000;

    @Mixin
    final Remote remote;

    private final Screen screen;

    FilesOptions(CommandContext context) {
        this.remote = context.remote();
        this.screen = context.screen();
    }

    private Optional<S3Client> given() {
        return remote.apiToken()
                .filter(_ -> session().isEmpty())
                .filter(ApiTokens::isSpelledLikeOne)
                .map(token -> client().withKeyOf(token))
                .or(() -> user().isEmpty() ? Optional.of(client()) : Optional.empty());
    }

    private Optional<SavedLogin> session() {
        return remote.activeLogin().filter(SavedLogin::isSession);
    }

    private Optional<String> user() {
        return remote.user()
                .or(() -> session().map(SavedLogin::user))
                .or(() -> remote.tls()
                        .map(Remote.ClientTls::certificate)
                        .map(_ -> remote.with(cluster -> Api.CURRENT_USER.send(cluster)))
                        .filter(name -> !name.isEmpty()));
    }

    private ApiToken.Issued createToken(Duration life) {
        return remote.with(cluster -> TokenApi.create(cluster, user().orElseThrow(), "files", life));
    }

    /** @param life lifetime of a newly created key; zero for no expiry */
    S3Client lasting(Duration life) {
        session()
                .ifPresent(login -> screen.remark("It ends with your session, at the latest at "
                        + Instant.ofEpochSecond(login.endsMillis() / 1000) + "."));
        if (remote.apiToken().isEmpty() && user().isEmpty()) {
            // With access control this fails, as the key without a user would later.
            remote.with(cluster -> Api.CURRENT_USER.send(cluster));
        }
        return given().orElseGet(() -> client().withKeyOf(createToken(life).secret()));
    }

    /** A key created for the call is revoked afterwards. */
    void with(Consumer<S3Client> work) {
        given().ifPresentOrElse(work, () -> {
            ApiToken.Issued issued = createToken(Duration.ofDays(1));
            try {
                work.accept(client().withKeyOf(issued.secret()));
            } finally {
                remote.with(
                        cluster -> TokenApi.DELETE.send(cluster, issued.token().id()));
            }
        });
    }

    private S3Client client() {
        Optional<SSLSocketFactory> tls =
                remote.tls().map(files -> TlsFiles.clientSockets(files.authorities(), null, null));
        return new S3Client(
                URI.create((tls.isPresent() ? "https://" : "http://")
                        + remote.listening("files", PORT).getFirst()),
                AccessKey.OPEN,
                tls,
                Duration.ZERO);
    }
}
