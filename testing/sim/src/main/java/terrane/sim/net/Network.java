package terrane.sim.net;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.sim.world.SimProcess;
import terrane.sim.world.World;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The network of a simulated world: which host reaches which, how fast, and all open channels.
public final class Network {
    /// A channel is closed when its peer has been silent for this long, as in
    /// [terrane.wire.TcpTransport].
    static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    private static final long DELAY_MIN_NANOS = 30_000;
    private static final long DELAY_MAX_NANOS = 400_000;

    private final World world;
    private final Map<Address, SimListener> listeners = new LinkedHashMap<>();
    private final Set<SimChannel> channels = new LinkedHashSet<>();
    private final Set<Link> cuts = new LinkedHashSet<>();
    private final List<Listener> observers = new ArrayList<>();
    private Duration delayMax = Duration.ZERO;
    private int slowPercent;

    /// Is called for every message.
    public interface Listener {
        void sent(String from, String to, byte[] message);

        /// The message has reached its host, but no thread there has read it yet.
        void arrived(String from, String to, byte[] message);
    }

    /// One direction between two hosts.
    private record Link(String from, String to) {}

    public Network(World world) {
        this.world = world;
        world.after(CHECK_INTERVAL, this::checkChannels);
    }

    World world() {
        return world;
    }

    public void observe(Listener observer) {
        observers.add(observer);
    }

    void sent(String from, String to, byte[] message) {
        world.trace().add(message);
        observers.forEach(observer -> observer.sent(from, to, message));
    }

    void arrived(String from, String to, byte[] message) {
        observers.forEach(observer -> observer.arrived(from, to, message));
    }

    /// Loses everything that `from` sends to `to` from now on.
    public void cut(String from, String to) {
        cuts.add(new Link(from, to));
    }

    public void heal(String from, String to) {
        cuts.remove(new Link(from, to));
        List.copyOf(channels).forEach(SimChannel::pump);
    }

    public void healAll() {
        cuts.clear();
        List.copyOf(channels).forEach(SimChannel::pump);
    }

    public boolean reaches(String from, String to) {
        return !cuts.contains(new Link(from, to));
    }

    public boolean reachesBothWays(String one, String other) {
        return reaches(one, other) && reaches(other, one);
    }

    /// Delays this percentage of messages by up to the given time.
    public void slow(int percent, Duration atMost) {
        slowPercent = percent;
        delayMax = atMost;
    }

    /// Returns how long the next message takes.
    public long delayNanos() {
        var random = world.random();
        long usual = random.between(DELAY_MIN_NANOS, DELAY_MAX_NANOS);
        return random.percent(slowPercent) ? usual + random.between(0, delayMax.toNanos()) : usual;
    }

    /// Breaks a random channel, and loses the messages in flight on it.
    ///
    /// @return whether there was one
    public boolean breakOne() {
        if (channels.isEmpty()) {
            return false;
        }
        world.random().pick(new ArrayList<>(channels)).breakOff("connection reset");
        return true;
    }

    /// Breaks every channel of a process, and loses the messages in flight on them.
    public void breakAll(SimProcess process) {
        for (var channel : List.copyOf(channels)) {
            if (channel.isOf(process)) {
                channel.breakOff("connection reset");
            }
        }
    }

    void addListener(Address at, SimListener listener) {
        listeners.put(at, listener);
    }

    void removeListener(Address at, SimListener listener) {
        listeners.remove(at, listener);
    }

    @Nullable SimListener listener(Address at) {
        return listeners.get(at);
    }

    void opened(SimChannel channel) {
        channels.add(channel);
    }

    void closed(SimChannel channel) {
        channels.remove(channel);
    }

    /// Closes channels whose peer is silent, as the keepalive of real channels does.
    private void checkChannels() {
        for (var channel : List.copyOf(channels)) {
            channel.checkSilence();
        }
        world.after(CHECK_INTERVAL, this::checkChannels);
    }

    /// Ends the connections of a killed process: either its machine resets them, or the machine has
    /// lost its power and sends nothing.
    void died(SimProcess process) {
        boolean silent = world.random().percent(30);
        for (var channel : List.copyOf(channels)) {
            if (channel.isOf(process)) {
                if (silent) {
                    channel.orphan();
                } else {
                    channel.breakOff("connection reset by peer");
                }
            }
        }
        listeners.values().removeIf(listener -> listener.isOf(process));
    }
}
