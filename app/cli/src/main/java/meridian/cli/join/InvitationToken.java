package meridian.cli.join;

import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.command.Failure;

/**
 * Where an {@link Invitation} listens, and how both sides authenticate.
 *
 * @param pin the hash of the server's public key
 */
record InvitationToken(Address address, Bytes pin, Bytes secret) {
    static final int SECRET_BYTES = 32;
    private static final Pattern FORMAT = Pattern.compile("(\\S+:\\d{1,5})/([\\w-]{43})\\.([\\w-]{43})");

    static InvitationToken parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new Failure("This is not a join token. Copy all of it from the output of ./meridian member invite.");
        }
        Base64.Decoder base64 = Base64.getUrlDecoder();
        return new InvitationToken(
                Address.parse(parts.group(1)),
                Bytes.wrap(base64.decode(parts.group(2))),
                Bytes.wrap(base64.decode(parts.group(3))));
    }

    static Bytes pinOf(X509Certificate certificate) {
        return Bytes.wrap(Hashes.sha256().digest(certificate.getPublicKey().getEncoded()));
    }

    String encode() {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        return address + "/" + base64.encodeToString(pin.array()) + "." + base64.encodeToString(secret.array());
    }
}
