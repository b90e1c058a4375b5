package meridian.time.ntp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.time.socket.TimeSocket;
import meridian.time.socket.TimeSockets;

/** NTP client for one blocking request. */
public record NtpClient(TimeSockets sockets, Ticker ticker, Randomness randomness, Duration timeout) {
    public Reply request(InetSocketAddress server) {
        return request(server, PacketAuthenticator.NONE, Optional.empty());
    }

    /** @param earlier the last response from this server, whose precise transmit timestamp is requested */
    public Reply request(InetSocketAddress server, PacketAuthenticator proof, Optional<NtpRequest.Earlier> earlier) {
        if (server.isUnresolved()) {
            return new Reply.Unreachable("no address is known for " + server.getHostString());
        }
        NtpRequest question = new NtpRequest(
                randomness.nextLong(),
                proof,
                earlier.filter(response -> response.server().equals(server)));
        try (TimeSocket socket = sockets.open(server)) {
            socket.send(question.packet());
            return respond(socket, question);
        } catch (PortUnreachableException e) {
            return new Reply.Unreachable("the port is unreachable");
        } catch (IOException e) {
            return new Reply.Unreachable(String.valueOf(e.getMessage()));
        }
    }

    /** A bogus packet may be meant to mask the response, so keep listening. */
    private Reply respond(TimeSocket socket, NtpRequest question) throws IOException {
        long deadline = ticker.nanos() + timeout.toNanos();
        Reply last = new Reply.Silence();
        for (long left = timeout.toNanos(); left > 0; left = deadline - ticker.nanos()) {
            Optional<TimeSocket.Arrival> arrival = socket.receive(Duration.ofNanos(left));
            if (arrival.isPresent()) {
                last = question.read(arrival.get().packet(), arrival.get().stamps());
                if (!(last instanceof Reply.Foreign)) {
                    return last;
                }
            }
        }
        return last;
    }
}
