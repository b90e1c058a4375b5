package meridian.cluster;

import static meridian.cluster.ResourceType.BUCKET;
import static meridian.cluster.ResourceType.CACHE_KEY;
import static meridian.cluster.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import meridian.server.Json;
import org.junit.jupiter.api.Test;

class ResourceIdTest {
    @Test
    void an_id_is_read_from_its_text_whatever_its_name_contains() {
        for (String name : List.of("orders", "shop:cart/1", "a/b:c", ":", "/", "")) {
            for (ResourceId id : List.of(CACHE_KEY.id(name), CACHE_KEY.id(name).in("staging"))) {
                assertThat(ResourceId.parse(id.toString())).isEqualTo(id);
            }
        }
        assertThat(ResourceId.parse("the whole cluster")).isEqualTo(ResidencyTable.WHOLE_CLUSTER);
    }

    @Test
    void a_prefix_covers_only_its_own_type_and_environment() {
        ResourceId prefix = TOPIC.prefix("shop-");

        assertThat(prefix.covers(TOPIC.id("shop-orders"))).isTrue();
        assertThat(prefix.covers(TOPIC.id("shop"))).isFalse();
        assertThat(prefix.covers(BUCKET.id("shop-orders"))).isFalse();
        assertThat(prefix.covers(TOPIC.id("shop-orders").in("staging"))).isFalse();
        assertThat(prefix.in("staging").covers(TOPIC.id("shop-orders").in("staging")))
                .isTrue();
    }

    @Test
    void the_same_name_has_its_own_residency_in_each_environment() {
        Residency eu = Residency.in(List.of("eu"));
        ResidencyTable table = ResidencyTable.EMPTY.with(TOPIC.id("orders"), eu, List.of());

        assertThat(table.of(TOPIC.id("orders"))).isEqualTo(eu);
        assertThat(table.of(TOPIC.id("orders").in("staging"))).isEqualTo(Residency.ANYWHERE);
    }

    @Test
    void in_json_it_is_the_text_that_earlier_versions_have_stored() {
        ResidencyTable table = ResidencyTable.EMPTY.with(
                TOPIC.id("orders"), Residency.in(List.of("eu")), List.of(CACHE_KEY.prefix("shop:")));

        byte[] json = Json.encode(table);

        assertThat(new String(json, StandardCharsets.UTF_8)).contains("{\"topics/orders\":", "[\"cache/shop:*\"]");
        assertThat(Json.decode(json, ResidencyTable.class)).isEqualTo(table);
    }
}
