package terrane.cli.command;

import terrane.cli.client.AdminClient;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.core.time.Clock;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.Optional;

/// Shows how a datanode is drained until it is safe to stop it.
final class DrainWatch {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    private final AdminClient admin;
    private final Screen screen;
    private final Clock clock;
    private String printed = "";

    DrainWatch(AdminClient admin, Screen screen, Clock clock) {
        this.admin = admin;
        this.screen = screen;
        this.clock = clock;
    }

    /// @param json print only the final state
    /// @return the exit code: OK if the datanode is drained
    int run(String peer, boolean json) throws InterruptedException {
        while (true) {
            var drain = find(peer);
            if (drain.isEmpty() || state(drain.get()).equals("RETURNING")) {
                screen.line("datanode %s is no longer drained".formatted(peer));
                return ExitCode.FAILED;
            }
            if (state(drain.get()).equals("DRAINED")) {
                screen.line(json ? drain.get().toString() : describe(drain.get()));
                return ExitCode.OK;
            }
            if (!json) {
                show(drain.get());
            }
            clock.sleep(CHECK_INTERVAL);
        }
    }

    private Optional<JsonNode> find(String peer) throws InterruptedException {
        return admin.drains().stream()
                .filter(drain -> drain.path("peer_id").asString().equals(peer))
                .findFirst();
    }

    /// A stalled drain gets a line that stays, once for each reason.
    private void show(JsonNode drain) {
        var text = describe(drain);
        if (state(drain).equals("STALLED")) {
            var reason = obstacle(drain);
            if (!reason.equals(printed)) {
                printed = reason;
                screen.line(text);
            }
        } else {
            screen.progress("  " + text);
        }
    }

    private static String state(JsonNode drain) {
        return drain.path("state").asString();
    }

    /// Returns the state in one line, with the region that needs attention most.
    static String describe(JsonNode drain) {
        var peer = drain.path("peer_id").asString();
        return switch (state(drain)) {
            case "DRAINED" -> "datanode %s is drained: it is safe to stop it".formatted(peer);
            case "DRY_RUN" ->
                    "datanode %s can be drained; %d regions would move"
                            .formatted(peer, drain.path("regions_left").asInt());
            case "REMOVED" -> "datanode %s is removed".formatted(peer);
            case "ACTIVE" -> "datanode %s may lead regions".formatted(peer);
            case "RETURNING" ->
                    "datanode %s may lead regions; %d return to it"
                            .formatted(peer, drain.path("regions_left").asInt());
            default ->
                    "datanode %s: %s, %d regions left%s%s"
                            .formatted(
                                    peer,
                                    state(drain),
                                    drain.path("regions_left").asInt(),
                                    expected(drain),
                                    obstacle(drain));
        };
    }

    private static String expected(JsonNode drain) {
        var time = drain.path("expected_ms");
        return time.isNumber() ? ", about %d s".formatted(time.asLong() / 1_000 + 1) : "";
    }

    private static String obstacle(JsonNode drain) {
        var first = drain.path("regions").path(0);
        return first.isMissingNode()
                ? ""
                : "; region %s waits for %s"
                        .formatted(
                                first.path("region_id").asString(),
                                first.path("waits_for").asString());
    }
}
