package terrane.core.access;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// Checks logins, for all protocols of a process.
///
/// Checking a password takes milliseconds, so this remembers successful logins for five minutes: as
/// a keyed hash, from which nobody can read the password. After a few wrong passwords a client must
/// wait, longer each time.
public final class Authenticator {
    private static final Duration REMEMBERED_TIMEOUT = Duration.ofMinutes(5);

    /// 100 bytes each.
    private static final int REMEMBERED_MAX = 10_000;

    /// People mistype a password now and then.
    private static final int FREE_ATTEMPTS_MAX = 3;

    private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(1);

    /// With this delay an attacker tries 1,400 passwords a day.
    private static final int DOUBLINGS_MAX = 6;

    private final Clock clock;
    private final Randomness randomness;
    private final byte[] key;

    /// Stands for the password of a user who does not exist, so that the reply takes as long.
    private final PasswordVerifier nobody;

    /// One password is checked at a time, so that strangers can keep only one processor busy.
    private final ReentrantLock checking = new ReentrantLock();

    private final Map<String, Long> remembered = latest(REMEMBERED_MAX); // guarded by itself
    private final Map<String, Failures> failures = latest(REMEMBERED_MAX); // guarded by `checking`

    /// @param count of wrong passwords in a row
    /// @param retryNanos when the next password is checked
    private record Failures(int count, long retryNanos) {}

    /// @param randomness must not be predictable
    public Authenticator(Clock clock, Randomness randomness) {
        this.clock = clock;
        this.randomness = randomness;
        this.key = random(randomness, 32);
        this.nobody =
                PasswordVerifier.of(
                        new Secret("nobody"), random(randomness, PasswordVerifier.SALT_BYTES));
    }

