package meridian.edge.socket;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import meridian.edge.request.Client;

/** Responds to any input with the client's identity. */
@Sharable
final class WhoAmI extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
        Clients.requested(context.channel());
        Client client = Clients.of(context.channel());
        SslHandler tls = context.pipeline().get(SslHandler.class);
        String text = client.address().getAddress().getHostAddress()
                + client.certificate().map(" as "::concat).orElse("")
                + (tls == null ? "" : " over " + tls.engine().getSession().getProtocol())
                + (tls == null || tls.applicationProtocol() == null ? "" : " for " + tls.applicationProtocol())
                + "\n";
        context.writeAndFlush(ByteBufUtil.writeUtf8(context.alloc(), text));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }

    static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(10_000);
        return socket;
    }

    /** The response, or nothing if the connection is closed instead. */
    static String request(Socket socket) {
        return request(socket, "?");
    }

    static String request(Socket socket, String question) {
        try {
            socket.getOutputStream().write(question.getBytes(StandardCharsets.ISO_8859_1));
            return line(socket.getInputStream());
        } catch (IOException _) {
            return "";
        }
    }

    static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            line.append((char) next);
        }
        return line.toString();
    }
}
