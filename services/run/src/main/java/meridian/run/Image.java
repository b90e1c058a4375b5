package meridian.run;

import java.util.List;

/**
 * What a container image says about itself. It is sent as JSON.
 *
 * @param reference always names this image
 * @param ports the TCP ports of its {@code EXPOSE}, in ascending order
 * @param volumes the paths of its {@code VOLUME}
 * @param check the command of its {@code HEALTHCHECK}; empty for none
 */
public record Image(String reference, List<Integer> ports, List<String> volumes, List<String> check) {}
