package terrane.wire.rpc;

import terrane.wire.Reply;
import terrane.wire.Request;

import java.util.function.Supplier;

/// Takes requests that one thread answers together, which costs less than a thread for each. With a
/// queue, the thread that receives from the network also decodes the requests, so they should be
/// small.
public interface RequestQueue {
    /// Never blocks.
    ///
    /// @param replier must be called once if the request is taken
    /// @return false if the [RequestHandler] is to handle the request
    boolean offer(Request<?> request, Replier replier);

    /// Answers one request.
    interface Replier {
        /// Sends the reply that `work` returns, or the error that it throws. Does not wait for the
        /// peer.
        void reply(Supplier<Reply> work);
    }
}
