package terrane.metasrv.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.FormatLevel;
import terrane.wire.message.NodeReport;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

class FormatUpgradeTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final Duration LONG = Duration.ofMinutes(1);

    private static NodeReport frontend(String version, int silentSeconds) {
        var http = new Address("front", 4000);
        var seen = Optional.of(NOW.minusSeconds(silentSeconds));
        return new NodeReport(
                "FRONTEND",
                Optional.empty(),
                0,
                http,
                http,
                true,
                false,
                Optional.of(version),
                seen,
                seen,
                0,
                Optional.empty());
    }

    @Test
    void olderFrontendIsAnObstacleUntilItIsSilent() {
        var newer = frontend(FormatLevel.PROGRAM_VERSION, 1);
        assertThat(FormatUpgrade.ofFrontends(List.of(frontend("0.1.0", 4), newer), LONG, NOW))
                .singleElement()
                .satisfies(obstacle -> assertThat(obstacle.text()).contains("front:4000"));
        assertThat(FormatUpgrade.ofFrontends(List.of(frontend("0.1.0", 8), newer), LONG, NOW))
                .isEmpty();
    }

    @Test
    void newLeaderWaitsUntilItHasHeardOfAllFrontends() {
        assertThat(FormatUpgrade.ofFrontends(List.of(), Duration.ofSeconds(2), NOW))
                .singleElement()
                .matches(FormatUpgrade.Obstacle::mayPass);
    }

    @Test
    void metasrvThatNamesNoLevelKnowsTheSecond() {
        assertThat(FormationDocument.parseLevel("1", "{\"metasrv\":\"1\",\"formed\":{}}"))
                .contains(FormatLevel.RELEASE_2);
        assertThat(
                        FormationDocument.parseLevel(
                                "1", "{\"metasrv\":\"1\",\"formed\":{},\"format_level\":9}"))
                .contains(new FormatLevel(9));
        assertThat(FormationDocument.parseLevel("2", "{\"metasrv\":\"1\",\"formed\":{}}"))
                .isEmpty();
    }
}
