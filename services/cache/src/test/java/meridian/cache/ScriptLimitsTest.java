package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.cache.cli.RespClient;
import meridian.cache.engine.Eviction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Isolated, because a script runs until its CPU limit and would otherwise exceed the client's read timeout. */
@Isolated
@Timeout(60)
class ScriptLimitsTest {
    @AutoClose
    private final CacheServer server = Caches.start(64 << 20, Eviction.NOEVICTION, 1);

    @AutoClose
    private final RespClient client = new RespClient(server.address().port());

    private String eval(String script) {
        String reply = client.request("eval", script, "0").toString();
        assertThat(client.request("ping")).isEqualTo("+PONG");
        return reply;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "while true do pcall(function() while true do end end) end",
                "loadstring('while true do end')()",
                "xpcall(error, function() while true do end end)",
                "return ('a'):rep(100):find(('a*'):rep(20) .. 'b')",
                "local t = {} while true do t[#t + 1] = {} end",
                "local s = ('x'):rep(1e6) local t = {} while true do t[#t + 1] = s .. #t end",
                "local s = ('x'):rep(1e7) local t = {} while true do t[#t + 1] = s:upper() end",
                "return #cjson.decode('[' .. ('[1],'):rep(4e6) .. '1]')",
                "return cmsgpack.unpack(('\\221\\0\\16\\0\\0'):rep(1e6))",
                "local t = {} t[1] = t return t",
                "local t = {} for i = 1, 40 do t = {t, t} end return t"
            })
    void is_aborted(String script) {
        assertThat(eval(script)).startsWith("-ERR Script aborted");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local s = 'x' while true do s = s .. s end",
                "local t = {} for i = 1, 40 do t = {t, t} end return cjson.encode(t)",
                "local s = string.rep('x', 1e6) local t = {} for i = 1, 1e4 do t[i] = s end return table.concat(t)",
                "local s = string.rep('x', 1e6) return string.gsub(s, 'x', s)",
                "local s = string.rep('x', 1e6) return string.gsub(s, 'x', function() return s end)",
                "local s = string.rep('x', 1e7) return string.format('%s%s%s%s', s, s, s, s)",
                "local s = string.rep('x', 1e7) return struct.pack('ssss', s, s, s, s)",
                "return string.rep('x', 1e9)"
            })
    void cannot_build_a_huge_string(String script) {
        assertThat(eval(script)).containsAnyOf("too large", "Script aborted");
    }

    @Test
    void cannot_return_or_recurse_without_limit() {
        assertThat(eval("return unpack({}, 1, 2^30)")).contains("too many results to unpack");
        assertThat(eval("return ('x'):rep(1e7):byte(1, -1)")).contains("string slice too long");
        assertThat(eval("local function f() return 1 + f() end return f()")).contains("stack overflow");
        assertThat(eval("return ('a'):rep(3e5):find(('a?'):rep(3e5))")).contains("pattern too complex");
    }

    @Test
    void cannot_change_what_other_scripts_see() {
        for (String script : List.of(
                "string.rep = nil",
                "x = 1",
                "loadstring('x = 1')()",
                "loadstring('table.insert(redis, 1)')()",
                "getmetatable('').__index.len = nil")) {
            assertThat(eval(script)).as(script).contains("readonly");
        }
        eval("rawset(_G, 'x', 1)");
        assertThat(eval("return x")).contains("nonexistent global variable 'x'");
        assertThat(eval("return load('while true do end', 'x', 't', {})()"))
                .contains("nonexistent global variable 'load'");
    }

    @Test
    void a_read_only_script_cannot_write() {
        String write = "return redis.call('set', 'k', 'v')";
        assertThat(client.request("eval_ro", write, "0")).asString().contains("not allowed from read-only scripts");
        assertThat(eval("#!lua flags=no-writes\n" + write)).contains("not allowed from read-only scripts");
        assertThat(client.request("exists", "k")).isEqualTo(":0");
    }
}
