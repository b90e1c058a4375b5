package meridian.cache.script;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.luaj.vm2.LuaString;

/** Builds a string within the script's limits. */
class ScriptOutput extends ByteArrayOutputStream {
    private static final int INITIAL_BYTES = 64;

    private final Limits limits = Limits.current();

    ScriptOutput() {
        super(INITIAL_BYTES);
    }

    private void reserve(int more) {
        limits.step();
        if (more > buf.length - count) {
            limits.reserve((long) count + more);
        }
    }

    @Override
    public synchronized void write(int c) {
        reserve(1);
        super.write(c);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
        reserve(length);
        super.write(bytes, from, length);
    }

    void write(LuaString text) {
        write(text.m_bytes, text.m_offset, text.m_length);
    }

    /** One byte for each character. */
    void write(String text) {
        writeBytes(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    LuaString text() {
        limits.reserve(count);
        return LuaString.valueUsing(toByteArray());
    }
}