    private static <V> Map<String, V> latest(int max) {
        return new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
                return size() > max;
            }
        };
    }

    /// @param count a multiple of 8
    public static byte[] random(Randomness randomness, int count) {
        var bytes = ByteBuffer.allocate(count);
        while (bytes.hasRemaining()) {
            bytes.putLong(randomness.nextLong());
        }
        return bytes.array();
    }

    /// @param access as it holds on this node
    /// @param host of the client
    /// @throws TerraneException.Rejected if the credentials are missing or wrong
    /// @throws TerraneException.Unavailable after too many wrong passwords
    public Login login(Access access, Credentials credentials, String host)
            throws InterruptedException {
        if (access.isOpen()) {
            return new Login(credentials.claimedUser(), false);
        }
        var user =
                switch (credentials) {
                    case Credentials.Missing _ ->
                            throw failed(
                                    "log in with a user and a password, or with a token; over HTTP"
                                            + " send the header Authorization: Basic, Bearer or"
                                            + " Token");
                    case Credentials.Malformed(var reason) -> throw failed(reason);
                    case Credentials.Token(var token) -> owner(access, token);
                    case Credentials.Password(_, var token) when AccessToken.isToken(token) ->
                            owner(access, token);
                    case Credentials.Password(var name, var password) -> {
                        checkPassword(access, name, password, host);
                        yield name;
                    }
                };
        return new Login(Optional.of(user), true);
    }

    private String owner(Access access, Secret token) {
        return access.ownerOf(token, clock.now())
                .orElseThrow(() ->
                        failed(
                                "the token is wrong, has expired or was dropped; create another"
                                        + " one: CREATE TOKEN name FOR user"));
    }

    private static TerraneException.Rejected failed(String reason) {
        return TerraneException.rejected(ErrorCode.LOGIN_FAILED, "%s", reason);
    }

    private void checkPassword(Access access, String user, Secret password, String host)
            throws InterruptedException {
        var verifier = access.user(user).flatMap(User::password);
        // A new password makes another hash, so the old one is no longer remembered.
        var proof = hash(user, password, verifier.orElse(nobody));
        if (isRemembered(proof)) {
            return;
        }
        checking.lockInterruptibly();
        try {
            var client = host + " " + user;
            checkDelay(client);
            boolean matches = verifier.orElse(nobody).matches(password) && verifier.isPresent();
            if (!matches) {
                fail(client);
                throw failed("the user name or the password is wrong");
            }
            failures.remove(client);
        } finally {
            checking.unlock();
        }
        synchronized (remembered) {
            remembered.put(proof, clock.nanosAfter(REMEMBERED_TIMEOUT));
        }
    }

    /// Begins a login without sending the password. A client learns nothing about which users there
    /// are: each unknown name has a salt of its own, which stays the same.
    ///
    /// @param host of the client
    /// @throws TerraneException.Unavailable after too many wrong passwords
    public ScramExchange beginScram(Access access, String user, String host)
            throws InterruptedException {
        checking.lockInterruptibly();
        try {
            checkDelay(host + " " + user);
        } finally {
            checking.unlock();
        }
        var verifier =
                access.user(user)
                        .flatMap(User::password)
                        .map(PasswordVerifier::parts)
                        .orElseGet(() -> unknown(user));
        var nonce = Base64.getEncoder().encodeToString(random(randomness, 24));
        return new ScramExchange(verifier, nonce);
    }

    private PasswordVerifier.Scram unknown(String user) {
        byte[] name = ("salt\0" + user).getBytes(StandardCharsets.UTF_8);
        byte[] secret = PasswordVerifier.hmac(key, name);
        return new PasswordVerifier.Scram(
                nobody.parts().iterations(),
                Arrays.copyOf(secret, PasswordVerifier.SALT_BYTES),
                PasswordVerifier.hmac(key, secret),
                secret);
    }

    /// @param last the client's last message
    /// @return the server's last message
    /// @throws TerraneException.Rejected if the client does not know the password
    /// @throws TerraneException.Unavailable after too many wrong passwords
    public String finishScram(ScramExchange exchange, String last, String user, String host)
            throws InterruptedException {
        checking.lockInterruptibly();
        try {
            var client = host + " " + user;
            checkDelay(client);
            if (!exchange.isProof(last)) {
                fail(client);
                throw failed("the user name or the password is wrong");
            }
            failures.remove(client);
            return exchange.end();
        } finally {
            checking.unlock();
        }
    }

    /// Checks the proof of MySQL's `caching_sha2_password`, for the user's password or one of its
    /// tokens.
    ///
    /// @throws TerraneException as [#login]
    public Login loginSha2(Access access, String user, byte[] nonce, byte[] proof, String host)
            throws InterruptedException {
        var base64 = Base64.getDecoder();
        var known = access.user(user);
        var password =
                known.flatMap(User::password)
                        .flatMap(PasswordVerifier::sha2)
                        .map(base64::decode)
                        .orElse(key);
        var tokens =
                known.stream()
                        .flatMap(each -> each.tokens().stream())
                        .filter(token -> !token.isExpired(clock.now()))
                        .map(token -> AccessToken.sha256(base64.decode(token.hash())));
        checking.lockInterruptibly();
        try {
            var client = host + " " + user;
            checkDelay(client);
            if (Stream.concat(Stream.of(password), tokens)
                    .noneMatch(stored -> isSha2Proof(stored, nonce, proof))) {
                fail(client);
                throw failed("the user name or the password is wrong");
            }
            failures.remove(client);
            return new Login(Optional.of(user), true);
        } finally {
            checking.unlock();
        }
    }

    /// @param stored the hash of the secret's hash
    private static boolean isSha2Proof(byte[] stored, byte[] nonce, byte[] proof) {
        byte[] hash =
                AccessToken.sha256(
                        ByteBuffer.allocate(stored.length + nonce.length)
                                .put(stored)
                                .put(nonce)
                                .array());
        if (proof.length != hash.length) {
            return false;
        }
        for (int i = 0; i < hash.length; i++) {
            hash[i] ^= proof[i];
        }
        return MessageDigest.isEqual(AccessToken.sha256(hash), stored);
    }

    private String hash(String user, Secret password, PasswordVerifier verifier) {
        var text = String.join("\0", verifier.scram(), user, password.value());
        return Base64.getEncoder()
                .encodeToString(PasswordVerifier.hmac(key, text.getBytes(StandardCharsets.UTF_8)));
    }

    private boolean isRemembered(String proof) {
        synchronized (remembered) {
            var until = remembered.get(proof);
            return until != null && !clock.passed(until);
        }
    }

    private void checkDelay(String client) {
        var before = failures.get(client);
        if (before != null && !clock.passed(before.retryNanos())) {
            var delay = clock.until(before.retryNanos());
            throw new TerraneException.Unavailable(
                    ErrorCode.LOGIN_FAILED,
                    "there were too many wrong passwords; try again in %d s"
                            .formatted(delay.toSeconds() + 1),
                    delay,
                    null);
        }
    }

    private void fail(String client) {
        var before = failures.get(client);
        int count = before == null ? 1 : before.count() + 1;
        int doublings = Math.min(count - FREE_ATTEMPTS_MAX, DOUBLINGS_MAX);
        var delay = doublings < 0 ? Duration.ZERO : FIRST_RETRY_DELAY.multipliedBy(1L << doublings);
        failures.remove(client); // the last to fail is the last to be forgotten
        failures.put(client, new Failures(count, clock.nanosAfter(delay)));
    }
}
