package meridian.edge.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With the examples of RFC 7515, appendix A, and RFC 8037, appendix A.4. */
class TokenKeysTest {
    private static final String SECRET =
            "AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow";
    private static final String SET = """
            {"keys": [
              {"kty": "oct", "k": "%s"},
              {"kty": "RSA", "e": "AQAB", "n": "%s"},
              {"kty": "EC", "crv": "P-256", "x": "f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",
               "y": "x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"},
              {"kty": "OKP", "crv": "Ed25519", "x": "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}
            ]}""".formatted(
                    SECRET,
                    "ofgWCuLjybRlzo0tZWJjNiuSfb4p4fAkd_wWJcyQoTbji9k0l8W26mPddxHmfHQp-Vaw-4qPCJrcS2mJPMEzP1Pt0Bm4d4Ql"
                            + "L-yRT-SFd2lZS-pCgNMsD1W_YpRPEwOWvG6b32690r2jZ47soMZo9wGzjb_7OMg0LOL-bSf63kpaSHSXndS5z5re"
                            + "xMdbBYUsLA9e-KXBdQOS-UTo7WTBEMa2R2CapHg665xsmtdVMTBQY4uDZlxvb3qCo5ZwKh9kG4LT6_I5IhlJH7aG"
                            + "hyxXFvUK-DWNmoudF8NAco9_h9iaGNj8q2ethFkMLs91kzk2PAcDTW9gb54h4FRWyuXpoQ");
    private static final String CLAIMS =
            "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ";

    private static TokenKeys keys(String set) {
        return TokenKeys.parse(set.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @CsvSource({
        "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9." + CLAIMS + ".dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk",
        "eyJhbGciOiJSUzI1NiJ9." + CLAIMS + ".cC4hiUPoj9Eetdgtv3hF80EGrhuB__dzERat0XF9g2VtQgr9PJbu3XOiZj5RZmh7"
                + "AAuHIm4Bh-0Qc_lF5YKt_O8W2Fp5jujGbds9uJdbF9CUAr7t1dnZcAcQjbKBYNX4BAynRFdiuB--f_nZLgrnbyTyWzO75vRK5h6x"
                + "BArLIARNPvkSjtQBMHlb1L07Qe7K0GarZRmB_eSN9383LcOLn6_dO--xi12jzDwusC-eOkHWEsqtFZESc6BfI7noOPqvhJ1phCnv"
                + "Wh6IeYI2w9QOYEUipUTI8np6LbgGY9Fs98rqVt5AXLIhWkWywlVmtVrBp0igcN_IoypGlUPQGe77Rw",
        "eyJhbGciOiJFUzI1NiJ9." + CLAIMS
                + ".DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q",
        "eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc"
                + ".hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg"
    })
    void only_the_unmodified_rfc_examples_verify(String token) {
        TokenKeys keys = keys(SET);
        assertThat(keys.verify(Token.parse(token))).contains(true);
        int payload = token.indexOf('.') + 5;
        String changed =
                token.substring(0, payload) + (token.charAt(payload) == 'A' ? 'B' : 'A') + token.substring(payload + 1);
        assertThat(keys.verify(Token.parse(changed))).contains(false);
        String cut = token.substring(0, token.length() - 8);
        assertThat(keys.verify(Token.parse(cut))).contains(false);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"kty\": \"oct\", \"k\": \"c2hvcnQ\"}",
                "{\"kty\": \"RSA\", \"n\": \"c2hvcnQ\", \"e\": \"AQAB\"}",
                "{\"kty\": \"EC\", \"crv\": \"secp256k1\", \"x\": \"AQ\", \"y\": \"AQ\"}",
                "{\"kty\": \"oct\", \"use\": \"enc\", \"k\": \"" + SECRET + "\"}",
                "{\"kty\": \"oct\", \"key_ops\": [\"sign\"], \"k\": \"" + SECRET + "\"}",
                "{\"kty\": \"oct\", \"alg\": \"HS512\", \"k\": \"" + SECRET + "\"}",
                "{\"kty\": \"oct\", \"kid\": \"1\"}",
                "{}"
            })
    void weak_unknown_and_unrelated_keys_are_ignored(String key) {
        Token token = Token.parse(Issuer.text("{\"alg\": \"HS256\"}") + "." + CLAIMS + ".AAAA");
        String other =
                "{\"kty\": \"OKP\", \"crv\": \"Ed25519\", \"x\": \"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwaaPqDHnoU\"}";
        assertThat(keys("{\"keys\": [" + key + ", " + other + "]}").verify(token))
                .isEqualTo(Optional.empty());
    }

    @Test
    void an_invalid_key_set_is_refused_without_quoting_it() {
        assertThatThrownBy(() -> keys("{\"keys\": [\n hidden")).hasMessage("the key set is not JSON, from line 2 on");
        assertThatThrownBy(() -> keys("[]")).hasMessage("the key set is not a JSON object");
        assertThatThrownBy(() -> keys("{}")).hasMessage("the key set has no list named keys");
        assertThatThrownBy(() -> keys("{\"keys\": [{\"kty\": \"oct\"}]}"))
                .hasMessage("the key set has no key that tokens could be signed with");
    }
}
