package terrane.frontend.session;

/// Something that a frontend does for a client, and that may block.
public interface ClientTask {
    void run() throws InterruptedException;
}
