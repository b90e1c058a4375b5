package meridian.registry.catalog;

import meridian.server.AdminResponse;

/** A failed request, with its HTTP status. */
public final class RegistryException extends RuntimeException {
    /** Consul's status for most errors. */
    public static final int SERVER_ERROR = 500;

    private final int status;

    public RegistryException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    public static RegistryException invalid(String message) {
        return new RegistryException(AdminResponse.BAD_REQUEST, message);
    }

    public static RegistryException notFound(String message) {
        return new RegistryException(AdminResponse.NOT_FOUND, message);
    }

    /** A condition such as a compare-and-set does not hold. */
    public static RegistryException conflict(String message) {
        return new RegistryException(AdminResponse.CONFLICT, message);
    }

    public static RegistryException failed(String message) {
        return new RegistryException(SERVER_ERROR, message);
    }

    public static RegistryException tooLarge(String message) {
        return new RegistryException(413, message);
    }

    public static RegistryException overloaded(String message) {
        return new RegistryException(429, message);
    }

    public static RegistryException unsupported(String what) {
        return new RegistryException(501, "Meridian does not support " + what + ".");
    }

    public int status() {
        return status;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
