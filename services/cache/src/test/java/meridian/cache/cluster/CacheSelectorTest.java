package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.cache.engine.Args;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheSelectorTest {
    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "AUTH anna secret, anna",
                "auth token, user of token",
                "auth default token, user of token",
                "HELLO 3 AUTH anna secret, anna",
                "hello 3 auth default token setname x, user of token",
                "hello 3 setname x auth anna secret, anna",
                "hello 3 setname auth, -",
                "hello 3, -",
                "auth, -",
                "set auth anna, -"
            })
    void the_user_is_found_in_each_form_of_a_login(String command, String user) {
        byte[][] words = Args.of((Object[]) command.split(" ", -1));

        assertThat(CacheSelector.userIn(words, token -> "user of " + token).orElse(null))
                .isEqualTo(user);
    }
}
