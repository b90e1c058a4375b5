package meridian.edge.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TargetTest {
    @Test
    void the_host_has_neither_port_nor_capitals() {
        assertThat(of("/a?b=%41", "Example.ORG:8080")).isEqualTo(new Target("example.org", "/a", Optional.of("b=%41")));
        assertThat(of("/", "[::1]:80").host()).isEqualTo("[::1]");
    }

    @Test
    void an_absolute_target_overrides_the_host_header() {
        assertThat(of("http://b.org:81?c", "a.org")).isEqualTo(new Target("b.org", "/", Optional.of("c")));
    }

    @ParameterizedTest
    @CsvSource({
        "/a/./b, /a/b",
        "/a/../b, /b",
        "/../../b, /b",
        "/a/.., /",
        "/a/%2e%2E/b, /b",
        "/a/., /a/",
        "/a%2Fb, /a/b",
        "/a/..%2fb, /b",
        "//a///b, /a/b",
        "/a//../b, /b",
        "/%61%7e, /a~",
        "/a/.b, /a/.b",
        "/a%3Bb%2525, /a%3Bb%2525"
    })
    void paths_are_normalized(String given, String normal) {
        assertThat(of(given, "a").path()).isEqualTo(normal);
    }

    @ParameterizedTest
    @CsvSource({"/a%2fb, /a%2Fb", "//a, //a", "/a%5cb, /a%5Cb", "/a/%2e%2e/b, /b"})
    void slashes_are_kept_if_configured(String given, String normal) {
        assertThat(Target.of(get(given), "a", Slashes.KEEP).path()).isEqualTo(normal);
    }

    @Test
    void another_path_keeps_the_query_unless_it_brings_its_own() {
        Target target = of("/a?b=1", "a.org");
        assertThat(target.at("/c/%2e%2e/d")).isEqualTo(new Target("a.org", "/d", Optional.of("b=1")));
        assertThat(target.at("/c?d=2")).isEqualTo(new Target("a.org", "/c", Optional.of("d=2")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/%", "/%4", "/%zz", "/%00", "/a#b", "/a\\b", "/a%5Cb", "ftp://a/b", "a/b"})
    void invalid_targets_are_refused(String uri) {
        assertThatThrownBy(() -> of(uri, "a")).isInstanceOf(IllegalArgumentException.class);
    }

    private static Target of(String uri, String host) {
        return Target.of(get(uri), host, Slashes.MERGE);
    }

    private static DefaultHttpRequest get(String uri) {
        return new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, uri);
    }
}
