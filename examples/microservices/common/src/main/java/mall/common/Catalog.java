package mall.common;

/** The Dubbo interface of the stock service. */
public interface Catalog {
    /** Returns the price in cents, or null for an unknown item. */
    Long priceOf(String item);
}
