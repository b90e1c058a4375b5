package meridian.deploy.state;

/**
 * The instance or the run whose output explains why a release has failed. The output stays in the logs of its node,
 * since the rows of releases are in all regions.
 */
public record FailedProcess(String service, String id) {}
