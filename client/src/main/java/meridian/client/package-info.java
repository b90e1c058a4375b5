/**
 * The Java client of Meridian. Start with {@link meridian.client.Meridian}.
 *
 * <p>Every write has one of three outcomes: applied, when the call returns; not applied, and safe to retry; or unknown.
 * {@link meridian.client.MeridianException} reports which.
 */
@NullMarked
package meridian.client;

import org.jspecify.annotations.NullMarked;
