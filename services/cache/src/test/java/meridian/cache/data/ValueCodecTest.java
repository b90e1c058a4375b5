package meridian.cache.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.base.ByteWriter;
import org.junit.jupiter.api.Test;

class ValueCodecTest {
    private static byte[] hash(String... fields) {
        ByteWriter out = new ByteWriter(0).u8(Type.HASH.number());
        return out.list(
                        List.of(fields),
                        field -> out.text(field).text(field + "'s value").varint(1000))
                .toArray();
    }

    @Test
    void a_sorted_value_does_not_depend_on_the_order_of_its_members() {
        assertThat(ValueCodec.sorted(hash("c", "a", "b"))).isEqualTo(hash("a", "b", "c"));
    }
}
