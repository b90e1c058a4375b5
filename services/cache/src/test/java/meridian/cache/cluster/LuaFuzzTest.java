package meridian.cache.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** An input is the source of a script. */
class LuaFuzzTest extends RespFuzzTest {
    @Override
    protected void accept(byte[] input) {
        super.accept("*5\r\n$4\r\neval\r\n$%d\r\n%s\r\n$1\r\n1\r\n$1\r\nk\r\n$1\r\nv\r\n"
                .formatted(input.length, new String(input, ISO_8859_1))
                .getBytes(ISO_8859_1));
    }

    @Override
    protected Allowance allowance(String input) {
        return super.allowance("eval");
    }
}
