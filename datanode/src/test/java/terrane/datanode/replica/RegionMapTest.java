package terrane.datanode.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.LeaderHint;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;

/// Shows what a datanode remembers about regions that have moved away.
class RegionMapTest {
    private final RegionMap regionMap = new RegionMap();

    @Test
    void leadersAreRememberedForTheNewestRegionsOnly() {
        for (int region = 0; region <= RegionMap.HINTS_MAX; region++) {
            regionMap.remember(hint(region));
        }
        assertThat(refusal(0).hint()).isEmpty();
        assertThat(refusal(1).hint()).contains(hint(1));
        assertThat(refusal(RegionMap.HINTS_MAX).hint()).contains(hint(RegionMap.HINTS_MAX));
    }

    private TerraneException.NotLeader refusal(int region) {
        return catchThrowableOfType(
                TerraneException.NotLeader.class, () -> regionMap.get(new RegionId(region)));
    }

    private static LeaderHint hint(int region) {
        return new LeaderHint(
                new RegionId(region),
                new Epoch(1),
                new Node(new PeerId(2), new Incarnation(3, 4)),
                new Address("127.0.0.1", 5));
    }
}
