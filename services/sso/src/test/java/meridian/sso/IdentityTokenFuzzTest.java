package meridian.sso;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.Base64URL;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.server.Refusal;
import meridian.testkit.fuzz.FuzzTarget;

/** An input is the header and the claims, separated by {@code |}. */
class IdentityTokenFuzzTest extends FuzzTarget {
    @Override
    protected void accept(byte[] input) {
        String token = Stream.of(Bytes.wrap(input).toUtf8().split("\\|", 2))
                .map(part -> Base64URL.encode(part) + ".")
                .collect(Collectors.joining());
        assertThatThrownBy(() -> IdentityTokenTest.verify(token + "AAAA")).isInstanceOf(Refusal.class);
    }
}
