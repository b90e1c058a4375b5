package orders;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.junit.MeridianTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;

@DataJpaTest
@MeridianTest(options = {"--bucket", "receipts"})
class PurchasesTest {
    @Test
    void a_purchase_gets_an_id(@Autowired Purchases purchases) {
        assertThat(purchases.save(new Purchase("tea")).id).isPositive();
    }
}
