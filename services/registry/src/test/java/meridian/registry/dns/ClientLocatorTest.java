package meridian.registry.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientLocatorTest {
    @TempDir
    Path folder;

    private ClientLocator locator(String csv) throws IOException {
        return new ClientLocator(
                new DnsConfig.Geo(
                        List.of(),
                        List.of(),
                        Optional.of(Files.writeString(folder.resolve("networks.csv"), csv)),
                        Optional.of(Files.writeString(
                                folder.resolve("countries.mmdb"), database(), StandardCharsets.ISO_8859_1)),
                        Map.of("IS", "us"),
                        Map.of("EU", "eu")),
                Machine.disk());
    }

    /** An MMDB file with one node: 0.0.0.0/1 is in Germany, and 128.0.0.0/1 in Iceland. */
    private static String database() {
        String tree = "\0\0" + (char) 17 + "\0\0" + (char) (17 + location("DE").length());
        return tree + "\0".repeat(16) + location("DE") + location("IS") + "\253\315\357MaxMind.com"
                + map(
                        "binary_format_major_version",
                        "\241\2",
                        "binary_format_minor_version",
                        "\240",
                        "build_epoch",
                        "\1\2\1",
                        "database_type",
                        text("Test"),
                        "description",
                        map(),
                        "ip_version",
                        "\241\4",
                        "languages",
                        "\0\4",
                        "node_count",
                        "\301\1",
                        "record_size",
                        "\241\30");
    }

    private static String location(String country) {
        return map("country", map("iso_code", text(country)), "continent", map("code", text("EU")));
    }

    private static String map(String... pairs) {
        return (char) (0xe0 + pairs.length / 2)
                + IntStream.range(0, pairs.length)
                        .mapToObj(i -> i % 2 == 0 ? text(pairs[i]) : pairs[i])
                        .collect(Collectors.joining());
    }

    private static String text(String text) {
        return (char) (0x40 + text.length()) + text;
    }

    @ParameterizedTest
    @CsvSource({"10.1.2.3,narrow", "10.2.0.1,wide", "2001:db8:1::1,six", "11.0.0.1,eu", "200.0.0.1,us"})
    void the_longest_prefix_decides_then_the_country_then_the_continent(String client, String region)
            throws IOException {
        assertThat(locator("network,region\n10.0.0.0/8,wide\n10.1.0.0/16, narrow\n2001:db8:1::/48,six\n")
                        .regionOf(InetAddress.ofLiteral(client)))
                .contains(region);
    }

    @Test
    void an_invalid_table_is_refused() {
        assertThatThrownBy(() -> locator("10.0.0.0/8")).hasMessageContaining("registry.dns.geo.networks");
    }
}
