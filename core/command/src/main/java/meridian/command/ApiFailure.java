package meridian.command;

import meridian.server.Refusal;

/** A command's request to the administration API has failed. */
public final class ApiFailure extends Failure {
    private final transient ApiError error;

    ApiFailure(ApiError error) {
        super(Text.printableLines(error.message()));
        this.error = error;
    }

    public ApiError error() {
        return error;
    }

    public boolean is(Refusal.Code code) {
        return error.code() == code;
    }

    @Override
    boolean isTemporary() {
        return error.code().isTemporary();
    }
}
