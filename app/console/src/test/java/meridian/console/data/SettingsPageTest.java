package meridian.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsPageTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ssl.keystore.password: hunter2}",
                "{\"sasl.jaas.config\":\"x\"}",
                "ssl.key.password=hunter2",
                "${env:PASSWORD:-hunter2}"
            })
    void passwords_are_not_shown(String text) {
        assertThat(SettingsPage.withoutSecrets(text)).doesNotContain("hunter2").startsWith("(not shown");
    }

    @Test
    void password_file_paths_are_shown() {
        assertThat(SettingsPage.withoutSecrets("/etc/meridian/secret")).isEqualTo("/etc/meridian/secret");
    }
}
